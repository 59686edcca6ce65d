/**
 * Walks a released API and the current one side by side, from each export through members, parameters,
 * results and type arguments. Only exports and members are matched by name, so a type may move to
 * another file or package, and an unexported one may be renamed.
 */
import ts from 'typescript'
import type { DeclaredApi } from './declared-api.ts'
import {
  branchesOf,
  exportOf,
  hasModifier,
  isClassInstance,
  isFromLibrary,
  membersOf,
  primitiveOf,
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

const below = ({ path, isInput }: Position, step: string): Position => ({
  path: path + step,
  isInput,
})

/** Lists what the released API declares and the current one lacks, each by its shortest path. */
export function findRemovals(released: DeclaredApi, current: DeclaredApi): string[] {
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
  readonly #queue: Pair[] = []
  readonly #seen = new Map<ts.Type, Set<ts.Type>>()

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
        if (now[meaning] === undefined)
          this.#removals.add(isGone ? path : `${path}, as a ${meaning}`)
        else this.#add(before[meaning], now[meaning], { path, isInput: false })
      }
    }
  }

  run(): string[] {
    // The loop also visits the pairs that it appends.
    for (const pair of this.#queue) this.#compare(pair)
    return [...this.#removals]
  }

  #add(
    released: ts.Type | undefined,
    current: ts.Type | undefined,
    { path, isInput }: Position,
    siblings: readonly ts.Type[] = [],
  ): void {
    if (released === undefined || current === undefined) return
    // A parameter may ask less of an instance than its class has. The class is compared where users get it.
    if (isInput && isClassInstance(released) && !isFromLibrary(released)) return
    const seen = this.#seen.get(released) ?? new Set()
    // Primitives are shared by unrelated declarations, each of which needs its own report.
    if (seen.has(current) && primitiveOf(released) === undefined) return
    this.#seen.set(released, seen.add(current))
    this.#queue.push({ released, current, path, isInput, siblings })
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
        this.#removals.add(`${path}, as ${this.#released.typeToString(variant)}`)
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
      return traits.filter((trait) => others.has(trait)).length - others.size / 1_000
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
      this.#compareSignatures(pair, SignatureKind.Call)
      this.#compareSignatures(pair, SignatureKind.Construct)
      const anyKey = below(pair, '[key]')
      this.#add(released.getStringIndexType(), current.getStringIndexType(), anyKey)
      this.#add(templateOf(this.#released, released), templateOf(this.#current, current), anyKey)
    }
  }

  #compareMembers(pair: Pair, isDeep: boolean): void {
    const members = membersOf(this.#current, pair.current)
    for (const [name, member] of membersOf(this.#released, pair.released)) {
      const position = below(pair, `.${name}`)
      const match = members.get(name)
      const isPublic = !hasModifier(member, ModifierFlags.Protected)
      if (match === undefined) this.#removals.add(position.path)
      else if (isPublic && hasModifier(match, ModifierFlags.Protected)) {
        this.#removals.add(`${position.path}, as a public member`)
      } else if (isPublic && isDeep) {
        const type = this.#released.getTypeOfSymbol(member)
        if (this.#isCoveredBySiblings(type, name, pair)) continue
        this.#add(type, this.#current.getTypeOfSymbol(match), position)
      }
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
        this.#removals.add(`${call}()`)
        continue
      }
      const hasRest = match.declaration !== undefined && ts.hasRestParameter(match.declaration)
      for (const [index, { name }] of signature.parameters.entries()) {
        // A destructured parameter has no name.
        const path = `${call}(${name.startsWith('__') ? `#${index + 1}` : name})`
        if (index >= match.parameters.length && !hasRest) this.#removals.add(path)
        else {
          const type = signature.getTypeParameterAtPosition(index)
          this.#add(type, match.getTypeParameterAtPosition(index), { path, isInput: !pair.isInput })
        }
      }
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
