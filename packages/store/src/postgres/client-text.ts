/**
 * Keeps a statement's parameters out of its error. One statement carries the jobs of many callers, and its error
 * goes to each of them, to the log and to health.
 */
import { isError } from '@nodosum/kernel'
import { bareCopy, redacted, redactSecrets } from '@nodosum/kernel/internal'

const textLengthMax = 300

/** How serialized values start: JSON, bytes, a row, a list of parameters, or the value after `invalid input:`. */
const serialized =
  /\{|\[(?!redacted)|<Buffer|\\x[\da-f]|\([^\s(),]*,|(?<=: )"|(?<=\b(?:params|parameters|values|bindings)[:=])/i

/** The fields that name a cause or a place. Others, such as `detail`, `where` and `sql`, quote rows. */
const safeField =
  /^(code|errno|syscall|address|port|hostname|severity|routine|kind|originalCode|errorCode|(schema|table|column|constraint)(_name)?)$/
const wrapperField = /^(cause|parent|original|driverError|meta|driverAdapterError|errors)$/
const depthMax = 5

/**
 * Cuts a client's text where it starts to quote data, and appends the error code in its place.
 *
 * @param matchLength how many characters in a row the text must share with a parameter to count as quoting it
 */
export function withoutValues(
  text: string,
  values: readonly unknown[],
  matchLength: number,
  code: string | undefined,
): string {
  const whole = redactSecrets(text.slice(0, 4 * textLengthMax)).slice(0, textLengthMax)
  if (values.length === 0) return whole
  const prose = whole.slice(0, serialized.exec(whole)?.index)
  const kept = prose.slice(0, quotationStart(prose, values, matchLength))
  if (kept === whole) return whole
  return `${kept}${redacted}${code === undefined ? '' : ` (${code})`}`
}

/** Copies an error and those that it wraps, with their classes and safe fields, and one message for all. */
export function safeCause(error: unknown, message: string, depth: number = depthMax): unknown {
  if (typeof error === 'string') return message
  if (typeof error !== 'object' || error === null || depth === 0) return undefined
  if (Array.isArray(error)) return error.map((one) => safeCause(one, message, depth - 1))
  const copy = isError(error) ? bareCopy(error, message) : {}
  for (const name of Object.getOwnPropertyNames(error)) {
    if (!safeField.test(name) && !wrapperField.test(name)) continue
    const given: unknown = Reflect.get(error, name)
    const field = typeof given === 'string' ? redactSecrets(given) : given
    const value = wrapperField.test(name) ? safeCause(given, message, depth - 1) : field
    Object.defineProperty(copy, name, {
      value,
      enumerable: true,
      writable: true,
      configurable: true,
    })
  }
  return copy
}

function quotationStart(text: string, values: readonly unknown[], length: number): number {
  const sources = values.map((value) =>
    ArrayBuffer.isView(value)
      ? Buffer.from(value.buffer, value.byteOffset, value.byteLength)
      : String(value),
  )
  for (let at = 0; at + length <= text.length; at++) {
    const part = text.slice(at, at + length)
    if (sources.some((source) => source.includes(part))) return text.lastIndexOf(' ', at) + 1
  }
  return text.length
}
