/**
 * Walks a released API and the current one side by side, from each export through members, parameters,
 * results and type arguments. Only exports and members are matched by name, so a type may move to
 * another file or package, and an unexported one may be renamed. The walk ends at protected and internal
 * members, so the classes behind them may change freely.
 */
import ts from 'typescript'
import type { DeclaredApi } from './declared-api.ts'
import { returnedTypes } from './returned-types.ts'
import {
  branchesOf,
  exportOf,
  hasModifier,
  isClassInstance,
  isFromLibrary,
  isInternal,
  isOptional,
  membersOf,
  primitiveOf,
  requiredParametersOf,
  signaturesOf,
  templateOf,
  traitsOf,
  typeArgumentsOf,
  variantsOf,
} from './type-shapes.ts'

/** Where a type occurs in the API. */
interface Position {
  /** How a user reaches it, such as `nodosum: Node.health()`. */
  readonly path: string
  /** Whether the user supplies the value. */
  readonly isInput: boolean
  /** Whether the type was already compared in the other direction, which has reported its removals. */
  readonly isRepeat: boolean
}

/** A released type and the current type in the same position. */
interface Pair extends Position {
  readonly released: ts.Type
  readonly current: ts.Type
  /** All variants of the current union, if `current` is one of them. */
  readonly siblings: readonly ts.Type[]
}

const { TypeFlags, ModifierFlags, SignatureKind } = ts
const anyValue = TypeFlags.Any | TypeFlags.Unknown

const below = ({ path, isInput, isRepeat }: Position, step: string): Position => ({
  path: path + step,
  isInput,
  isRepeat,
})

/** What stops a released program from compiling, each by its shortest path. */
export interface Breaks {
  /** What the released API declares and the current one lacks. */
  readonly removals: string[]
  /** The members and arguments that a user must supply now, and could omit before. */
  readonly requirements: string[]
}

export function findBreaks(released: DeclaredApi, current: DeclaredApi): Breaks {
  const comparison = new Comparison(released.checker, current.checker)
  for (const [entry, module] of released.entries) {
    comparison.addEntry(entry, module, current.entries.get(entry))
  }
  return comparison.run()
}

class Comparison {
  readonly #released: ts.TypeChecker
  readonly #current: ts.TypeChecker
  readonly #removals = new Set<string>()
  /** The declarations that an entry of the release exports. */
  readonly #exported = new Set<ts.Symbol | undefined>()
  readonly #queue: Pair[] = []
  /** By declaration, because many types can inherit one member. */
  readonly #requirements = new Map<ts.Node | ts.Symbol, string>()
  readonly #seenInputs = new Map<ts.Type, Set<ts.Type>>()
  readonly #seenOutputs = new Map<ts.Type, Set<ts.Type>>()

  constructor(released: ts.TypeChecker, current: ts.TypeChecker) {
    this.#released = released
    this.#current = current
  }

  addEntry(entry: string, released: ts.Symbol, current: ts.Symbol | undefined): void {
    if (current === undefined) {
      this.#removals.add(`the entry ${entry}`)
      return
    }
    for (const { name } of this.#released.getExportsOfModule(released)) {
      const path = `${entry}: ${name}`
      const before = exportOf(this.#released, released, name)
      const now = exportOf(this.#current, current, name)
      const isGone = now.value === undefined && now.type === undefined
      for (const meaning of ['value', 'type'] as const) {
        if (before[meaning] === undefined) continue
        this.#exported.add(before[meaning].getSymbol())
        if (now[meaning] === undefined)
          this.#removals.add(isGone ? path : `${path}, as a ${meaning}`)
        else this.#add(before[meaning], now[meaning], { path, isInput: false, isRepeat: false })
      }
    }
  }

  run(): Breaks {
    // The loop also visits the pairs that it appends.
    for (const pair of this.#queue) this.#compare(pair)
    return { removals: [...this.#removals], requirements: [...this.#requirements.values()] }
  }

  #reportRemoval({ isRepeat }: Pair, path: string): void {
    if (!isRepeat) this.#removals.add(path)
  }

  #reportRequirement(symbol: ts.Symbol, path: string): void {
    const key = symbol.declarations?.[0] ?? symbol
    if (!this.#requirements.has(key)) this.#requirements.set(key, path)
  }

  #add(
    released: ts.Type | undefined,
    current: ts.Type | undefined,
    position: Position,
    siblings: readonly ts.Type[] = [],
  ): void {
    if (released === undefined || current === undefined) return
    const parts = current.isIntersection() ? current.types : [current]
    const isInput =
      position.isInput && !parts.some((one) => returnedTypes.has(one.getSymbol()?.name ?? ''))
    // A parameter may ask less of an instance than its class has. The class is compared where users get it.
    if (isInput && isClassInstance(released) && !isFromLibrary(released)) return
    const [same, other] = isInput
      ? [this.#seenInputs, this.#seenOutputs]
      : [this.#seenOutputs, this.#seenInputs]
    const seen = same.get(released) ?? new Set()
    // Primitives are shared by unrelated declarations, each of which needs its own report.
    const isPrimitive = primitiveOf(released) !== undefined
    if (seen.has(current) && !isPrimitive) return
    same.set(released, seen.add(current))
    const isRepeat = isPrimitive ? position.isRepeat : other.get(released)?.has(current) === true
    this.#queue.push({ released, current, path: position.path, isInput, isRepeat, siblings })
  }

  #compare(pair: Pair): void {
    const { released, current, path } = pair
    const flags = released.flags | current.flags
    if (flags & anyValue) return
    if (flags & TypeFlags.InstantiableNonPrimitive) {
      this.#compareGeneric(pair)
      return
    }
    const candidates = variantsOf(current)
    if (candidates.some((candidate) => candidate.flags & TypeFlags.InstantiableNonPrimitive)) {
      candidates.push(...variantsOf(this.#current.getBaseConstraintOfType(current) ?? current))
    }
    for (const variant of variantsOf(released)) {
      const match = this.#findVariant(variant, candidates)
      if (match === undefined)
        this.#reportRemoval(pair, `${path}, as ${this.#released.typeToString(variant)}`)
      else if (primitiveOf(variant) !== undefined) continue
      else if (flags & TypeFlags.Union) this.#add(variant, match, pair, candidates)
      else this.#compareObjects(pair)
    }
  }

  /** Types that depend on a type parameter have no members yet. */
  #compareGeneric(pair: Pair): void {
    const before = branchesOf(this.#released, pair.released)
    const now = branchesOf(this.#current, pair.current)
    if (before.length > 0 && now.length > 0) {
      for (const [index, branch] of before.entries()) this.#add(branch, now[index], pair)
      return
    }
    const bound = (checker: ts.TypeChecker, type: ts.Type): ts.Type | undefined =>
      type.flags & TypeFlags.InstantiableNonPrimitive ? checker.getBaseConstraintOfType(type) : type
    this.#add(bound(this.#released, pair.released), bound(this.#current, pair.current), pair)
  }

  /** The variant of the current union that stands for a released one. */
  #findVariant(variant: ts.Type, candidates: readonly ts.Type[]): ts.Type | undefined {
    const primitive = primitiveOf(variant)
    const ofKind = candidates.filter((candidate) => primitiveOf(candidate) === primitive)
    // Only strings are compared by value: a numeric limit may change.
    if (variant.isStringLiteral()) {
      return ofKind.find((other) => !other.isStringLiteral() || other.value === variant.value)
    }
    if (primitive !== undefined || ofKind.length <= 1) return ofKind[0]
    const traits = [...traitsOf(this.#released, variant)]
    return best(ofKind, (candidate) => {
      const others = traitsOf(this.#current, candidate)
      const members = [...membersOf(this.#current, candidate).values()]
      const required = members.filter((member) => !isOptional(member)).length
      // Among equal matches, the one with the fewest required members has changed least.
      const size = required / 1_000 + others.size / 1_000_000
      return traits.filter((trait) => others.has(trait)).length - size
    })
  }

  #compareObjects(pair: Pair): void {
    const { released, current } = pair
    const before = typeArgumentsOf(this.#released, released)
    const now = typeArgumentsOf(this.#current, current)
    const isLibraryType = isFromLibrary(released)
    const isSameGeneric = before.length > 0 && before.length === now.length
    if (isLibraryType ? isFromLibrary(current) : isSameGeneric) {
      for (const [index, type] of before.entries())
        this.#add(type, now[index], below(pair, `<${index}>`))
    }
    const { target } = released as ts.TypeReference
    if (isLibraryType) this.#compareMembers(pair, false)
    else if (isSameGeneric && target !== released) {
      // Generic types can expand without end, so their declarations are compared instead of each use.
      this.#add(target, (current as ts.TypeReference).target, pair, pair.siblings)
    } else {
      this.#compareMembers(pair, true)
      if (pair.isInput) this.#findRequiredMembers(pair)
      this.#compareSignatures(pair, SignatureKind.Call)
      this.#compareSignatures(pair, SignatureKind.Construct)
      const anyKey = below(pair, '[key]')
      this.#add(released.getStringIndexType(), current.getStringIndexType(), anyKey)
      this.#add(templateOf(this.#released, released), templateOf(this.#current, current), anyKey)
    }
  }

  #compareMembers(pair: Pair, isDeep: boolean): void {
    const members = membersOf(this.#current, pair.current)
    const isExported = this.#exported.has(pair.released.getSymbol())
    for (const [name, member] of membersOf(this.#released, pair.released)) {
      const isPublic = !hasModifier(member, ModifierFlags.Protected)
      // Users can extend only a class that they can import.
      if (isInternal(member) || !(isPublic || isExported)) continue
      const position = below(pair, `.${name}`)
      const match = members.get(name)
      if (match === undefined) this.#reportRemoval(pair, position.path)
      else if (isPublic && hasModifier(match, ModifierFlags.Protected)) {
        this.#reportRemoval(pair, `${position.path}, as a public member`)
      } else if (isPublic && isDeep) {
        // A member that was tagged after the release must keep only its name.
        if (isInternal(match)) continue
        const type = this.#released.getTypeOfSymbol(member)
        if (this.#isCoveredBySiblings(type, name, pair)) continue
        this.#add(type, this.#current.getTypeOfSymbol(match), position)
      }
    }
  }

  #findRequiredMembers({ released, current, path }: Pair): void {
    const members = membersOf(this.#released, released)
    for (const [name, member] of membersOf(this.#current, current)) {
      const before = members.get(name)
      if (!isOptional(member) && (before === undefined || isOptional(before)))
        this.#reportRequirement(member, `${path}.${name}`)
    }
  }

  /** `{ kind: 'a' | 'b' }` may become `{ kind: 'a' } | { kind: 'b' }`. */
  #isCoveredBySiblings(type: ts.Type, name: string, { siblings }: Pair): boolean {
    if (siblings.length < 2 || !type.isUnion()) return false
    const values = siblings.flatMap((sibling) => {
      const member = sibling.getProperty(name)
      return member === undefined ? [] : variantsOf(this.#current.getTypeOfSymbol(member))
    })
    return variantsOf(type).every(
      (variant) => variant.isStringLiteral() && this.#findVariant(variant, values) !== undefined,
    )
  }

  #compareSignatures(pair: Pair, kind: ts.SignatureKind): void {
    const isConstructor = kind === SignatureKind.Construct
    const call = isConstructor ? `${pair.path}.constructor` : pair.path
    const candidates = signaturesOf(this.#current, pair.current, kind)
    for (const [rank, signature] of signaturesOf(this.#released, pair.released, kind).entries()) {
      const match = this.#findOverload(signature, rank, candidates)
      if (match === undefined) {
        this.#reportRemoval(pair, `${call}()`)
        continue
      }
      const hasRest = match.declaration !== undefined && ts.hasRestParameter(match.declaration)
      for (const [index, { name }] of signature.parameters.entries()) {
        // A destructured parameter has no name.
        const path = `${call}(${name.startsWith('__') ? `#${index + 1}` : name})`
        if (index >= match.parameters.length && !hasRest) this.#reportRemoval(pair, path)
        else {
          const type = signature.getTypeParameterAtPosition(index)
          this.#add(type, match.getTypeParameterAtPosition(index), {
            ...pair,
            path,
            isInput: !pair.isInput,
          })
        }
      }
      // A function that the user supplies may ignore new arguments.
      const added = pair.isInput
        ? []
        : requiredParametersOf(match).slice(requiredParametersOf(signature).length)
      for (const parameter of added)
        this.#reportRequirement(parameter, `${call}(${parameter.name})`)
      const result = below(pair, isConstructor ? '' : '()')
      this.#add(signature.getReturnType(), match.getReturnType(), result)
    }
  }

  /** The current overload whose parameters are most like those of a released one. */
  #findOverload(
    signature: ts.Signature,
    rank: number,
    candidates: readonly ts.Signature[],
  ): ts.Signature | undefined {
    if (candidates.length <= 1) return candidates[0]
    const texts = (checker: ts.TypeChecker, { parameters }: ts.Signature): string[] =>
      parameters.map((parameter) => checker.typeToString(checker.getTypeOfSymbol(parameter)))
    const wanted = texts(this.#released, signature)
    return best(candidates, (candidate) => {
      const others = texts(this.#current, candidate)
      const shared = wanted.filter((text, index) => text === others[index]).length
      // Overloads that differ only in their type parameters read the same, so their order decides.
      const distance = Math.abs(candidates.indexOf(candidate) - rank)
      return shared - Math.abs(others.length - wanted.length) / 100 - distance / 10_000
    })
  }
}

function best<Item>(items: readonly Item[], scoreOf: (item: Item) => number): Item | undefined {
  const scores = items.map(scoreOf)
  return items[scores.indexOf(Math.max(...scores))]
}
