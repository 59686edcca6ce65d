/**
 * Decides what a text may show. docs/production/privacy.md lists the outputs, and what each may contain.
 *
 * The logger, the probes, the admin report, the CLI and errors about options all apply these rules, because a
 * fix at one call site would miss the next log line. A misplaced secret has only its form, so a digest is hidden
 * too. A URL parser would not help: passwords contain "/" or stand in the query. The store replaces a SQL
 * client's error where it enters, because libraries put data into fields that nobody can list.
 */
import { isPlainObject } from './any-realm.ts'
import { privateRanges } from './private-text.ts'

export const redacted = '[redacted]'

/** Every match contains `needle`, which is much cheaper to look for. */
type Rule = readonly [pattern: RegExp, replacement: string, needle: string]

/** Forms that are credentials in any text. Repetitions are bounded, because a peer can choose the text. */
const credentials: readonly Rule[] = [
  // A password may contain an unescaped "/" or "@", but a host and port that precede an "@" are no password.
  [
    /(?<=[a-z\d]{2})(?<!file)(:\/\/?[^\s:/[?#"']{0,128}:)(?!\d{1,5}(?:["',;)]|\/@))(?!(?<=(?:\b(?:http|ws|grpc)s?:\/\/|\/localhost|\.)[\w-]{0,64}:)\d{1,5}[/?#])\S{1,512}@/gi,
    `$1${redacted}@`,
    '@',
  ],
  // In quotes, it may also contain spaces.
  [
    /(["'][a-z][a-z\d+]{1,16}:\/\/[^\s:/?#"']{0,128}:)(?!\d{1,5}[/?#\s])[^\n"']{1,512}@/gi,
    `$1${redacted}@`,
    '@',
  ],
  // Without a scheme, only a port or a database tells it from a mail address, an image or a package.
  [
    /((?:^|[\s"'])(?!sips?:|npm:)\w{1,64}:)[^\s:/@"']{1,512}@(?=[\w.-]+(?::\d{2,5}\b|\/\w))/g,
    `$1${redacted}@`,
    '@',
  ],
  // A cursor is no credential, and neither is a word that describes one, or a parser's token.
  [
    /((?:[Pp]assword|PASSWORD|[Pp]wd|secret|(?<!(?:page|next|continuation|expected)[ _-]?)token|api_?key|signature)=)(?!(?:undefined|null|true|false|missing|invalid|expired)[,;.)]?(?:[\s&"']|$))(?:'[^']*'|[^\s&"']+)/g,
    `$1${redacted}`,
    '=',
  ],
  [/(ncs1_|ngk1_|\bhv[sb]\.)[\w-]{16,}/g, `$1${redacted}`, ''],
  [
    /-----BEGIN [A-Z ]{0,16}PRIVATE KEY-----(?:\s|\\[rn])+[\w+/]{16}[\w\s\\+/=-]*/g,
    redacted,
    '-----BEGIN ',
  ],
  // `JSON.parse` quotes the start of its input, here one that is not made of words.
  [
    /(Unexpected token )'.', "(?![A-Z]?[a-z]+")[\w+/-]{10}.{0,30}( is not valid JSON)/s,
    `$1${redacted}$2`,
    'Unexpected token ',
  ],
]

/** In configuration, the doubtful cases of the same forms are credentials too. */
const possibleCredentials: readonly Rule[] = [
  // `path.resolve` turns "://" into ":/".
  [/(?<=[a-z\d]{2})(?<!file)(:\/\/?[^\s:/[]{0,128}:)(?!\d+\/@)\S{1,512}@/gi, `$1${redacted}@`, '@'],
  [/(["'][a-z][a-z\d+]{1,16}:\/\/[^\s:/"']{0,128}:)[^\n"']{1,512}@/gi, `$1${redacted}@`, '@'],
  [/((?:^|[\s"'])\w{1,64}:)[^\s:/@"']{1,512}@(?=[\w.-]+[:/])/g, `$1${redacted}@`, '@'],
  [
    /(Unexpected token )'.', "[\w+/-].{0,40}( is not valid JSON)/s,
    `$1${redacted}$2`,
    'Unexpected token ',
  ],
]

/** Text in which a library quotes payloads. */
const libraryQuotations: readonly Rule[] = [
  // A schema's issues. Each starts with the name of the validated value.
  [
    /(\b(\w{1,64}) does not fit (?:the event [\w.-]+|[\w.-]+\.[\w$-]+)): (?:\S{1,64} )?\2[.:[].*/s,
    '$1',
    ' does not fit ',
  ],
  // Drizzle's error, from a query of a handler or of a custom store. The lookahead keeps the search linear.
  [/^((?=(.*?Failed query: ))\2.*?(?:\n|\\n)params: ).*/s, `$1${redacted}`, 'Failed query: '],
]

/** At least 32 bytes. The second form includes hexadecimal. */
const base64 = /[a-z\d+/]{43,}={0,2}/gi
/** As `openssl rand` and `base64` wrap it. A quoted text has escaped line breaks. */
const wrappedBase64 = /(?:[a-z\d+/]{64,76}(?:\r?\n|\\r\\n|\\n)){1,64}[a-z\d+/]{0,76}={0,2}/gi
const base64url = /[\w-]{43,}={0,2}/g
/** Each of those forms starts like this. */
const longRun = /[\w+/-]{43}/

/** Operators save this hash from the health check or the log, to detect a truncated audit log. */
const auditHead =
  /^the (?:last line is \d+:|audit log has \d+ lines; the last hash is )[\da-f]{64}$/

/** For the text of a handler, in which random bytes are more likely a digest or an id than a secret. */
export function redactHandlerText(text: string): string {
  return apply(credentials, redactData(text))
}

/** For text that may quote configuration. Any value may be a secret that was put into the wrong option. */
export function redactSecrets(text: string): string {
  if (auditHead.test(text)) return text
  const safe = apply(credentials, apply(possibleCredentials, text))
  if (!longRun.test(safe)) return safe
  return safe
    .replace(wrappedBase64, (run) => (isRandomBase64(run) && !isPath(run) ? redacted : run))
    .replace(base64, (run) => (isRandomBase64(run) && !isPath(run) ? redacted : run))
    .replace(base64url, (run) =>
      isRandomBase64(run) ? redacted : run.replace(/[\da-f]{60,}/gi, redactHex),
    )
}

/** For text that leaves the call it belongs to, as in `node.health()`. */
export function redactText(text: string): string {
  return redactSecrets(redactData(text))
}

/** For text that the `read` scope sees, which includes log messages. It has no words of the application's code. */
export function redactForReaders(text: string): string {
  return redactText(text.replace(/(\bsingleton .{1,256}? keeps crashing): .*/s, '$1'))
}

/**
 * For an error about the file or variable that should hold a secret. The commonest mistake is to pass the secret
 * itself, so even a shorter random name is hidden.
 */
export function redactLocation(text: string, name: string): string {
  const isRandom = /^[a-z\d+-]{16,}=*$/i.test(name) && /\d[a-z]/i.test(name)
  return isRandom ? text.replaceAll(name, redacted) : text
}

/** Copies arrays and plain objects, and redacts each string in them. */
export function redactStrings<Value>(value: Value, redact: (text: string) => string): Value {
  if (typeof value === 'string') return redact(value) as Value
  if (Array.isArray(value)) return value.map((item) => redactStrings(item, redact)) as Value
  if (!isPlainObject(value)) return value
  const entries = Object.entries(value).map(([key, item]) => [key, redactStrings(item, redact)])
  return Object.fromEntries(entries) as Value
}

function redactData(text: string): string {
  const safe = privateRanges(text).reduceRight(
    (rest, [start, end]) => rest.slice(0, start) + redacted + rest.slice(end),
    text,
  )
  return apply(libraryQuotations, safe)
}

function apply(rules: readonly Rule[], text: string): string {
  let rest = text
  for (const [pattern, replacement, needle] of rules)
    if (rest.includes(needle)) rest = rest.replace(pattern, replacement)
  return rest
}

/** A long name has one case, or consists mostly of words and UUIDs. */
function isRandomBase64(run: string): boolean {
  if (!/[a-z]/.test(run) || !/[A-Z]/.test(run)) return false
  return (
    run.endsWith('=') ||
    run.replace(/\b[\da-f]{4,}\b|[A-Z]?[a-z]{3,}|[_-]/g, '').length > run.length / 5
  )
}

/** Two in five characters of random base64 are capitals. */
function isPath(run: string): boolean {
  const capitals = run.replace(/[^A-Z]/g, '').length
  return run.includes('/') && !run.endsWith('=') && capitals < run.length / 6
}

function redactHex(digits: string): string {
  return /\d/.test(digits) && /\D/.test(digits) ? redacted : digits
}
