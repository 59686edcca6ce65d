/** Renders the results of `--headline`: the link with an MTU of 1,500, idle nodes, start-up and the goals. */
import { goalTable } from './goal-table.ts'
import { checkGoals, isHeadlineGoal } from './goals.ts'
import type { CaseResult, Report } from './statistics.ts'
import { markdownTable, runText } from './table.ts'

const linkSubjects = {
  'auto-mtu1500': '**Nodosum, `auto`** (default)',
  'h2-mtu1500': '**Nodosum, HTTP/2**',
  'h2-mtu1500-no-offload': '**Nodosum, HTTP/2**, offload off',
  'quic-mtu1500': '**Nodosum, QUIC**',
  'nats-tls-mtu1500': 'NATS, mTLS',
}

type Cell = (result: CaseResult) => string

const rate: Cell = ({ median }) => median.toLocaleString('en')
const cpuUs: Cell = ({ meta }) => (meta.cpuUsPerMessage ?? Number.NaN).toFixed(1)

/** The section "Performance" of the project's README. */
export function headlineSummary({ machine, cases }: Report): string {
  if (!hasLinkResults(cases)) return notMeasured
  const subjects = ['auto-mtu1500', 'quic-mtu1500', 'nats-tls-mtu1500']
  const row = (title: string, work: string, cell: Cell): string[] => [
    title,
    ...subjects.map((subject) => cellOf(cases, `${subject}-${work}`, cell)),
  ]
  return [
    `Two processes with mutual TLS, joined by a virtual Ethernet link with an **MTU of 1,500 bytes**, on one machine with ${machine.cores} CPU cores.
The NATS server is a third process on the same cores. Requests run 64 at a time. The link has no delay and no loss, so expect less
on a real network. [The benchmarks](benchmarks/README.md) have all results and the method.`,
    markdownTable(
      ['', 'Nodosum, default options', "Nodosum, `transport: 'quic'`", 'NATS'],
      [
        row('one-way messages of 128 B per second', 'oneway', rate),
        row('requests of 128 B per second', 'request-64', rate),
        row('the same as objects, validated with Zod', 'contract-64', rate),
        row('requests of 16 KiB per second', 'request-16k', rate),
        row('CPU time per request of 128 B in all processes, µs', 'request-64', cpuUs),
      ],
    ),
  ].join('\n\n')
}

/** The first sections of the benchmarks' README. */
export function headlinePage(report: Report): string {
  const { machine, baseline, cases } = report
  return [
    `Measured ${runText(machine)}. The baseline is commit ${baseline}.`,
    '### Over a link with an MTU of 1,500',
    hasLinkResults(cases) ? linkTable(cases) : notMeasured,
    '### At rest and at start',
    restTable(cases),
    '### Ratios',
    goalTable(checkGoals(cases).filter(({ goal }) => isHeadlineGoal(goal))),
  ].join('\n\n')
}

const notMeasured = 'Not measured: the run had no link between two network namespaces.'

function hasLinkResults(cases: readonly CaseResult[]): boolean {
  return cases.some((one) => one.case.includes('-mtu1500-'))
}

function linkTable(cases: readonly CaseResult[]): string {
  const columns: readonly (readonly [head: string, work: string, cell: Cell])[] = [
    ['messages/s, one way', 'oneway', rate],
    ['requests/s, 128 B', 'request-64', rate],
    ['CPU per request, µs', 'request-64', cpuUs],
    ['requests/s, 16 KiB', 'request-16k', rate],
    ['CPU per request, µs', 'request-16k', cpuUs],
    ['typed requests/s', 'contract-64', rate],
  ]
  return markdownTable(
    ['', ...columns.map(([head]) => head)],
    Object.entries(linkSubjects).map(([subject, name]) => [
      name,
      ...columns.map(([, work, cell]) => cellOf(cases, `${subject}-${work}`, cell)),
    ]),
  )
}

function restTable(cases: readonly CaseResult[]): string {
  const idle: Cell = ({ median, meta }) =>
    `${median.toFixed(1)} ms of CPU time and ${meta.wakeUpsPerS?.toFixed(1)} wake-ups per second`
  const row = (title: string, name: string, cell: Cell): string[] => [
    title,
    cellOf(cases, name, cell),
    cellOf(cases, `baseline-${name}`, cell),
  ]
  return markdownTable(
    ['', 'Nodosum', 'baseline'],
    [
      row('an idle node with 10 peers', 'idle', idle),
      row('the same, with the admin port on every node', 'idle-admin', idle),
      row('an idle node with 50 peers', 'idle-50', idle),
      row('an idle node without peers', 'memory', ({ median }) => `${median.toFixed(0)} MiB`),
      row(
        '`import` and `createNode`',
        'start',
        ({ median }) => `${median.toFixed(0)} ms of CPU time`,
      ),
    ],
  )
}

function cellOf(cases: readonly CaseResult[], name: string, cell: Cell): string {
  const result = cases.find((one) => one.case === name)
  return result === undefined ? '' : cell(result)
}
