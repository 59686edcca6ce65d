/**
 * `npm run readiness`: writes docs/readiness.md and the README's figures, and fails if a row cites evidence that does not exist.
 * `--run` also runs the test files that readiness.yaml and threats.yaml cite, and fails unless all their
 * tests pass.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import {
  ledgerPage,
  readinessProblems,
  readLedger,
  readmePage,
  renderLedger,
  renderReadme,
} from './readiness-ledger.ts'
import { formatProblem } from './rule.ts'
import { SourceTree } from './source-tree.ts'
import { run } from './stage.ts'
import { readThreats } from './threats.ts'
import { passedFiles } from './vitest-report.ts'

const root = join(import.meta.dirname, '../../..')
const { values } = parseArgs({ options: { run: { type: 'boolean', default: false } } })

const ledger = readLedger(new SourceTree(root))
const rows = ledger.requirements
writeFileSync(join(root, ledgerPage), renderLedger(ledger))
const readme = join(root, readmePage)
writeFileSync(readme, renderReadme(readFileSync(readme, 'utf8'), ledger))
const problems = readinessProblems(new SourceTree(root)).map(formatProblem)

const threats = readThreats(new SourceTree(root)).flatMap((attacker) => attacker.threats)
const cited = [
  ...new Set([...rows, ...ledger.priorities, ...threats].flatMap(({ tests }) => tests)),
]
const scratch = mkdtempSync(join(tmpdir(), 'nodosum-readiness-'))
if (values.run) {
  const report = join(scratch, 'vitest.json')
  await run('vitest', ['run', '--reporter=json', `--outputFile.json=${report}`, ...cited], {
    quiet: true,
    timeoutMs: 3_000_000,
  })
  const passed = existsSync(report) ? passedFiles(report, root) : []
  for (const file of cited) if (!passed.includes(file)) problems.push(`did not pass: ${file}`)
}
rmSync(scratch, { recursive: true, force: true })

for (const problem of problems) process.stdout.write(`${problem}\n`)
const count = (status: string): number => rows.filter((row) => row.status === status).length
process.stdout.write(
  `readiness: ${count('done')} done, ${count('partial')} partial, ${count('open')} open; ` +
    `${cited.length} cited test files, ${problems.length} problems\n`,
)
process.exitCode = problems.length === 0 ? 0 : 1
