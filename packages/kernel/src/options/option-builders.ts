import { z } from 'zod'
import { invariant } from '../core/invariant.ts'

/**
 * When a changed value takes effect: `hot` immediately, `drain` after a drain, `restart` after a process
 * restart.
 */
export type ReloadKind = 'hot' | 'drain' | 'restart'

/** The documentation of an option. */
export interface OptionNotes {
  /** The option's meaning, in one or two sentences. */
  readonly description: string
  /** The rationale or reference for the default or the bounds. */
  readonly source?: string
  /** When a change takes effect; default `restart`. */
  readonly reload?: ReloadKind
}

/** A finite number option with inclusive bounds. */
export interface NumberOption extends OptionNotes {
  readonly min: number
  readonly max: number
  readonly unit?: string
}

/** A duration option in whole milliseconds, with inclusive bounds. `min` defaults to 0. */
export interface DurationOption extends OptionNotes {
  readonly min?: number
  readonly max: number
}

/** A size option in bytes, with inclusive bounds. `min` defaults to 0. */
export interface BytesOption extends OptionNotes {
  readonly min?: number
  readonly max: number
}

/** An enum option. */
export interface ChoiceOption<V extends string> extends OptionNotes {
  readonly values: readonly [V, ...V[]]
}

/** Declares an integer option. It is required unless it has a default. */
export function integer(
  option: NumberOption & { readonly default: number },
): z.ZodDefault<z.ZodNumber>
export function integer(option: NumberOption): z.ZodNumber
export function integer(
  option: NumberOption & { readonly default?: number },
): z.ZodNumber | z.ZodDefault<z.ZodNumber> {
  return wholeNumber(option, option.min, option.unit)
}

/** Declares a number option that allows fractions. It is required unless it has a default. */
export function decimal(
  option: NumberOption & { readonly default: number },
): z.ZodDefault<z.ZodNumber>
export function decimal(option: NumberOption): z.ZodNumber
export function decimal(
  option: NumberOption & { readonly default?: number },
): z.ZodNumber | z.ZodDefault<z.ZodNumber> {
  checkBounds(option.min, option.max)
  return annotate(z.number().min(option.min).max(option.max), option, option.unit)
}

/** Declares a duration in milliseconds. It is required unless it has a default. */
export function duration(
  option: DurationOption & { readonly default: number },
): z.ZodDefault<z.ZodNumber>
export function duration(option: DurationOption): z.ZodNumber
export function duration(
  option: DurationOption & { readonly default?: number },
): z.ZodNumber | z.ZodDefault<z.ZodNumber> {
  return wholeNumber(option, option.min ?? 0, 'ms')
}

/** Declares a size in bytes. It is required unless it has a default. */
export function bytes(option: BytesOption & { readonly default: number }): z.ZodDefault<z.ZodNumber>
export function bytes(option: BytesOption): z.ZodNumber
export function bytes(
  option: BytesOption & { readonly default?: number },
): z.ZodNumber | z.ZodDefault<z.ZodNumber> {
  return wholeNumber(option, option.min ?? 0, 'bytes')
}

/** Declares a boolean option. It is required unless it has a default. */
export function flag(
  option: OptionNotes & { readonly default: boolean },
): z.ZodDefault<z.ZodBoolean>
export function flag(option: OptionNotes): z.ZodBoolean
export function flag(
  option: OptionNotes & { readonly default?: boolean },
): z.ZodBoolean | z.ZodDefault<z.ZodBoolean> {
  return annotate(z.boolean(), option)
}

/** Declares an enum option. It is required unless it has a default. */
export function choice<const V extends string>(
  option: ChoiceOption<V> & { readonly default: NoInfer<V> },
): z.ZodDefault<z.ZodEnum<{ [K in V]: K }>>
export function choice<const V extends string>(option: ChoiceOption<V>): z.ZodEnum<{ [K in V]: K }>
export function choice<const V extends string>(
  option: ChoiceOption<V> & { readonly default?: V },
): z.ZodEnum<{ [K in V]: K }> | z.ZodDefault<z.ZodEnum<{ [K in V]: K }>> {
  const schema = z.enum(option.values) as unknown as z.ZodEnum<{ [K in V]: K }>
  return annotate(schema, option)
}

const anyInteger = z.int()

function wholeNumber(
  option: OptionNotes & { readonly max: number; readonly default?: number },
  min: number,
  unit: string | undefined,
): z.ZodNumber | z.ZodDefault<z.ZodNumber> {
  checkBounds(min, option.max)
  return annotate(anyInteger.check(z.gte(min), z.lte(option.max)), option, unit)
}

/**
 * Attaches the default and the documentation, which becomes part of the JSON Schema. The schema must be a new one:
 * unlike `meta`, `register` makes no copy, of which every start would build hundreds.
 */
function annotate<S extends z.ZodType>(
  schema: S,
  option: OptionNotes & { readonly default?: unknown },
  unit?: string,
): S | z.ZodDefault<S> {
  const notes = {
    description: option.description,
    ...(unit === undefined ? {} : { 'x-nodosum-unit': unit }),
    ...(option.source === undefined ? {} : { 'x-nodosum-source': option.source }),
    'x-nodosum-reload': option.reload ?? 'restart',
  }
  if (option.default === undefined) return register(schema, notes)
  invariant(
    schema.safeParse(option.default).success,
    'The default of an option must be within its bounds.',
  )
  const withDefault = schema.default(option.default as never) as unknown as z.ZodDefault<S>
  return register(withDefault, notes)
}

function register<S extends z.ZodType>(schema: S, notes: z.GlobalMeta): S {
  z.globalRegistry.add(schema, notes)
  return schema
}

function checkBounds(min: number, max: number): void {
  invariant(
    Number.isFinite(min) && Number.isFinite(max) && min <= max,
    'The bounds of an option must be finite, with min <= max.',
  )
}
