/** Renders the runs of the whole app: a table for each case. What was not measured has no row, or an empty cell. */
import { figuresOf, latestRunsOf, medianOf, roundsText, runsOf } from '../saved-runs.ts'
import { figureText, markdownTable, notMeasured, runText } from '../table.ts'
import { type Figure, type Run, wholeAppCases, wholeAppSubjects } from './cases.ts'

const names: Readonly<Record<string, string>> = {
  nodosum: '**Nodosum**',
  hubs: 'with hubs',
  brokers: 'Redis, BullMQ and NATS',
}

const titles: Readonly<Partial<Record<Figure, string>>> = {
  warmCpuMs: 'CPU per order, ms',
  warmServerCpuMs: 'of that in the servers, ms',
  warmP99Ms: 'p99 of an order, ms',
  warmWakeUps: 'wake-ups per order',
  warmStatements: 'SQL statements per order',
  claimsPerJob: 'claims per job',
  warmMessages: 'messages per order',
  warmConnections: 'connections to the database',
  idleCpuMs: 'idle: CPU per process and second, ms',
  idleWakeUps: 'idle: wake-ups per process and second',
  idleStatements: 'idle: SQL statements per process and second',
  idleMessages: 'idle: messages per process and second',
  startS: 'start, s',
  startCpuS: 'start: CPU, s',
  startSuspicions: 'start: suspicions',
  coldP99Ms: 'warm-up: p99, ms',
  twiceCpuMs: 'twice the load: CPU per order, ms',
  twiceP99Ms: 'twice the load: p99, ms',
  deployS: 'deploy, s',
  deployCpuS: 'deploy: CPU, s',
  stopS: 'deploy: slowest stop of a process, s',
  deployP99Ms: 'deploy: p99, ms',
}

/** These are summed, because a median would hide the failures of one round. */
const totalTitles: Readonly<Partial<Record<Figure, string>>> = {
  coldFailed: 'failed orders in all rounds: warm-up',
  warmFailed: 'failed orders: warm',
  twiceFailed: 'failed orders: twice the load',
  deployFailed: 'failed orders: deploy',
  lostJobs: 'lost jobs',
  doubledJobs: 'doubled jobs',
}

export function wholeAppPage(all: readonly Run[]): string {
  const latest = latestRunsOf(all, wholeAppSubjects)
  const tables = [...wholeAppCases.keys()].flatMap((name) => {
    const columns = wholeAppSubjects
      .map((subject) => runsOf(latest, name, subject))
      .filter((own): own is [Run, ...Run[]] => own.length > 0)
    return columns.length === 0 ? [] : tableOf(name, columns)
  })
  return tables.join('\n\n') || notMeasured
}

function tableOf(name: string, columns: readonly [Run, ...Run[]][]): string {
  // The caption names the code of the first column.
  const runs = columns[0] as [Run, ...Run[]]
  const headOf = ({ subject, version }: Run): string => {
    const isOtherCode = subject === 'hubs' && version !== runs[0].version
    const head = names[subject] ?? `commit ${version}`
    return isOtherCode ? `${head}, at commit ${version.slice(0, 8)}` : head
  }
  const { machine, traffic } = runs.findLast((run) => !run.machine.isClean) ?? (runs.at(-1) as Run)
  const medians = Object.entries(titles).flatMap(([figure, title = '']) => [
    [title, ...columns.map((own) => figureText(medianOf(own, figure as Figure)))],
    ...kindRows(figure as Figure, columns),
  ])
  const totals = Object.entries(totalTitles).map(([figure, title = '']) => [
    title,
    ...columns.map((own) => totalText(figuresOf(own, figure as Figure))),
  ])
  const table = markdownTable(
    ['', ...columns.map(([run]) => headOf(run))],
    [['rounds', ...columns.map(roundsText)], ...medians, ...totals].filter((row) =>
      row.slice(1).some(Boolean),
    ),
  )
  const title = `\`${name}\`: ${traffic.processes} processes, ${traffic.perSecond} orders a second`
  return `${title}. Medians, ${runText(machine)}.\n\n${table}`
}

/** A run that has the total but not a kind had none of that kind. */
function kindRows(total: Figure, columns: readonly (readonly Run[])[]): string[][] {
  const all = columns.flat().flatMap(({ figures }) => Object.keys(figures) as Figure[])
  const kinds = [...new Set(all)].filter((figure) => figure.startsWith(`${total}.`))
  return kinds.toSorted().map((kind) => [
    `– \`${kind.slice(total.length + 1)}\``,
    ...columns.map((own) => {
      const counted = own.filter(({ figures }) => figures[total] !== undefined)
      const filled = counted.map((run) => ({ ...run, figures: { [kind]: 0, ...run.figures } }))
      return figureText(medianOf<Run>(filled, kind), 2)
    }),
  ])
}

function totalText(counts: readonly number[]): string {
  return counts.length === 0 ? '' : String(counts.reduce((sum, count) => sum + count, 0))
}
