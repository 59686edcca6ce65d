import ts from 'typescript'
import type { Problem, Rule } from '../rule.ts'
import type { SourceTree } from '../source-tree.ts'

/** A longer file may have two responsibilities; if so, split it. */
const linesMax = 600
const vagueNames = /(^|[-/.])(utils?|helpers?|common|misc|shared-code)(?=[-/.]|$)/

/** Files have descriptive names and only named exports. Long files get a warning. */
export const fileShape: Rule = {
  name: 'shape of files',
  check: (tree) =>
    tree.files
      .filter((file) => /\.(ts|mjs)$/.test(file))
      .flatMap((file) => [...checkSize(tree, file), ...checkExports(tree, file)]),
}

function checkSize(tree: SourceTree, file: string): Problem[] {
  const problems: Problem[] = []
  if (vagueNames.test(file)) problems.push({ file, message: 'use a descriptive file name' })
  const lines = tree.read(file).split('\n').length - 1
  if (lines > linesMax) {
    problems.push({ file, message: `${lines} lines: consider splitting it`, isWarning: true })
  }
  return problems
}

function checkExports(tree: SourceTree, file: string): Problem[] {
  if (!/^packages\/[^/]+\/src\//.test(file)) return []
  const text = tree.read(file)
  // Parsing is the main cost, and few files have these tokens.
  if (!/\bexport\s+(default\b|=|(type\s+)?\*)/.test(text)) return []
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.ES2025, true)
  const problems: Problem[] = []
  const report = (node: ts.Node, message: string): void => {
    const line = source.getLineAndCharacterOfPosition(node.getStart()).line + 1
    problems.push({ file, line, message })
  }
  for (const node of source.statements) {
    if (ts.isExportAssignment(node)) report(node, 'no default exports')
    if (ts.isExportDeclaration(node) && node.exportClause === undefined) {
      report(node, 'use named exports, not "export *"')
    }
    const modifiers = ts.canHaveModifiers(node) ? (ts.getModifiers(node) ?? []) : []
    if (modifiers.some(({ kind }) => kind === ts.SyntaxKind.DefaultKeyword)) {
      report(node, 'no default exports')
    }
  }
  return problems
}
