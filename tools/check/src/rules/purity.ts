import ts from 'typescript'
import type { Problem, Rule } from '../rule.ts'
import type { SourceTree } from '../source-tree.ts'
import { isPure } from './pure-files.ts'

/** Globals that give access to time, randomness or I/O. */
const ambient = new Set(
  (
    'Date performance setTimeout setInterval setImmediate clearTimeout clearInterval ' +
    'clearImmediate queueMicrotask process Buffer crypto console globalThis fetch require ' +
    'WeakRef FinalizationRegistry Intl'
  ).split(' '),
)

/** Kernel files that wrap deterministic globals. */
const wrappers: Readonly<Record<string, string>> = {
  'packages/kernel/src/core/abort.ts': 'globalThis',
  'packages/kernel/src/core/private-text.ts': 'globalThis',
  'packages/kernel/src/core/utf8.ts': 'globalThis',
}

/** Pure files receive bytes and time only as arguments. */
export const purity: Rule = {
  name: 'purity of core/ and wire/',
  check: (tree) => tree.files.filter(isPure).flatMap((file) => checkFile(tree, file)),
}

function checkFile(tree: SourceTree, file: string): Problem[] {
  const source = ts.createSourceFile(file, tree.read(file), ts.ScriptTarget.ES2025, true)
  const problems: Problem[] = []
  const visit = (node: ts.Node): void => {
    const found = ambientUse(node)
    if (found !== undefined && wrappers[file] !== found) {
      const line = source.getLineAndCharacterOfPosition(node.getStart()).line + 1
      problems.push({ file, line, message: `${found} is ambient; pass it in as an argument` })
    }
    ts.forEachChild(node, visit)
  }
  visit(source)
  return problems
}

function ambientUse(node: ts.Node): string | undefined {
  if (!ts.isIdentifier(node)) return undefined
  const { parent, text } = node
  const isMember = ts.isPropertyAccessExpression(parent) && parent.name === node
  if (isMember) {
    const owner = parent.expression
    const isRandom = text === 'random' && ts.isIdentifier(owner) && owner.text === 'Math'
    return isRandom ? 'Math.random' : undefined
  }
  return ambient.has(text) && isReference(node) ? text : undefined
}

/** The name of a property or of a declaration is not a use of the global with that name. */
export function isReference(node: ts.Identifier): boolean {
  const { parent } = node
  if ('propertyName' in parent && parent.propertyName === node) return false
  return !('name' in parent && parent.name === node) || ts.isShorthandPropertyAssignment(parent)
}
