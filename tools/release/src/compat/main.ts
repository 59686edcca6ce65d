/** `npm run compat`: runs the programs of the last release on today's build. */
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { Command } from 'commander'
import { installSystemPackages } from '../../../check/src/install-system-packages.ts'
import { lastRelease } from '../../../check/src/released-api/releases.ts'
import { SourceTree } from '../../../check/src/source-tree.ts'
import { outputOf } from '../child-process.ts'
import { checkRelease } from './check-release.ts'
import { quickPart } from './quick-part.ts'
import { nameOf } from './verdict.ts'

const command = new Command('npm run compat --')
  .description("Runs the last release's own tests and manual programs on today's build.")
  .argument('[names...]', 'run only the test files and pages whose paths contain one of these')
  .option('--quick', 'run only the part that CI runs')
  .option('--built', 'use the existing build')
  .option('--checkout <folder>', "use another checkout's packages instead of this one's")
  .option('--keep', 'leave the released files on disk')
  .parse()
const flags = command.opts<{
  quick?: true
  built?: true
  checkout?: string
  keep?: true
}>()
const names = command.args
const print = (text: string): void => void process.stdout.write(`${text}\n`)
const messageLinesMax = 60

const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'nodosum-compat-')))
if (flags.keep) print(`the released files stay in ${scratch}`)
else process.on('exit', () => rmSync(scratch, { recursive: true, force: true }))
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1))

const root = resolve(flags.checkout ?? join(import.meta.dirname, '../../../..'))
await installSystemPackages(flags.quick ? 'fast' : 'release')
if (!flags.built) {
  print(`building ${root}`)
  await outputOf('npm', ['run', 'build'], { cwd: root })
}
const build = new SourceTree(root)
const isSelected = (file: string): boolean =>
  (!flags.quick || quickPart.some((pattern) => pattern.test(file))) &&
  (names.length === 0 || names.some((name) => file.includes(name)))

const { passed, expected, unexpected, outdated } = await checkRelease({
  commit: lastRelease,
  checkout: join(scratch, lastRelease),
  build,
  isSelected,
  mayRepeat: !flags.quick,
  print,
})
for (const outcome of unexpected) {
  const lines = outcome.failure?.message.split('\n', messageLinesMax) ?? []
  print(`FAIL ${nameOf(outcome)}\n    ${lines.join('\n    ')}`)
}
for (const name of outdated) {
  print(
    `FAIL ${name}\n    differences/${lastRelease}.yaml expects this failure, but it did not occur`,
  )
}
let failed = unexpected.length + outdated.length
print(`${lastRelease}: ${passed} passed, ${expected} differ as listed, ${failed} failed`)
if (passed + expected + failed === 0) {
  print(`FAIL no public test file or page has ${names.join(' or ')} in its path`)
  failed = 1
}
print(`${passed} passed, ${failed} failed`)
process.exitCode = failed === 0 ? 0 : 1
