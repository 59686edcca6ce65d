import { NodosumError } from '../core/nodosum-error.ts'
import { quoting } from '../core/private-text.ts'
import { closestKey } from './closest-key.ts'

/** A cheap validator for one option of a method call. */
export interface CallOption {
  /** Describes the accepted values in errors, such as `true or false`. */
  readonly takes: string
  /** Names a rejected value, if "an object" would not say what is wrong with it. */
  readonly describe?: (value: unknown) => string
  readonly accepts: (value: unknown) => boolean
  /** Set by `callFilter`. */
  readonly isFilter?: true
}

/** The option validators of one method, by option name. */
export type CallOptions = ReadonlyMap<string, CallOption>

/** Upper limit for call timeouts: one day. */
const callTimeoutMsMax = 86_400_000

/** Validator for a duration in milliseconds, up to one day. Fractions are allowed. */
export function callDuration(minMs: number): CallOption {
  return {
    takes: `a number of milliseconds from ${minMs} to ${callTimeoutMsMax}`,
    // NaN fails both comparisons.
    accepts: (value) => typeof value === 'number' && value >= minMs && value <= callTimeoutMsMax,
  }
}

/** Validator for a boolean. */
export const callFlag: CallOption = {
  takes: 'true or false',
  accepts: (value) => typeof value === 'boolean',
}

/** Validator for an AbortSignal. It is duck-typed, so polyfills and other realms work. */
export const callSignal: CallOption = {
  takes: 'an AbortSignal, such as new AbortController().signal',
  accepts: (value) =>
    typeof value === 'object' &&
    value !== null &&
    typeof (value as { aborted?: unknown }).aborted === 'boolean' &&
    typeof (value as { addEventListener?: unknown }).addEventListener === 'function',
}

/** Validator for one of the given strings. */
export function callChoice(...words: readonly string[]): CallOption {
  return { takes: oneOf(words), accepts: (value) => words.includes(value as string) }
}

/** Marks an option that may be left out, but not be `undefined`: a value that the caller has failed to look up must not select everything. */
export function callFilter(option: CallOption): CallOption {
  return { ...option, isFilter: true }
}

/** Applies `callFilter` to each option. */
export function callFilters(options: CallOptions): CallOptions {
  return new Map([...options].map(([name, option]) => [name, callFilter(option)]))
}

/**
 * Validates the options of a call. `undefined` is accepted for the object and for each option but a filter;
 * unknown options are rejected.
 *
 * @param call the signature to show in errors, such as `request(to, payload, options)`
 * @throws `CONFIG_INVALID` naming the call, the option and the accepted values
 */
export function checkCallOptions(call: string, given: unknown, known: CallOptions): void {
  if (given === undefined) return
  if (typeof given !== 'object' || given === null || Array.isArray(given)) {
    throw invalid(call, `takes its options as an object ${shape(known)}, not ${described(given)}`)
  }
  for (const name in given) {
    const value = (given as Record<string, unknown>)[name]
    const option = known.get(name)
    if (option === undefined) throw invalid(call, unknownOption(name, known))
    if (value === undefined && option.isFilter)
      throw invalid(
        call,
        `got undefined for ${name}; pass a value, or leave the key out to match all`,
      )
    if (value !== undefined && !option.accepts(value)) {
      const [rule, got] = [
        `${name} takes ${option.takes}, not `,
        (option.describe ?? described)(value),
      ]
      throw invalid(call, /^(id|key|headers)$|Key$/.test(name) ? quoting(rule, got) : rule + got)
    }
  }
}

/**
 * Validates that a value is one of the given strings.
 *
 * @param where the signature to show in errors, such as `node.on(event, listener)`
 * @throws `CONFIG_INVALID` with the valid strings and the closest match
 */
export function checkWord(where: string, value: unknown, words: readonly string[]): void {
  if (words.includes(value as string)) return
  const guess = typeof value === 'string' ? closestKey(value, words) : undefined
  const hint = guess === undefined ? '' : `; did you mean '${guess}'?`
  throw invalid(where, `takes ${oneOf(words)}, not ${described(value)}${hint}`)
}

/** @throws `CONFIG_INVALID` if the value is not a function */
export function checkFunction(where: string, value: unknown, meaning: string): void {
  if (typeof value === 'function') return
  throw invalid(where, `takes a function, ${meaning}, not ${described(value)}`)
}

/** Describes a value briefly for an error message, without the content of long strings. */
export function described(value: unknown): string {
  switch (typeof value) {
    case 'string':
      return value.length > 64 ? `a string of ${value.length} characters` : JSON.stringify(value)
    case 'bigint':
      return `${value}n`
    case 'function':
      return 'a function'
    case 'symbol':
      return 'a symbol'
    case 'object':
      if (value === null) return 'null'
      return Array.isArray(value) ? `an array of length ${value.length}` : 'an object'
    default:
      return String(value)
  }
}

function unknownOption(name: string, known: CallOptions): string {
  const names = [...known.keys()]
  const guess = closestKey(name, names)
  const given = name.length > 64 ? `an option of ${name.length} characters` : `'${name}'`
  if (guess === undefined) return `has no option ${given}; it takes ${shape(known)}`
  return `has no option ${given}; did you mean '${guess}', ${known.get(guess)?.takes}?`
}

function shape(known: CallOptions): string {
  return `{ ${[...known.keys()].join(', ')} }`
}

function oneOf(words: readonly string[]): string {
  const quoted = words.map((word) => `'${word}'`)
  return `${quoted.slice(0, -1).join(', ')} or ${quoted.at(-1)}`
}

function invalid(call: string, words: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', `${call} ${words}`)
}
