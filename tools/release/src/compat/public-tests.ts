/** Finds the test files of a release that reach the product only through its public names. */
import { posix } from 'node:path'
import ts from 'typescript'
import { isInternalEntry } from '../../../check/src/internal-entry.ts'
import type { SourceTree } from '../../../check/src/source-tree.ts'
import { isOwnPackage } from './install-build.ts'
import type { PublicNames } from './replace-sources.ts'

/**
 * The packages, the CLI, the example apps, the manual's procedures, and the guarantees in a fresh cluster.
 * The other folders test tools and the dashboard's internals, or repeat these calls under faults for minutes.
 */
const productTests = [
  /^(packages\/[^/]+|apps\/(cli|bazaar|storefront))\/test\/.*\.test\.ts$/,
  /^tests\/.*\.test\.ts$/,
  /^docs\/test\/(?!(site|diagrams|api-links)\.).*\.test\.ts$/,
  /^chaos\/test\/guarantees\/fresh\.test\.ts$/,
]

interface Reference {
  /** A file of the release, or the name of a package entry. */
  readonly path: string
  /** The imported values; null if the file is used as a whole. */
  readonly names: readonly string[] | null
}

export interface Selection {
  readonly publicFiles: readonly string[]
  /** The other test files, each with the first private name or file that it needs. */
  readonly privateFiles: ReadonlyMap<string, string>
}

export function selectPublicTests(release: SourceTree, publicNames: PublicNames): Selection {
  const files = new Set(release.files)
  const parsed = new Map<string, readonly Reference[]>()
  const privateUseOf = (test: string): string | null => {
    const reached = new Set([test])
    for (const file of reached) {
      if (!parsed.has(file)) parsed.set(file, referencesOf(file, release.read(file)))
      for (const { path, names } of parsed.get(file) ?? []) {
        if (isInternalEntry(path)) return path
        const allowed = publicNames.get(path)
        if (allowed === undefined && files.has(path)) reached.add(path)
        if (allowed === undefined || allowed === 'entry') continue
        if (names === null) return path
        const name = names.find((one) => !allowed.has(one))
        if (name !== undefined) return `${name} of ${path}`
      }
    }
    return null
  }
  const publicFiles: string[] = []
  const privateFiles = new Map<string, string>()
  for (const file of release.files.filter((one) => productTests.some((kind) => kind.test(one)))) {
    const use = privateUseOf(file)
    if (use === null) publicFiles.push(file)
    else privateFiles.set(file, use)
  }
  return { publicFiles, privateFiles }
}

/** Any string that is the relative path of a module counts, because tests start programs by their paths. */
function referencesOf(file: string, text: string): Reference[] {
  const references: Reference[] = []
  const visit = (node: ts.Node): void => {
    if (ts.isStringLiteral(node) && /\.ts(\?.*)?$/.test(node.text)) {
      const path = posix.join(posix.dirname(file), node.text.replace(/\?.*/, ''))
      if (!isTypeOnly(node.parent)) references.push({ path, names: valuesOf(node.parent) })
    }
    if (ts.isStringLiteral(node) && isOwnPackage(node.text) && !isTypeOnly(node.parent)) {
      references.push({ path: node.text, names: valuesOf(node.parent) })
    }
    ts.forEachChild(node, visit)
  }
  visit(ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true))
  return references
}

function isTypeOnly(node: ts.Node): boolean {
  if (!ts.isImportDeclaration(node)) return ts.isLiteralTypeNode(node)
  return node.importClause?.phaseModifier === ts.SyntaxKind.TypeKeyword
}

function valuesOf(node: ts.Node): string[] | null {
  const bindings = ts.isImportDeclaration(node) ? node.importClause?.namedBindings : undefined
  if (bindings === undefined || !ts.isNamedImports(bindings)) return null
  return bindings.elements
    .filter((element) => !element.isTypeOnly)
    .map(({ propertyName, name }) => (propertyName ?? name).text)
}
