import type { JobOptions } from './job-options.ts'
import { isRule, type Target, type TargetRule } from './target.ts'

type Mutable<Type> = { -readonly [Name in keyof Type]: Type[Name] }

interface CallerOptions extends JobOptions {
  readonly to?: Target | undefined
  readonly headers?: Readonly<Record<string, string>> | undefined
}

/** Copies the options of an asynchronous call, because the caller may mutate them afterwards. */
export function copiedOptions<Options extends CallerOptions | undefined>(
  options: Options,
): Options {
  if (options === undefined) return options
  const copy: Mutable<CallerOptions> = copyOf(options)
  if (copy.headers !== undefined) copy.headers = copyOf(copy.headers)
  if (copy.groupRate) copy.groupRate = copyOf(copy.groupRate)
  if (copy.to !== undefined) copy.to = copiedTarget(copy.to)
  return copy as Options
}

export function copiedTarget(to: Target): Target {
  if (typeof to === 'string') return to
  if (!isRule(to)) return [...to]
  const copy: Mutable<TargetRule> = copyOf(to)
  if (copy.tags !== undefined) copy.tags = copyOf(copy.tags)
  if (copy.canary !== undefined) {
    copy.canary = { ...copyOf(copy.canary), tags: copyOf(copy.canary.tags) }
  }
  return copy
}

/** Makes a shallow copy that includes inherited properties, such as defaults on a prototype. */
export function copyOf<Type extends object>(value: Type): Type {
  const copy = {} as Type
  for (const name in value) {
    // A header or tag may be named `__proto__`, which a plain assignment would drop.
    if (name === '__proto__') {
      Object.defineProperty(copy, name, { value: value[name], enumerable: true })
    } else copy[name] = value[name]
  }
  return copy
}
