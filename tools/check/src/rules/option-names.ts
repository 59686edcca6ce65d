import ts from 'typescript'
import type { Problem, Rule } from '../rule.ts'
import type { SourceTree } from '../source-tree.ts'

/** Generated from the schemas, and checked to be up to date. */
const reference = 'docs/options.md'

/** This page deliberately shows misspelled names and their errors. */
const mistakes = 'docs/mistakes.md'

/** A name with one of these suffixes is treated as an option or limit in any text. */
const limit = /(Max|Ms|Bytes|PerSecond)$/

/** Options of calls, which the options page does not list. */
const callOptions: ReadonlySet<string> = new Set([
  'delayMs',
  'entriesMax',
  'everyMs',
  'expectedDurationMs',
  'handlerConcurrencyMax',
  'handlerTimeoutMs',
  'jobLeaseMs',
  'keepMs',
  'notBeforeMs',
  'perMs',
  'queryTimeoutMs',
  'redeliveryMinMs',
  'requestTimeoutMs',
])

/** A name or dotted path that is not a call or a file name. */
const names = /(?<![\w.$/-])[a-z][A-Za-z0-9]*(?:\.[a-z][A-Za-z0-9]*)*(?![\w(/]|\.\w)/g

/** Files whose messages never reach a user of `createNode`. */
const internalFiles = /^packages\/(testkit|transport\/src\/conformance|nodosum\/src\/testing)\//

/**
 * Every option named in an error, a description or a page exists. Errors use the full `createNode` path, such
 * as `layers.messaging.requestQueueMax`, so that the reader can set it.
 */
export const optionNames: Rule = { name: 'names of options in texts', check }

interface Options {
  /** Full `createNode` paths. */
  readonly full: ReadonlySet<string>
  /** The full paths for each short name. */
  readonly byShort: ReadonlyMap<string, readonly string[]>
  /** The options of packages that are used standalone. */
  readonly alone: ReadonlySet<string>
}

function check(tree: SourceTree): Problem[] {
  if (!tree.files.includes(reference)) return [{ file: reference, message: 'is missing' }]
  const options = optionsIn(tree.read(reference))
  const sources = tree.packageSources.filter((file) => !internalFiles.test(file))
  const code = tree.packageSources.map((file) => tree.read(file)).join('\n')
  const pages = tree.files.filter(
    (file) =>
      /^(docs|packages|apps)\/.*\.md$|^[A-Z]+\.md$/.test(file) &&
      file !== reference &&
      file !== mistakes,
  )
  return [
    ...sources.flatMap((file) => sourceProblems(tree, file, options)),
    ...pages.flatMap((file) => pageProblems(tree, file, options, code)),
  ]
}

function optionsIn(page: string): Options {
  const full = new Set<string>()
  const alone = new Set<string>()
  const byShort = new Map<string, string[]>()
  for (const section of page.split(/^## /m).slice(1)) {
    const table = /^As `(layers\.\w+)`/m.exec(section)?.[1]
    const isOfNode = section.startsWith('createNode\n')
    for (const [, path = ''] of section.matchAll(/^\| `([\w.]+)` \|/gm)) {
      if (table === undefined && !isOfNode) {
        alone.add(path)
        continue
      }
      const name = table === undefined ? path : `${table}.${path}`
      full.add(name)
      const short = name.split('.').at(-1) ?? name
      byShort.set(short, [...(byShort.get(short) ?? []), name])
    }
  }
  return { full, alone, byShort }
}

function sourceProblems(tree: SourceTree, file: string, options: Options): Problem[] {
  const source = ts.createSourceFile(file, tree.read(file), ts.ScriptTarget.ES2024, true)
  // A description may use the short names of its own table.
  const isDescription = /options\.ts$/.test(file)
  const problems: Problem[] = []
  const visit = (node: ts.Node): void => {
    if (isText(node) && node.text.includes(' ')) {
      const line = source.getLineAndCharacterOfPosition(node.getStart()).line + 1
      for (const [name] of node.text.matchAll(names)) {
        const message = nameProblem(name, options, isDescription)
        if (message !== null) problems.push({ file, line, message })
      }
    }
    ts.forEachChild(node, visit)
  }
  visit(source)
  return problems
}

function isText(node: ts.Node): node is ts.LiteralLikeNode {
  return (
    ts.isStringLiteralLike(node) ||
    ts.isTemplateHead(node) ||
    ts.isTemplateMiddle(node) ||
    ts.isTemplateTail(node)
  )
}

/**
 * Checks names in code spans. Snippets are checked by the compiler.
 *
 * @param code the source of all packages, because pages also name parameters of functions and classes
 */
function pageProblems(tree: SourceTree, file: string, options: Options, code: string): Problem[] {
  const problems: Problem[] = []
  let isSnippet = false
  for (const [index, text] of tree.read(file).split('\n').entries()) {
    if (text.startsWith('```')) isSnippet = !isSnippet
    if (isSnippet) continue
    for (const [, span = ''] of text.matchAll(/`([^`]+)`/g)) {
      for (const [name] of span.matchAll(names)) {
        if (!options.byShort.has(name) && !name.startsWith('layers.') && code.includes(name))
          continue
        const message = nameProblem(name, options, true)
        if (message !== null) problems.push({ file, line: index + 1, message })
      }
    }
  }
  return problems
}

/** @param mayBeShort whether the context identifies the table, so that a short name is enough */
function nameProblem(name: string, options: Options, mayBeShort: boolean): string | null {
  const { full, alone, byShort } = options
  if (full.has(name) || alone.has(name) || callOptions.has(name)) return null
  const parts = name.split('.')
  const short = parts.at(-1) ?? name
  const known = byShort.get(short)
  const isOfLayer = parts[0] === 'layers' && parts.length === 3
  // Fields of an error's `details`.
  if (parts[0] === 'details') return null
  if (!isOfLayer && !limit.test(short)) return null
  if (known === undefined) return `unknown option ${name}`
  if (mayBeShort && parts.length === 1) return null
  return `${name} is not a createNode option; use ${known.join(' or ')}`
}
