/** The shell commands in Markdown code blocks. docs/commands.yaml gives each one a test, or a reason why it has none. */
import { parse } from 'yaml'
import { z } from 'zod'
import { testFileProblem } from './cited-tests.ts'
import type { Problem, Rule } from './rule.ts'
import { isPart, snippetsOf } from './snippets.ts'
import type { SourceTree } from './source-tree.ts'

const ledgerFile = 'docs/commands.yaml'

/** Remove this when the packages are published. */
const fetchesOwnPackage = /^(npm install( \S+)* (nodosum(\s|$)|@nodosum\/)|npx @nodosum\/)/

export interface PageCommand {
  readonly file: string
  readonly line: number
  /** Without comments. A loop is one command. */
  readonly text: string
}

interface Entry {
  /** The test file that runs the commands. */
  readonly test?: string | undefined
  /** The key by which that file selects them; see {@link commandsInGroup}. */
  readonly group?: string | undefined
  /** Why no test runs them. */
  readonly reason?: string | undefined
  /** `…` stands for any words. */
  readonly commands: readonly string[]
}

const entrySchema: z.ZodType<Entry> = z.union([
  z.strictObject({
    test: z.string(),
    group: z.string().optional(),
    commands: z.array(z.string()).min(1),
  }),
  z.strictObject({ reason: z.string().min(1), commands: z.array(z.string()).min(1) }),
])

export const pageCommands: Rule = { name: 'commands in pages', check }

function check(tree: SourceTree): Problem[] {
  const entries = readEntries(tree)
  const rehearsed = installedPages(tree)
  const unused = new Set(entries.flatMap(({ commands }) => commands))
  const problems = commandsOf(tree).flatMap(({ file, line, text }): Problem[] => {
    const matching = entries.flatMap(({ commands }) => commands).filter((one) => matches(one, text))
    for (const one of matching) unused.delete(one)
    if (fetchesOwnPackage.test(text)) {
      const message = `"${text}" needs a package that is not on npm; link to docs/start/installation.md, and use \`npx nodosum\``
      return [{ file, line, message }]
    }
    if (matching.length > 0 || (rehearsed.has(file) && text.startsWith('npm install '))) return []
    const message = `"${text.split('\n')[0]}" is untested; add it to ${ledgerFile}, with a test or a reason`
    return [{ file, line, message }]
  })
  const missing = entries.flatMap(({ test }) =>
    test === undefined ? [] : testFileProblem(tree, test),
  )
  return [
    ...problems,
    ...[...unused].map((one) => ({ file: ledgerFile, message: `no page shows "${one}"` })),
    ...missing.flatMap((message) => (message === undefined ? [] : { file: ledgerFile, message })),
  ]
}

/** Pages with programs. The release rehearsal runs their `npm install` commands. */
function installedPages(tree: SourceTree): ReadonlySet<string> {
  const programs = snippetsOf(tree).filter(({ code }) => !isPart(code))
  return new Set(programs.map(({ file }) => file))
}

function readEntries(tree: SourceTree): Entry[] {
  return z.array(entrySchema).parse(parse(tree.read(ledgerFile)))
}

/** The commands that match the entries of a group. */
export function commandsInGroup(tree: SourceTree, group: string): PageCommand[] {
  const patterns = readEntries(tree).flatMap((entry) =>
    entry.group === group ? entry.commands : [],
  )
  return commandsOf(tree).filter(({ text }) => patterns.some((one) => matches(one, text)))
}

function matches(pattern: string, text: string): boolean {
  const parts = pattern.split('…').map((part) => part.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&'))
  return new RegExp(`^${parts.join('.*')}$`, 's').test(text)
}

export function commandsOf(tree: SourceTree): PageCommand[] {
  return tree.files
    .filter((file) => file.endsWith('.md') && !file.startsWith('.changeset/'))
    .flatMap((file) => {
      const page = tree.read(file)
      const blocks = page.matchAll(/^( *)```(?:sh|bash|shell|console)\n([\s\S]*?)^ *```$/gm)
      return [...blocks].flatMap(({ 2: block = '', index }) => {
        const first = page.slice(0, index).split('\n').length + 1
        return commandsIn(block).map(({ at, text }) => ({ file, line: first + at, text }))
      })
    })
}

function commandsIn(block: string): { at: number; text: string }[] {
  const commands: { at: number; text: string }[] = []
  let isOpen = false
  let isLoop = false
  for (const [at, line] of block.split('\n').entries()) {
    const text = line.replace(/(^|\s+)#.*$/, '').trim()
    const last = commands.at(-1)
    if (isOpen && last !== undefined) last.text += `\n${text}`
    else if (text !== '') commands.push({ at, text })
    if (/^(for|while|if) /.test(text)) isLoop = true
    if (/^(done|fi)$/.test(text)) isLoop = false
    isOpen = isLoop || text.endsWith('\\')
  }
  return commands
}
