/** The figures of the benchmarks' first screen and of the project's README. */
import { everydayCases } from '../everyday/cases.ts'
import { failedCallsText } from '../everyday/pages.ts'
import { type Figure, latestRuns, type Run } from '../everyday/runs.ts'
import type { Part } from '../parts.ts'
import { latestRunsOf, medianOf, runsOf } from '../saved-runs.ts'
import type { CaseResult, Report } from '../statistics.ts'
import { figureText, markdownTable, processorName } from '../table.ts'
import type { Run as ShopRun } from '../whole-app/cases.ts'

export interface Saved {
  readonly runs: readonly Run[]
  readonly shopRuns: readonly ShopRun[]
  part(part: Part): Report | undefined
}

const short = (value: number | undefined): string => figureText(value, 2)

function resultOf(saved: Saved, part: Part, name: string): CaseResult | undefined {
  return saved.part(part)?.cases.find((one) => one.case === name)
}

function ownRuns({ runs }: Saved, name: string, subject = 'nodosum'): Run[] {
  return runsOf(latestRuns(runs), name, subject)
}

/** Names every processor behind the quoted cases and parts. */
function hardwareText(saved: Saved, cases: readonly string[], parts: readonly Part[]): string {
  const names = [...cases.map((name) => ownRuns(saved, name)[0]), ...parts.map(saved.part)]
    .flatMap((run) => run?.machine ?? [])
    .map(({ cores, cpu }) => `${cores} cores of ${processorName(cpu)}`)
  const distinct = [...new Set(names)]
  const machines = distinct.join(' or ') + (distinct.length > 1 ? ', depending on the figure' : '')
  return `All processes, including the broker or database, share ${machines}. CPU times cover them all.`
}

/** A row with the better figure in bold. A missing figure lets neither side win. */
function comparedRow(
  title: string,
  values: readonly (number | undefined)[],
  alternative: string,
  best: (...values: number[]) => number,
): string[] {
  const texts = values.map(short)
  const shown = texts.map((text) => Number.parseFloat(text.replaceAll(',', '')))
  const [ours = '', theirs = ''] = texts.map((text, at) =>
    shown[at] === best(...shown) ? `**${text}**` : text,
  )
  return [title, ours, theirs === '' ? '' : `${alternative} ${theirs}`]
}

function peakRows(saved: Saved): string[][] {
  const rates = (part: Part, ...names: string[]) =>
    names.map((name) => resultOf(saved, part, name)?.median)
  const requests = rates('link', 'auto-mtu1500-contract-64', 'nats-tls-mtu1500-request-64')
  const jobs = rates('jobs', 'postgres-jobs', 'bullmq-jobs')
  return [
    comparedRow('peak typed requests/s, 2 processes', requests, 'NATS, untyped:', Math.max),
    comparedRow('peak jobs/s, Nodosum on PostgreSQL', jobs, 'BullMQ/Redis', Math.max),
  ]
}

function singleJobsRow(saved: Saved, title: string, key: string, divisor: number): string[] {
  const values = ['postgres-sparse-jobs', 'bullmq-sparse-jobs'].map(
    (name) => Number(resultOf(saved, 'single-jobs', name)?.meta[key]) / divisor,
  )
  return comparedRow(`jobs, 20/s: ${title}`, values, 'BullMQ/Redis', Math.min)
}

function eventsRow(saved: Saved): string[] {
  const values = ['postgres-events', 'bullmq-events'].map(
    (name) => Number(resultOf(saved, 'events', name)?.meta.cpuUsPerMessage) / 1_000,
  )
  return comparedRow('events, 3 subscribers: CPU ms each', values, 'BullMQ/Redis', Math.min)
}

function cpuRows(saved: Saved): string[][] {
  const medians = (part: Part, name: string) =>
    [name, `nats-${name}`].map((one) => resultOf(saved, part, one)?.median)
  const children = ['postgres-children', 'bullmq-children'].map(
    (name) => resultOf(saved, 'children', name)?.meta.child,
  )
  return [
    comparedRow(
      'typed 1 KB request at peak: CPU µs',
      medians('payloads', 'zod-1kb'),
      'NATS',
      Math.min,
    ),
    comparedRow('the same, one busy node among 30', medians('busy', 'busy-30'), 'NATS', Math.min),
    comparedRow('20,000 children: CPU µs each', children, 'BullMQ/Redis', Math.min),
  ]
}

/** Each size that was last measured beside the brokers. */
function shopRows({ shopRuns }: Saved): string[][] {
  const subjects = ['nodosum', 'brokers']
  const latest = latestRunsOf(shopRuns, subjects)
  return ['shop-5', 'shop-50'].flatMap((name) => {
    const [ours = [], theirs = []] = subjects.map((subject) => runsOf(latest, name, subject))
    if (ours[0] === undefined || theirs.length === 0) return []
    const title = `a whole app, ${ours[0].traffic.processes} processes: CPU ms per order`
    const values = [ours, theirs].map((runs) => medianOf(runs, 'warmCpuMs'))
    const failed = ours.reduce((sum, { figures }) => sum + (figures.failedOrders ?? 0), 0)
    return [[...comparedRow(title, values, 'Redis and NATS', Math.min), String(failed)]]
  })
}

function roomsRow(saved: Saved): string[] {
  const values = ['nodosum', 'sharded'].map(
    (subject) => medianOf(ownRuns(saved, 'keyed-30', subject), 'roomCpuUs') / 1_000,
  )
  return comparedRow('the same to Socket.IO rooms', values, 'sharded Redis adapter', Math.min)
}

function besideNats(saved: Saved, name: string, figure: Figure, divisor = 1): number[] {
  return ['nodosum', 'nats'].map((one) => medianOf(ownRuns(saved, name, one), figure) / divisor)
}

function cpuRow(saved: Saved, name: string): string[] {
  const { title, processes, perSecond, phases } = ownRuns(saved, name)[0]?.traffic ?? {}
  const workload = `${title?.replace(' with the default timeout', '')}, ${processes} processes, ${perSecond}/s`
  const values = besideNats(saved, name, phases === undefined ? 'cpuUs' : 'topicCpuUs', 1_000)
  return comparedRow(`${workload}: CPU ms per call`, values, 'NATS', Math.min)
}

/** The table of the project's README: a few typical cases, and every other one that has failed on their processor. */
export function speedSection(saved: Saved): string {
  const typical = ['request-10', 'publish-10', 'keyed-30', 'cold-100']
  const cpus = typical.map((name) => ownRuns(saved, name)[0]?.machine.cpu)
  const failed = [...everydayCases.keys()].filter((name) =>
    ownRuns(saved, name).some((run) => run.failure !== undefined && cpus.includes(run.machine.cpu)),
  )
  const cold = besideNats(saved, 'cold-100', 'coldP99Ms')
  const everyday = [...new Set([...typical, ...failed])].flatMap((name) => [
    [...cpuRow(saved, name), failedCallsText(ownRuns(saved, name))],
    ...(name === 'cold-100'
      ? [comparedRow('the same: p99 in ms after a cold start', cold, 'NATS', Math.min)]
      : []),
  ])
  const rows = [
    ...peakRows(saved),
    singleJobsRow(saved, 'CPU ms per job', 'cpuUsPerMessage', 1_000),
    eventsRow(saved),
    ...cpuRows(saved),
    ...shopRows(saved),
    ...everyday,
  ]
  return [
    hardwareText(saved, typical, [
      'link',
      'jobs',
      'single-jobs',
      'events',
      'payloads',
      'busy',
      'children',
    ]),
    markdownTable(
      ['workload', 'Nodosum', 'alternative', 'failed calls'],
      rows
        .map(([title = '', ours = '', theirs = '', calls = '']) => [title, ours, theirs, calls])
        .filter(([, ours, , calls]) => ours !== '' || calls !== ''),
    ),
  ].join('\n\n')
}

const sizes = {
  'request-10': '10 processes',
  'cold-100': '100 processes',
  'hubs-100': '100 with hubs',
}

function sizeTable(saved: Saved): string {
  const row = (title: string, cell: (name: string) => string): string[] => [
    title,
    ...Object.keys(sizes).map(cell),
  ]
  const withNats = ([ours, theirs]: readonly number[]): string =>
    short(theirs) === '' ? short(ours) : `${short(ours)} (NATS: ${short(theirs)})`
  const trafficOf = (name: string) => ownRuns(saved, name)[0]?.traffic
  const corePercent = (name: string): number[] => {
    const { processes = 0, perSecond = 0 } = trafficOf(name) ?? {}
    return besideNats(saved, name, 'cpuUs', (10_000 * processes) / perSecond)
  }
  return markdownTable(
    ['requests of 1 KB to a handler that waits 30 ms', ...Object.values(sizes)],
    [
      row('calls a second in the whole cluster, not a maximum', (name) =>
        figureText(trafficOf(name)?.perSecond),
      ),
      row('CPU per call, including idle work, ms', (name) =>
        withNats(besideNats(saved, name, 'cpuUs', 1_000)),
      ),
      row('CPU per process, % of a core', (name) => withNats(corePercent(name))),
      row('warm p99, including the handler, ms', (name) =>
        withNats(besideNats(saved, name, 'p99Ms')),
      ),
      row('p99 just after all have started, ms', (name) =>
        withNats(besideNats(saved, name, 'coldP99Ms')),
      ),
      row('failed calls in all rounds', (name) => failedCallsText(ownRuns(saved, name))),
      row('connections', (name) => connectionsText(saved, name)),
    ],
  )
}

export function connectionsText(saved: Saved, name: string): string {
  return figureText(medianOf(ownRuns(saved, name), 'connections'), 4)
}

function idleText(saved: Saved): string {
  const percent = (name: string) => short(Number(resultOf(saved, 'idle', name)?.median) / 10)
  const memory = (name: string) => figureText(resultOf(saved, 'clusters', name)?.meta.restingMiB)
  return `An idle process uses ${percent('idle')} % of a core with 10 peers, and ${percent('idle-50')} % with 50. \
It takes ${memory('cluster-10')} MiB among 10 processes and ${memory('cluster-100')} MiB among 100, including Node.js.`
}

export function firstScreen(saved: Saved): string {
  const parts = ['link', 'jobs', 'single-jobs', 'events', 'idle', 'clusters'] as const
  return [
    sizeTable(saved),
    markdownTable(
      ['other work; the better figure is bold', 'Nodosum', 'alternative'],
      [
        ...peakRows(saved),
        singleJobsRow(saved, 'median ms until a job starts', 'p50Ms', 1),
        singleJobsRow(saved, 'CPU ms per job', 'cpuUsPerMessage', 1_000),
        eventsRow(saved),
        cpuRow(saved, 'publish-10'),
        cpuRow(saved, 'keyed-30'),
        roomsRow(saved),
      ].filter(([, ours]) => ours !== ''),
    ),
    `${idleText(saved)}\n${hardwareText(saved, [...Object.keys(sizes), 'publish-10', 'keyed-30'], parts)}`,
  ].join('\n\n')
}
