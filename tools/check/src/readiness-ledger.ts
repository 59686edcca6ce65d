import { parse } from 'yaml'
import { z } from 'zod'
import { testFileProblem } from './cited-tests.ts'
import type { Problem } from './rule.ts'
import { type SignOff, signOffProblems, unfinished, verdictsOf } from './sign-off.ts'
import type { SourceTree } from './source-tree.ts'

const ledgerFile = 'docs/readiness.yaml'
export const ledgerPage = 'docs/readiness.md'
export const readmePage = 'README.md'

interface Row {
  readonly id: string
  readonly requirement: string
  readonly status: 'done' | 'partial' | 'open'
  readonly where?: string | undefined
  readonly note?: string | undefined
  readonly tests: readonly string[]
  readonly checks: readonly string[]
  readonly benchmarks: readonly string[]
  readonly docs: readonly string[]
}

interface Ledger extends SignOff {
  readonly requirements: readonly Row[]
}

const names = z.array(z.string()).default([])
const rowSchema: z.ZodType<Row> = z.strictObject({
  id: z.string().regex(/^\d+\.\d+\.\d+$/),
  requirement: z.string().min(1),
  status: z.enum(['done', 'partial', 'open']),
  where: z.string().optional(),
  note: z.string().optional(),
  tests: names,
  checks: names,
  benchmarks: names,
  docs: names,
})

const rank = z.enum(['P0', 'P1', 'P2', 'P3'])
const ids = z.array(z.string()).min(1)
const described = { condition: z.string().min(1), note: z.string().optional() }

const prioritySchema = z
  .strictObject({ rank, item: z.string().min(1), rows: names, tests: names })
  .refine(({ rows, tests }) => rows.length + tests.length > 0, 'needs rows or tests')

const ledgerSchema: z.ZodType<Ledger> = z.strictObject({
  priorities: z.array(prioritySchema).default([]),
  signOff: z.array(
    z.union([
      z.strictObject({ ...described, rank, share: z.number().positive().max(1).default(1) }),
      z.strictObject({ ...described, rows: ids, needs: z.string().optional() }),
    ]),
  ),
  requirements: z.array(rowSchema),
})

export function readLedger(tree: SourceTree): Ledger {
  return ledgerSchema.parse(parse(tree.read(ledgerFile)))
}

/** Static checks of the ledger. readiness.ts checks that the cited tests pass. */
export function readinessProblems(tree: SourceTree): Problem[] {
  if (!tree.files.includes(ledgerFile)) return [{ file: ledgerFile, message: 'is missing' }]
  const parsed = ledgerSchema.safeParse(parse(tree.read(ledgerFile)))
  if (!parsed.success) {
    return parsed.error.issues.map(({ path, message }) => ({
      file: ledgerFile,
      message: `${path.join('.')}: ${message}`,
    }))
  }
  const rows = parsed.data.requirements
  const problems: Problem[] = []
  const report = (message: string): void => void problems.push({ file: ledgerFile, message })
  const seen = new Set<string>()
  for (const row of rows) {
    if (seen.has(row.id)) report(`${row.id} is listed twice`)
    seen.add(row.id)
    const hasEvidence = evidenceOf(row).length > 0
    if (row.status === 'done' && !hasEvidence) report(`${row.id} is done without evidence`)
    if (row.status === 'partial' && row.note === undefined) {
      report(`${row.id} is partial and needs a note on what is missing`)
    }
    if (row.status === 'open' && hasEvidence) report(`${row.id} is open but has evidence`)
    if (row.where !== undefined && !exists(tree, row.where)) {
      report(`${row.id}: ${row.where} does not exist`)
    }
    for (const missing of missingEvidence(tree, row)) report(`${row.id}: ${missing}`)
  }
  for (const { item, tests } of parsed.data.priorities) {
    for (const missing of tests.flatMap((file) => testFileProblem(tree, file) ?? []))
      report(`"${item}": ${missing}`)
  }
  for (const message of signOffProblems(parsed.data)) report(message)
  const page = tree.files.includes(ledgerPage) ? tree.read(ledgerPage) : ''
  if (page !== renderLedger(parsed.data)) {
    problems.push({ file: ledgerPage, message: 'is out of date; run `npm run readiness`' })
  }
  const readme = tree.files.includes(readmePage) ? tree.read(readmePage) : undefined
  if (readme !== undefined && !readme.includes(readmeClaim(parsed.data))) {
    const message = `must say "${readmeClaim(parsed.data)}"; run \`npm run readiness\``
    problems.push({ file: readmePage, message })
  }
  return problems
}

function readmeClaim(ledger: Ledger): string {
  const done = ledger.requirements.filter(({ status }) => status === 'done').length
  const verdicts = verdictsOf(ledger)
  const met = verdicts.filter(({ isMet }) => isMet).length
  return `meets ${done} of ${ledger.requirements.length} requirements and ${met} of ${verdicts.length} conditions`
}

/** Updates the figures that the project's README quotes. */
export function renderReadme(readme: string, ledger: Ledger): string {
  return readme.replace(
    /meets \d+ of \d+ requirements and \d+ of \d+ conditions/,
    readmeClaim(ledger),
  )
}

function exists(tree: SourceTree, path: string): boolean {
  return tree.files.some((file) => file === path || file.startsWith(`${path}/`))
}

function evidenceOf({ tests, checks, benchmarks, docs }: Row): string[] {
  return [...tests, ...checks, ...benchmarks, ...docs]
}

function missingEvidence(tree: SourceTree, { tests, checks, benchmarks, docs }: Row): string[] {
  return [
    ...tests.flatMap((file) => testFileProblem(tree, file) ?? []),
    ...checks
      .filter((name) => !isQuotedIn(tree, 'tools/check/src/', name))
      .map((name) => `no check ${name}`),
    ...benchmarks
      .filter((name) => !isQuotedIn(tree, 'benchmarks/src/', name))
      .map((name) => `no benchmark case ${name}`),
    ...docs.filter((file) => !exists(tree, file)).map((file) => `no document ${file}`),
  ]
}

/** Whether a source file in `folder` has `name` as a string literal. */
function isQuotedIn(tree: SourceTree, folder: string, name: string): boolean {
  return tree.files
    .filter((file) => file.startsWith(folder) && file.endsWith('.ts'))
    .some((file) => [...`'"\``].some((quote) => tree.read(file).includes(quote + name + quote)))
}

/** Renders docs/readiness.md. */
export function renderLedger(ledger: Ledger): string {
  const rows = ledger.requirements
  const count = (status: Row['status']): number =>
    rows.filter((row) => row.status === status).length
  const verdicts = verdictsOf(ledger)
  const met = verdicts.filter(({ isMet }) => isMet).length
  const lines = [
    '# Readiness',
    '',
    'Generated from [readiness.yaml](readiness.yaml).',
    '',
    '## Sign-off',
    '',
    `Of the ${verdicts.length} conditions for calling Nodosum production ready, ${met} are met.`,
    '',
    '| condition | status | notes | rests on |',
    '| --- | --- | --- | --- |',
    ...verdicts.map(
      ({ condition, isMet, note, basis }) =>
        `| ${cell(condition)} | ${isMet ? 'met' : 'not met'} | ${cell(note)} | ${basis} |`,
    ),
    '',
    '## Priorities',
    '',
    '| rank | item | rests on | status |',
    '| --- | --- | --- | --- |',
    ...ledger.priorities.map((one) => {
      const lacking = unfinished(ledger, one.rows)
      const status = lacking.length === 0 ? 'complete' : `lacks ${lacking.join(', ')}`
      const basis = [...one.rows, ...one.tests.map((file) => `\`${file}\``)]
      return `| ${one.rank} | ${cell(one.item)} | ${basis.join(', ')} | ${status} |`
    }),
    '',
    '## Requirements',
    '',
    `Of ${rows.length} requirements, ${count('done')} are done, ` +
      `${count('partial')} partial and ${count('open')} open.`,
    '',
    '| id | requirement | status | notes and evidence |',
    '| --- | --- | --- | --- |',
  ]
  for (const row of rows) {
    const evidence = evidenceOf(row).map((name) => `\`${name}\``)
    const last = [row.note, ...evidence].filter((part) => part !== undefined).join('<br>')
    lines.push(`| ${row.id} | ${cell(row.requirement)} | ${row.status} | ${cell(last)} |`)
  }
  return `${lines.join('\n')}\n`
}

function cell(text: string): string {
  return text.replaceAll('|', '\\|').replaceAll('\n', ' ').trim()
}
