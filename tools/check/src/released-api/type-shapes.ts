/** Type inspection helpers, used for both the released API and the current one. */
import ts from 'typescript'
import { isLibrary } from './declared-api.ts'

const { TypeFlags, SymbolFlags, ObjectFlags, ModifierFlags } = ts
const noValue = TypeFlags.Null | TypeFlags.Undefined | TypeFlags.Void | TypeFlags.Never
const primitives = [
  TypeFlags.StringLike,
  TypeFlags.NumberLike,
  TypeFlags.BigIntLike,
  TypeFlags.BooleanLike,
  TypeFlags.ESSymbolLike,
]

/** An export can be a value, a type, or both. A class behind `export type` is a type only. */
export function exportOf(
  checker: ts.TypeChecker,
  module: ts.Symbol,
  name: string,
): { readonly value: ts.Type | undefined; readonly type: ts.Type | undefined } {
  const value = checker.getPropertyOfType(checker.getTypeOfSymbol(module), name)
  const alias = checker.tryGetMemberInModuleExports(name, module)
  const symbol = alias && alias.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(alias) : alias
  // The compiler resolves a re-export of a missing name to a symbol without declarations.
  if (symbol?.declarations === undefined) return { value: undefined, type: undefined }
  return {
    value: value && checker.getTypeOfSymbol(value),
    type: symbol.flags & SymbolFlags.Type ? checker.getDeclaredTypeOfSymbol(symbol) : undefined,
  }
}

export function variantsOf(type: ts.Type): ts.Type[] {
  return (type.isUnion() ? type.types : [type]).filter(({ flags }) => !(flags & noValue))
}

/** The kind of a primitive, also of a branded one. Undefined for objects. */
export function primitiveOf(type: ts.Type): ts.TypeFlags | undefined {
  const parts = type.isIntersection() ? type.types : [type]
  return primitives.find((kind) => parts.some(({ flags }) => flags & kind))
}

/** The features by which the variants of a union differ: members, the values that they may have, and signatures. */
export function traitsOf(checker: ts.TypeChecker, type: ts.Type): Set<string> {
  const traits = [...membersOf(checker, type)].flatMap(([name, member]) => {
    const value = checker.getTypeOfSymbol(member)
    const tags = (value.isUnion() ? value.types : [value]).filter(
      ({ flags }) => flags & TypeFlags.Unit,
    )
    return [name, ...tags.map((tag) => `${name}=${checker.typeToString(tag)}`)]
  })
  const calls = type.getCallSignatures().flatMap((signature) => callTraitsOf(checker, signature))
  return new Set([...traits, ...calls])
}

/** The names of members still match if the type of a parameter or result has been renamed. */
function callTraitsOf(checker: ts.TypeChecker, signature: ts.Signature): string[] {
  const parameters = signature.parameters.map((parameter) => checker.getTypeOfSymbol(parameter))
  const traits = [signature.getReturnType(), ...parameters].flatMap((type, index) => [
    `(${index})=${checker.typeToString(type)}`,
    ...[...membersOf(checker, type).keys()].map((name) => `(${index}).${name}`),
  ])
  return ['()', ...traits]
}

export function isClassInstance(type: ts.Type): boolean {
  const { target = type } = type as Partial<ts.TypeReference>
  return target.isClass()
}

/** Public and protected members. One with a symbol as its key is named after that symbol. */
export function membersOf(checker: ts.TypeChecker, type: ts.Type): Map<string, ts.Symbol> {
  const members = checker
    .getPropertiesOfType(type)
    .filter((member) => !member.name.startsWith('#') && !(member.flags & SymbolFlags.Prototype))
    .filter((member) => !hasModifier(member, ModifierFlags.Private))
  return new Map(members.map((member) => [member.name.replace(/^__@(.*)@\d+$/, '[$1]'), member]))
}

export function hasModifier({ valueDeclaration }: ts.Symbol, modifier: ts.ModifierFlags): boolean {
  return (
    valueDeclaration !== undefined &&
    (ts.getCombinedModifierFlags(valueDeclaration) & modifier) !== 0
  )
}

/** Whether a member has the doc tag that reserves it for our own packages. Each of its overloads must have it. */
export function isInternal({ declarations = [] }: ts.Symbol): boolean {
  return (
    declarations.length > 0 &&
    declarations.every((node) => ts.isInternalDeclaration(node, node.getSourceFile()))
  )
}

export function isOptional({ flags }: ts.Symbol): boolean {
  return (flags & SymbolFlags.Optional) !== 0
}

export function requiredParametersOf({ parameters }: ts.Signature): ts.Symbol[] {
  const last = parameters.findLastIndex(
    ({ valueDeclaration: node }) =>
      node !== undefined &&
      ts.isParameter(node) &&
      !(node.questionToken ?? node.initializer ?? node.dotDotDotToken),
  )
  return parameters.slice(0, last + 1)
}

export function signaturesOf(
  checker: ts.TypeChecker,
  type: ts.Type,
  kind: ts.SignatureKind,
): ts.Signature[] {
  return checker
    .getSignaturesOfType(type, kind)
    .filter(
      ({ declaration }) =>
        !declaration || !(ts.getCombinedModifierFlags(declaration) & ModifierFlags.Private),
    )
}

function objectFlagsOf(type: ts.Type): ts.ObjectFlags {
  return type.flags & TypeFlags.Object ? (type as ts.ObjectType).objectFlags : ObjectFlags.None
}

export function typeArgumentsOf(checker: ts.TypeChecker, type: ts.Type): readonly ts.Type[] {
  if (!(objectFlagsOf(type) & ObjectFlags.Reference)) return []
  const reference = type as ts.TypeReference
  return checker.getTypeArguments(reference).slice(0, reference.target.typeParameters?.length ?? 0)
}

/** Arrays, tuples, promises, maps, a library's namespace and the like: their type arguments are ours, their members are not. */
export function isFromLibrary(type: ts.Type): boolean {
  const { target = type } = type as Partial<ts.TypeReference>
  if (objectFlagsOf(target) & ObjectFlags.Tuple) return true
  const symbol = type.getSymbol()
  const kinds = SymbolFlags.Class | SymbolFlags.Interface | SymbolFlags.ValueModule
  if (symbol === undefined || !(symbol.flags & kinds)) return false
  return symbol.declarations?.some((node) => isLibrary(node.getSourceFile().fileName)) === true
}

/** Both results of a conditional type. */
export function branchesOf(checker: ts.TypeChecker, type: ts.Type): ts.Type[] {
  if (!(type.flags & TypeFlags.Conditional)) return []
  const { trueType, falseType } = (type as ts.ConditionalType).root.node
  return [trueType, falseType].map((node) => checker.getTypeFromTypeNode(node))
}

/** The type of the members of a mapped type, as it is declared. */
export function templateOf(checker: ts.TypeChecker, type: ts.Type): ts.Type | undefined {
  const node = type.getSymbol()?.declarations?.[0]
  if (node === undefined || !ts.isMappedTypeNode(node) || node.type === undefined) return undefined
  return isLibrary(node.getSourceFile().fileName)
    ? undefined
    : checker.getTypeFromTypeNode(node.type)
}
