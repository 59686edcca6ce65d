/** Words with a digit or an `@` are likely to be ids or addresses. An HTTP status tells errors apart. */
const variable = /\b((?:status|code|HTTP):? [1-5]\d\d)\b|[\w.+@-]+/gi

/** Returns an error's text without the words that differ between the jobs that it has failed. */
export function errorPattern(text: string): string {
  return text.replace(variable, (word, status) => (!status && /[\d@]/.test(word) ? '…' : word))
}
