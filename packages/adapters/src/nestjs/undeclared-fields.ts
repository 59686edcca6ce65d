/** Parses a value without the fields that its DTO classes do not declare. */
import { isDeepStrictEqual } from 'node:util'
import { type Type, ValidationPipe, type ValidationPipeOptions } from '@nestjs/common'
import { isInstance } from './changed-field.ts'

type Fields = Record<string, unknown>
type Path = readonly string[]

interface ClassValidator {
  getMetadataStorage?(): {
    getTargetValidationMetadatas(
      type: unknown,
      schema: undefined,
      always: boolean,
      strictGroups: boolean,
    ): readonly { readonly propertyName: string }[]
  }
}

interface ClassFields {
  readonly validated: ReadonlySet<string>
  /** The fields of a new instance. Below the target ES2022 and in mapped types, they lack those without an initial value. */
  readonly initial: Fields
  /** Whether `initial` has every field, so that any other name is known to be undeclared. */
  readonly isComplete: boolean
}

export interface Parsed {
  readonly result: unknown
  /** The part of the value that gives this result, unless it is the whole. */
  readonly declared?: object
  /** The fields that may or may not be declared. Both dropping and sending one could be wrong. */
  readonly unknown: readonly Path[]
}

/** `unknown` is a field that a class may declare without showing it at run time. */
type Declaration = 'declared' | 'undeclared' | 'unknown'
type Findings = Record<Exclude<Declaration, 'declared'>, Path[]>

/**
 * The pipe's own `whitelist` would also drop a field of the class that has no validator, and cannot tell which fields
 * `@Expose` and `@Transform` have read.
 */
export class DeclaredFieldsPipe extends ValidationPipe {
  readonly #type: Type
  readonly #options: ValidationPipeOptions
  readonly #classes = new WeakMap<object, ClassFields>()
  #validator: ClassValidator | undefined

  constructor(type: Type, options: ValidationPipeOptions) {
    super(options)
    this.#type = type
    this.#options = options
  }

  /** @throws what the pipe throws for the whole value */
  async parse(given: object): Promise<Parsed> {
    // The caller may change its object meanwhile, and class-transformer deletes discriminators from its input.
    const value = copyOf(given)
    const result = await this.#run(copyOf(value))
    if (this.#options.whitelist === false) return { result, unknown: [] }
    this.#validator ??= (await this.loadValidator(this.#options.validatorPackage)) as ClassValidator
    const findings: Findings = { undeclared: [], unknown: [] }
    this.#inspect(value, result, [], findings)
    const { undeclared, unknown } = findings
    const whole = { result, unknown }
    if (undeclared.length === 0) return whole

    // Hidden fields are not copied to the instance, but a decorator that asks for one by name still gets it.
    const [watched, declared] = [copyOf(value), copyOf(value)]
    for (const path of undeclared) {
      const name = path.at(-1) as string
      const owner = ownerOf(declared, path)
      const field = owner[name]
      delete owner[name]
      Object.defineProperty(ownerOf(watched, path), name, {
        enumerable: false,
        get() {
          owner[name] = field
          return copyOf(field)
        },
      })
    }
    try {
      const part = await this.#run(watched)
      const changed = differences(result, part, []).difference(new Set(undeclared.map(keyOf)))
      // A default such as a random id differs in every run.
      const isAlike =
        changed.size === 0 ||
        changed.isSubsetOf(differences(result, await this.#run(copyOf(value)), []))
      return isAlike ? { result: part, declared, unknown } : whole
    } catch {
      // A rule needs one of the fields.
      return whole
    }
  }

  #run(value: object): Promise<unknown> {
    return this.transform(value, { type: 'body', metatype: this.#type })
  }

  #inspect(value: unknown, result: unknown, path: Path, findings: Findings): void {
    if (!isContainer(value) || typeof result !== 'object' || result === null) return
    if (Array.isArray(value) !== Array.isArray(result)) return
    const declarationOf = isInstance(result) ? this.#declarationsOf(result as Fields) : null
    for (const [name, field] of Object.entries(value)) {
      const declaration = declarationOf?.(name) ?? 'declared'
      if (declaration === 'declared')
        this.#inspect(field, (result as Fields)[name], [...path, name], findings)
      else findings[declaration].push([...path, name])
    }
  }

  /** Returns null if the class shows no declarations, as one that a transform builds, such as a decimal. */
  #declarationsOf(instance: Fields): ((name: string) => Declaration) | null {
    const prototype: object = Object.getPrototypeOf(instance)
    const { validated, initial, isComplete } = this.#fieldsOf(prototype)
    const isDecorated = (name: string): boolean =>
      validated.has(name) || Reflect.hasMetadata('design:type', prototype, name)
    const isDto =
      validated.size > 0 ||
      instance instanceof this.#type ||
      Object.keys(instance).some(isDecorated)
    if (!isDto) return null
    return (name) => {
      // A setter.
      if (name in prototype) return 'declared'
      // Removed by `@Exclude` or `whitelist`.
      if (instance[name] === undefined && initial[name] === undefined) return 'undeclared'
      if (isDecorated(name) || Object.hasOwn(initial, name)) return 'declared'
      if (isComplete) return 'undeclared'
      // With these options, an instance gets only the fields that have `@Expose`.
      const { excludeExtraneousValues, strategy } = this.#options.transformOptions ?? {}
      return excludeExtraneousValues || strategy === 'excludeAll' ? 'declared' : 'unknown'
    }
  }

  #fieldsOf(prototype: object): ClassFields {
    return this.#classes.getOrInsertComputed(prototype, () => {
      const type = prototype.constructor as Type<Fields>
      const rules = this.#validator
        ?.getMetadataStorage?.()
        .getTargetValidationMetadatas(type, undefined, true, false)
      const validated = new Set(rules?.map(({ propertyName }) => propertyName))
      try {
        const initial = new type()
        const isComplete =
          Object.values(initial).includes(undefined) &&
          validated.values().every((name) => name in initial)
        return { validated, initial, isComplete }
      } catch {
        // Only a transform can have built an instance of a class that needs arguments.
        return { validated, initial: {}, isComplete: false }
      }
    })
  }
}

function isContainer(value: unknown): value is Fields {
  return Array.isArray(value) || (isObject(value) && !isInstance(value))
}

function isObject(value: unknown): value is Fields {
  return Object.prototype.toString.call(value) === '[object Object]'
}

export function copyOf<Value>(value: Value): Value {
  if (Array.isArray(value)) return value.map(copyOf) as Value
  if (!isContainer(value)) return value
  const entries = Object.entries(value).map(([name, field]) => [name, copyOf(field)])
  return Object.fromEntries(entries) as Value
}

function ownerOf(root: object, path: Path): Fields {
  return path.slice(0, -1).reduce((parent, name) => parent[name] as Fields, root as Fields)
}

function keyOf(path: Path): string {
  return JSON.stringify(path)
}

/** Collects the keys of the paths at which two results differ. */
function differences(
  one: unknown,
  other: unknown,
  path: Path,
  found = new Set<string>(),
): Set<string> {
  if (isDeepStrictEqual(one, other)) return found
  if (![one, other].every((each) => Array.isArray(each) || isObject(each)))
    return found.add(keyOf(path))
  const [from, to] = [one as Fields, other as Fields]
  for (const name of Object.keys({ ...from, ...to }))
    differences(from[name], to[name], [...path, name], found)
  return found
}
