/** Notes which fields a schema reads during one parse. */
import { isPlainObject } from '@nodosum/kernel/internal'
import {
  type Fields,
  isOpaque,
  isSealed,
  itemsOf,
  lacksFields,
  mapItems,
  partsOf,
} from './parsed-shape.ts'

/** A part of the data, while a schema parses it. */
interface Watched {
  /** What the schema gets in its place. */
  readonly view: unknown
  /** Returns the part without the fields that the schema has neither read nor returned. */
  needed(): unknown
}

/** Returns a proxy of `fields` that reports each name that is asked for. */
export function reporting(
  fields: Fields,
  onName: (name: string) => void,
  onList: () => void = () => {},
): Fields {
  const ask = (name: string | symbol): Fields => {
    if (typeof name === 'string') onName(name)
    return fields
  }
  return new Proxy(fields, {
    get: (_, name) => Reflect.get(ask(name), name),
    has: (_, name) => Reflect.has(ask(name), name),
    getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(ask(name), name),
    ownKeys: () => {
      onList()
      return Reflect.ownKeys(fields)
    },
  })
}

export class FieldReads {
  readonly #root: Watched
  readonly #proxies = new Set<unknown>()
  /** The proxies that the output refers to, so that the handler can read any of their fields. */
  readonly #returned = new Set<unknown>()

  /** @param parsed the output of an earlier parse of `data` */
  constructor(data: unknown, parsed: unknown) {
    this.#root = this.#watch(data, parsed, 0)
  }

  /** What to parse in the place of the data. */
  get view(): unknown {
    return this.#root.view
  }

  /** Returns the data without the fields that the parse of `view` has neither read nor returned in `output`. */
  needed(output: unknown): unknown {
    for (const part of partsOf(output, (each) => !this.#proxies.has(each))) {
      // An instance may refer to a whole application, so only its own fields are looked at.
      const held = isSealed(part)
        ? Object.values(Object.getOwnPropertyDescriptors(part)).map(({ value }) => value)
        : [part]
      for (const each of held) if (this.#proxies.has(each)) this.#returned.add(each)
    }
    return this.#root.needed()
  }

  #watch(input: unknown, output: unknown, depth: number): Watched {
    if (!lacksFields(input, output, depth)) return unwatched(input)
    if (isPlainObject(input)) return this.#watchFields(input, output, depth)
    const items = itemsOf(input) as readonly unknown[]
    const others = itemsOf(output)
    const isAligned = others?.length === items.length
    const watched = Array.from(items, (item, at) =>
      this.#watch(item, isAligned ? others[at] : undefined, depth + 1),
    )
    return {
      view: mapItems(input, items, (_, at) => watched[at]?.view),
      needed: () => mapItems(input, items, (_, at) => watched[at]?.needed()),
    }
  }

  #watchFields(input: Fields, counterpart: unknown, depth: number): Watched {
    const output = isPlainObject(counterpart) ? counterpart : {}
    const copy = { ...input }
    const read = new Map<string, Watched>()
    let isListed = false
    let isOutputOpaque: boolean | undefined
    const watchField = (name: string): Watched => {
      const field = Object.hasOwn(input, name) ? input[name] : undefined
      if (typeof field !== 'object') return unwatched(field)
      if (Object.hasOwn(output, name)) return this.#watch(field, output[name], depth + 1)
      // A transform has consumed the field, and may have put it into any instance beside it.
      isOutputOpaque ??= isOpaque(output)
      return isOutputOpaque ? unwatched(field) : this.#watch(field, undefined, depth + 1)
    }
    const onName = (name: string): void => {
      if (read.has(name)) return
      const watched = watchField(name)
      read.set(name, watched)
      if (Object.hasOwn(copy, name)) copy[name] = watched.view
    }
    const view = reporting(copy, onName, () => (isListed = true))
    this.#proxies.add(view)

    const needed = (): unknown => {
      // The schema has accepted it unseen, as `z.unknown` does. A filter by time may let it through at the receiver.
      if (read.size === 0 && output !== counterpart) return input
      // An instance under a name that was read counts as made of that field. Any other may hold the whole object.
      const mayBeHeld = (name: string): boolean => !read.has(name) && isOpaque(output[name])
      const isHeld = Object.keys(output).some(mayBeHeld)
      // If a field was consumed, the instance is probably made of it, so nested objects still lose their unread fields.
      const isConsumed = (name: string): boolean => name in input && !(name in output)
      if (this.#returned.has(view) || (isHeld && !read.keys().some(isConsumed))) return input
      const keepsAll = isListed || isHeld
      const entries = Object.entries(input)
      const kept = entries
        .filter(([name]) => keepsAll || read.has(name) || Object.hasOwn(output, name))
        .map(([name, field]) => [name, read.get(name)?.needed() ?? field] as const)
      const isWhole =
        kept.length === entries.length &&
        kept.every(([name, field]) => Object.is(field, input[name]))
      return isWhole ? input : Object.fromEntries(kept)
    }
    return { view, needed }
  }
}

function unwatched(value: unknown): Watched {
  return { view: value, needed: () => value }
}
