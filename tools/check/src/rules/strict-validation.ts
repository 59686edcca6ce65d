import ts from 'typescript'
import type { Problem, Rule } from '../rule.ts'
import type { SourceTree } from '../source-tree.ts'

/** Settings that make Node.js or OpenSSL accept an invalid certificate. */
const switches = new Set([
  'rejectUnauthorized',
  'checkServerIdentity',
  'requestCert',
  'NODE_TLS_REJECT_UNAUTHORIZED',
])

/** Files that disable the TLS check only to run our own, which rejects with a reason. */
const filesWithOwnValidation = new Set([
  'packages/admin/src/adapters/http-server.ts',
  'packages/transport-h2/src/adapters/tls-handshake.ts',
])

/** Our own flag for diagnosing clock skew. It never opens a session, and only the diagnosis may use it. */
const diagnosisFlag = 'ignoresDates'
const diagnosis = /^packages\/(transport-h2\/src|nodosum\/src\/diagnosis)\//

/** Option names that other systems use to disable validation. */
const loosening =
  /insecure|unsafe|unauthori[sz]ed|verif|validat|anonymous|self.?signed|trust|skip|bypass|plain.?text|no.?tls|tls.?off/i

const optionsSchema = 'docs/options.schema.json'

/**
 * No configuration disables certificate validation: no source passes such a setting to TLS, and no option has
 * such a name. Rename a new option that matches by accident.
 */
export const strictValidation: Rule = {
  name: 'no switch loosens validation',
  check: (tree) => [
    ...tree.packageSources
      .filter((file) => !filesWithOwnValidation.has(file))
      .flatMap(switchesIn(tree, switches)),
    ...tree.packageSources
      .filter((file) => !diagnosis.test(file))
      .flatMap(switchesIn(tree, new Set([diagnosisFlag]))),
    ...(tree.files.includes(optionsSchema) ? optionsIn(tree.read(optionsSchema)) : []),
  ],
}

function switchesIn(tree: SourceTree, switches: ReadonlySet<string>): (file: string) => Problem[] {
  return (file) => {
    const text = tree.read(file)
    if (![...switches].some((name) => text.includes(name))) return []
    const source = ts.createSourceFile(file, text, ts.ScriptTarget.ES2025, true)
    const problems: Problem[] = []
    const visit = (node: ts.Node): void => {
      const isName = ts.isIdentifier(node) || ts.isStringLiteralLike(node)
      if (isName && switches.has(node.text)) {
        const line = source.getLineAndCharacterOfPosition(node.getStart()).line + 1
        problems.push({ file, line, message: `${node.text} can disable certificate validation` })
      }
      ts.forEachChild(node, visit)
    }
    visit(source)
    return problems
  }
}

function optionsIn(schema: string): Problem[] {
  const problems: Problem[] = []
  const visit = (value: unknown): void => {
    if (typeof value !== 'object' || value === null) return
    for (const [key, below] of Object.entries(value)) {
      if (key === 'properties') {
        for (const name of Object.keys(below as object)) {
          if (!loosening.test(name)) continue
          const message = `the option ${name} is named like a switch that loosens validation`
          problems.push({ file: optionsSchema, message })
        }
      }
      visit(below)
    }
  }
  visit(JSON.parse(schema))
  return problems
}
