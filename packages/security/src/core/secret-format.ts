/** Marks a generated secret, so that a truncated copy is detected and secret scanners can find a leaked one. */
export const secretPrefix = 'ncs1_'

/** Maximum number of secrets in a list. A rotation needs two. */
const secretsMax = 4

/** The lengths of 32 bytes in each encoding. */
const base64Length = 43
const hexLength = 64
const lengthMax = 512

// Together, these limits reject about three random secrets in a million.
const lettersPerCaseMin = 4
const distinctMin = 10
const patternLength = 8
const repetition = new RegExp(`(.{${patternLength}}).*\\1`)
const placeholder = /secret|password|change.?me|example/i

const remedy = 'create one with `npx nodosum secret generate` or `openssl rand -base64 32`'

/** The columns at which `xxd -p`, `openssl` and `base64` wrap their output. */
const wrapWidths: readonly number[] = [60, 64, 76]
const joinLines =
  'A line break or space separates secrets, so if this is one secret that openssl or another tool wrapped, join its lines'

/** Splits at commas and whitespace, so that a list reads the same in code, a variable and a file. */
export function splitSecrets(given: string | readonly string[]): string[] {
  return [given].flat().flatMap((text) => text.match(/[^\s,]+/g) ?? [])
}

/** Returns why a list of secrets is unusable, or null. The text never quotes a secret. */
export function secretsProblem(secrets: readonly string[]): string | null {
  if (secrets.length === 0) return `is empty; ${remedy}`
  const hint = mayBeWrapped(secrets) ? `. ${joinLines}` : ''
  for (const [index, secret] of secrets.entries()) {
    const problem = formatProblem(secret) ?? weakness(secret)
    const entry = secrets.length === 1 ? '' : `entry ${index + 1} of ${secrets.length} `
    if (problem !== null) return `${entry}${problem}; ${remedy}${hint}`
  }
  if (secrets.length > secretsMax)
    return `has ${secrets.length} entries; the limit is ${secretsMax}${hint}`
  return new Set(secrets).size < secrets.length ? 'lists the same secret twice' : null
}

/** The lines are not joined automatically, because they may also be the secrets of a rotation. */
function mayBeWrapped(secrets: readonly string[]): boolean {
  return secrets.slice(0, -1).some(({ length }) => wrapWidths.includes(length))
}

function formatProblem(secret: string): string | null {
  const { length } = secret
  if (length > lengthMax) return `has ${length} characters, and the limit is ${lengthMax}`
  if (/["']/.test(secret)) return 'contains a quotation mark'
  if (!/^[\w+/-]+={0,2}$/.test(secret)) return 'is neither base64 nor hexadecimal'
  // A revoked node still knows the gossip key, and could issue itself a certificate with it.
  if (secret.startsWith('ngk1_')) return 'is a gossip key'
  const generatedLength = secretPrefix.length + base64Length
  if (!secret.startsWith(secretPrefix) || length === generatedLength) return null
  return `was copied incorrectly: it has ${length} characters instead of ${generatedLength}`
}

/** Detects text that a person typed. No test can prove that a secret is random. */
function weakness(secret: string): string | null {
  const isHex = /^[\da-f]+$/i.test(secret)
  if (secret.length < (isHex ? hexLength : base64Length)) {
    return `is too short: it has ${secret.length} characters, and 32 random bytes need ${base64Length} in base64 or ${hexLength} in hexadecimal`
  }
  const hasBothCases = [/[a-z]/g, /[A-Z]/g].every(
    (letters) => (secret.match(letters)?.length ?? 0) >= lettersPerCaseMin,
  )
  if (placeholder.test(secret) || !(isHex || hasBothCases)) {
    return 'is too weak: it looks like words, not like random bytes'
  }
  const isPattern = new Set(secret).size < distinctMin || hasPattern(secret)
  return isPattern ? 'is too weak: it has a repetition or a sequence' : null
}

/** Detects a placeholder word, a repetition or a sequence. */
export function hasPattern(text: string): boolean {
  return placeholder.test(text) || repetition.test(text) || hasRun(text)
}

/** Detects ascending characters, such as `abcdefgh`. */
function hasRun(text: string): boolean {
  let length = 1
  for (let at = 1; at < text.length && length < patternLength; at++) {
    length = text.charCodeAt(at) === text.charCodeAt(at - 1) + 1 ? length + 1 : 1
  }
  return length === patternLength
}
