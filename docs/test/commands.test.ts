/** Runs the documented commands listed in docs/commands.yaml, and validates the arguments of the slow ones. */

import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { createNode } from 'nodosum'
import { expect, it, onTestFinished, vi } from 'vitest'
import { nodosum } from '../../apps/cli/src/program.ts'
import { startCluster } from '../../apps/cli/test/cluster.ts'
import { cases } from '../../benchmarks/src/cases.ts'
import { flagsOf } from '../../benchmarks/src/command-line.ts'
import { everydayCases } from '../../benchmarks/src/everyday/cases.ts'
import { wholeAppCases } from '../../benchmarks/src/whole-app/cases.ts'
import { commandLine as faultProxy } from '../../chaos/src/fault-proxy/adapters/command-line.ts'
import { chaos } from '../../chaos/src/program.ts'
import { parseCommandLine } from '../../chaos/src/simulate/command-line.ts'
import { commandsInGroup, commandsOf } from '../../tools/check/src/page-commands.ts'
import { SourceTree } from '../../tools/check/src/source-tree.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { requireAbilities } from '../../tools/test-support/src/system-programs.ts'
import { output } from './nodosum-command.ts'

const root = join(import.meta.dirname, '../..')
const tree = new SourceTree(root)
const commandsIn = (group: string): readonly string[] => [
  ...new Set(commandsInGroup(tree, group).map(({ text }) => text)),
]

it.each(commandsIn('checkout'))('runs in a checkout: %s', async (command) => {
  requireAbilities('shell scripts as programs')
  await promisify(execFile)('sh', ['-ec', command], { cwd: root, maxBuffer: 2 ** 26 })
})

it('runs next to a running cluster', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'nodosum-commands-'))
  const [auditFile, keyFile] = [join(folder, 'audit.log'), join(folder, 'audit-key')]
  writeFileSync(keyFile, 'k'.repeat(32))
  const audited = await createNode({
    cluster: 'shop',
    profile: 'development',
    developmentDirectory: folder,
    audit: { file: auditFile, keyFile },
    logLevel: 'silent',
  })
  await audited.close()
  const { line, hash } = audited.metrics().audit?.head ?? {}
  await using cluster = await startCluster(3)
  await settled(cluster.nodes)
  vi.stubEnv('NODOSUM_URL', cluster.url)
  onTestFinished(() => {
    vi.unstubAllEnvs()
    rmSync(folder, { recursive: true })
  })

  const printed = new Map<string, string>()
  for (const command of commandsIn('cluster')) {
    const here = command
      .replace('1042:5f1c…', `${line}:${hash} --key-file ${keyFile}`)
      .replace(/\S*audit\.log/, auditFile)
      .replace('/etc/shop/audit-key', keyFile)
    const { isDone, text } = await output(argumentsOf(here).join(' '))
    expect({ command, isDone }, text).toEqual({ command, isDone: true })
    printed.set(command, text)
  }
  expect(printed.get('npx nodosum drain shop-3')).toContain('shop-3')
  expect(cluster.nodes[2]?.readiness().status).toBe('draining')
})

/** Returns the arguments of a command, up to any output redirection. */
function argumentsOf(command: string): string[] {
  const [, words = ''] = /^(?:npx nodosum|nodosum|npm run \S+(?: --)?)(.*)/.exec(command) ?? []
  const [call = ''] = words.split(/ [>|&]/)
  return [...call.matchAll(/'([^']*)'|"([^"]*)"|[^\s'"]+/g)].map(
    ([word, one, two]) => one ?? two ?? word,
  )
}

const accepted = new Error('the words are good')

/** Configures a commander program to parse arguments without running the action. */
function prepared(program: typeof chaos): typeof chaos {
  const prepare = (command: typeof chaos): void => {
    command.exitOverride().configureOutput({ writeOut: () => {}, writeErr: () => {} })
    for (const each of command.commands) prepare(each)
  }
  prepare(program)
  return program.hook('preAction', () => {
    throw accepted
  })
}

const programs: Readonly<Record<string, (words: string[]) => unknown>> = {
  bench: (words) => {
    const names = words.includes('--everyday')
      ? [...everydayCases.keys()]
      : [...cases.map(({ name }) => name), ...wholeAppCases.keys()]
    for (const name of flagsOf(words).case) expect(names).toContain(name)
  },
  chaos: (words) => prepared(chaos).parseAsync(words, { from: 'user' }),
  'fault-proxy': (words) =>
    prepared(faultProxy(async () => {})).parseAsync(words, { from: 'user' }),
  nodosum: (words) => prepared(nodosum()).parseAsync(words, { from: 'user' }),
  simulate: parseCommandLine,
}

/** Returns the argument error for a command, or null if it is valid. */
async function argumentErrorOf(command: string): Promise<string | null> {
  const [, script] = /^npm run (\S+)/.exec(command) ?? []
  const manifest = JSON.parse(tree.read('package.json')) as { scripts: Record<string, string> }
  if (script !== undefined && !(script in manifest.scripts)) return 'there is no such script'
  try {
    await programs[script ?? 'nodosum']?.(argumentsOf(command))
    return null
  } catch (error) {
    if (error === accepted) return null
    const { code, message } = error as Error & { code?: string }
    return code === 'commander.helpDisplayed' || code === 'commander.help' ? null : message
  }
}

it('every documented command has valid arguments', async () => {
  const spans = tree.files
    .filter((file) => file.endsWith('.md') && !file.startsWith('.changeset/'))
    .flatMap((file) => {
      const found = tree.read(file).matchAll(/(?<!`)`([^`\n]+)`(?!`)/g)
      return [...found].map(([, text = '']) => ({ file, text }))
    })
  const problems: string[] = []
  for (const { file, text } of [...commandsOf(tree), ...spans]) {
    if (!/^(npx nodosum|nodosum|npm run) [a-z]/.test(text)) continue
    // Skip commands with placeholders, the first line of a file, and bare program names.
    if (/…|\b[A-Z]{3,}\b|^nodosum stored messages$|^npm run \S+$/.test(text)) continue
    const complaint = await argumentErrorOf(text)
    if (complaint !== null) problems.push(`${file}: ${text}: ${complaint}`)
  }
  expect(problems).toEqual([])
})
