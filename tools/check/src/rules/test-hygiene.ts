import ts from 'typescript'
import type { Problem, Rule } from '../rule.ts'
import type { SourceTree } from '../source-tree.ts'

const runners = new Set(['it', 'test', 'describe'])
const skipping = new Set(['skip', 'only', 'todo', 'skipIf', 'runIf', 'fails'])

/** Their default timeout is one second, cannot be configured, and is too short on a busy machine. */
const waits = new Set(['vi.waitFor', 'vi.waitUntil'])

/** No test is skipped, focused or marked as to-do, each wait has a timeout, and each file has an assertion. */
export const testHygiene: Rule = {
  name: 'test hygiene',
  check: (tree) =>
    tree.files.filter((file) => file.endsWith('.test.ts')).flatMap((file) => checkFile(tree, file)),
}

function checkFile(tree: SourceTree, file: string): Problem[] {
  const source = ts.createSourceFile(file, tree.read(file), ts.ScriptTarget.ES2025, true)
  const problems: Problem[] = []
  let expects = false
  const report = (node: ts.Node, message: string): void => {
    const line = source.getLineAndCharacterOfPosition(node.getStart()).line + 1
    problems.push({ file, line, message })
  }
  const visit = (node: ts.Node): void => {
    if (ts.isPropertyAccessExpression(node) && ts.isIdentifier(node.expression)) {
      const runner = node.expression.text
      if (runners.has(runner) && skipping.has(node.name.text)) {
        report(node, `${runner}.${node.name.text}: run the test or delete it`)
      }
    }
    if (ts.isCallExpression(node) && node.arguments.length === 1) {
      const name = node.expression.getText()
      if (waits.has(name)) report(node, `${name}: pass a timeout, or use expect.poll`)
    }
    if (ts.isIdentifier(node) && ['expect', 'expectTypeOf'].includes(node.text)) expects = true
    ts.forEachChild(node, visit)
  }
  visit(source)
  if (!expects) problems.push({ file, message: 'has no assertions' })
  return problems
}
