import { hasPattern, secretPrefix } from '../core/secret-format.ts'

/** The share of a phrase that is words and their separators, and the share of its letters that are vowels. */
const wordShareMin = 0.75
const vowelShareMin = 0.25

/** A word, a year, an abbreviation or number between separators, or a separator. */
const wordParts = /[A-Za-z][a-z]{2,}|\d{4}|(?<![^_.-])(?:[A-Z]+|[a-z]+|\d+)(?![^_.-])|[_.-]/g
/** Capitals that begin no word. Random text in both cases nearly always has them. */
const strayCapitals = /[a-z\d][A-Z][^a-z]|[A-Z]{2}[a-z]/

/** Describes the secrets that encode typed text. The descriptions never quote a secret. */
export function describeEncodedPhrases(secrets: readonly string[]): string[] {
  return secrets.flatMap((secret, index) => {
    if (!isEncodedPhrase(secret)) return []
    const name = secrets.length === 1 ? 'the secret' : `secret ${index + 1} of ${secrets.length}`
    return [`${name} decodes to typed text, not to random bytes`]
  })
}

function isEncodedPhrase(secret: string): boolean {
  const encoded = secret.startsWith(secretPrefix) ? secret.slice(secretPrefix.length) : secret
  const text = Buffer.from(encoded, /^[\da-f]+$/i.test(encoded) ? 'hex' : 'base64').toString()
  // Fewer than one in ten billion values of 32 random bytes are UTF-8 without control characters.
  if (/[\p{Cc}\uFFFD]/u.test(text.replaceAll(/[\t\r\n]/g, ''))) return false
  return isTyped(text.trim())
}

/** Text can be random too, as in `openssl rand -hex 32 | base64` or the output of a password manager. */
function isTyped(text: string): boolean {
  if (hasPattern(text)) return true
  if (/^[\da-f-]+$/i.test(text)) return false
  // Generators emit neither spaces nor characters outside ASCII.
  if (/[^!-~\r\n]/.test(text)) return true
  const count = (pattern: RegExp): number => text.match(pattern)?.join('').length ?? 0
  return (
    count(wordParts) >= text.length * wordShareMin &&
    count(/[aeiou]/gi) >= count(/[a-z]/gi) * vowelShareMin &&
    !strayCapitals.test(text)
  )
}
