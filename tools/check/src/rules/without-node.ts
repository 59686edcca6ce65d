import { isBuiltin } from 'node:module'
import { join, relative, sep } from 'node:path'
import ts from 'typescript'
import type { Problem, Rule } from '../rule.ts'
import type { SourceTree } from '../source-tree.ts'
import { isPure } from './pure-files.ts'
import { isReference } from './purity.ts'

/** The globals of Node.js, including those that exist only in CommonJS or as types. */
const nodeGlobals: ReadonlySet<string> = new Set([
  ...Object.getOwnPropertyNames(globalThis),
  ...['require', 'module', 'exports', '__dirname', '__filename', 'gc', 'NodeJS', 'BufferEncoding'],
])

/** Pure files, and all that they import, use only ECMAScript: no module and no global of Node.js. */
export const withoutNode: Rule = { name: 'no Node.js in pure code', check }

function check(tree: SourceTree): Problem[] {
  const program = programOf(tree.files.filter(isPure).map((file) => join(tree.root, file)))
  const checker = program.getTypeChecker()
  const problems: Problem[] = []
  for (const source of program.getSourceFiles()) {
    if (source.isDeclarationFile) continue
    const file = relative(tree.root, source.fileName).replaceAll(sep, '/')
    const visit = (node: ts.Node): void => {
      if (isNodeImport(node) || isNodeGlobal(node, checker)) {
        const line = source.getLineAndCharacterOfPosition(node.getStart()).line + 1
        const message = `${node.getText()} needs Node.js, but this file is pure or a pure file imports it`
        problems.push({ file, line, message })
      }
      ts.forEachChild(node, visit)
    }
    visit(source)
  }
  return problems
}

function isNodeImport(node: ts.Node): boolean {
  if (!ts.isStringLiteralLike(node) || !isBuiltin(node.text)) return false
  const { parent } = node
  return (
    ts.isImportDeclaration(parent) ||
    ts.isExportDeclaration(parent) ||
    ts.isImportTypeNode(parent.parent) ||
    (ts.isCallExpression(parent) && parent.expression.kind === ts.SyntaxKind.ImportKeyword)
  )
}

function isNodeGlobal(node: ts.Node, checker: ts.TypeChecker): boolean {
  if (ts.isMetaProperty(node)) return node.keywordToken === ts.SyntaxKind.ImportKeyword
  if (!ts.isIdentifier(node) || !nodeGlobals.has(node.text) || !isReference(node)) return false
  return checker.resolveName(node.text, node, ts.SymbolFlags.All, false) === undefined
}

/** Only follows imports and resolves names, so it skips the types of libraries. */
function programOf(files: readonly string[]): ts.Program {
  const options: ts.CompilerOptions = {
    module: ts.ModuleKind.NodeNext,
    customConditions: ['nodosum-source'],
    lib: ['lib.es2025.d.ts'],
    types: [],
  }
  const host = ts.createCompilerHost(options)
  const read = host.getSourceFile.bind(host)
  host.getSourceFile = (file, version, ...rest) =>
    file.includes('/node_modules/') && !file.includes('/typescript/lib/')
      ? ts.createSourceFile(file, '', version)
      : read(file, version, ...rest)
  return ts.createProgram(files, options, host)
}
