import { type Random, seededRandom } from '@nodosum/kernel'
import { nodesMax, nodesMin } from '../stack/run-stack.ts'
import { runToCompletion, type StackResult } from '../stack/run-to-completion.ts'
import { qualityOf } from '../stack/stack-limits.ts'
import { ChurnCluster, type ChurnFault } from './churn-cluster.ts'
import { LimitWorkload } from './limit-workload.ts'
import { RunLog } from './run-log.ts'
import { StateWorkload } from './state-workload.ts'
import { TopicWorkload } from './topic-workload.ts'
import type { Workload } from './workload.ts'

interface ChurnScenario {
  readonly name: string
  readonly summary: string
  readonly faults: readonly ChurnFault[]
  readonly workload: (log: RunLog, toss: () => boolean) => Workload
}

const orderly: readonly ChurnFault[] = [
  'break',
  'join',
  'join',
  'drain',
  'drain and restart',
  'rolling restart',
]
const outages: readonly ChurnFault[] = [
  'kill and restart',
  'pause',
  'partition',
  'one-way partition',
]
const all: readonly ChurnFault[] = [...orderly, 'kill', ...outages, ...outages]

/** The scenarios of topics, state per key and rate limits. */
export const churnScenarios: readonly ChurnScenario[] = [
  {
    name: 'topics-orderly',
    summary: 'topics through joins, drains, rolling restarts and broken connections: no gap',
    faults: orderly,
    workload: (log, toss) =>
      new TopicWorkload(log, { isOrderly: true, overflows: false, expiresEarly: toss() }),
  },
  {
    name: 'topics-swarm',
    summary: 'topics through kills, pauses, partitions and full queues: no loss without a gap',
    faults: all,
    workload: (log, toss) =>
      new TopicWorkload(log, { isOrderly: false, overflows: toss(), expiresEarly: toss() }),
  },
  {
    name: 'topics-isolated',
    summary: 'a publisher dies behind a partition while subscribers restart: no loss without a gap',
    faults: ['death behind a partition', 'death behind a partition', 'join', 'break'],
    workload: (log, toss) =>
      new TopicWorkload(log, { isOrderly: false, overflows: false, expiresEarly: toss() }),
  },
  {
    name: 'topics-paused',
    summary: 'topics through bursts and pauses that sessions survive: no loss',
    faults: ['short pause'],
    workload: (log) =>
      new TopicWorkload(log, {
        isOrderly: false,
        isLossless: true,
        overflows: false,
        expiresEarly: false,
      }),
  },
  {
    name: 'state-handover',
    summary: 'state per key, only in memory, through joins and drains: no lost update',
    faults: orderly,
    workload: (log) =>
      new StateWorkload(log, { writesThrough: false, handsOver: true, isLossless: true }),
  },
  {
    name: 'state-database',
    summary: 'write-through state per key through joins, drains and evictions: no lost update',
    faults: orderly,
    workload: (log, toss) =>
      new StateWorkload(log, {
        writesThrough: true,
        handsOver: toss(),
        isLossless: true,
        ...(toss() && { entriesMax: 3 }),
        ...(toss() && { lifetimeMs: 2_000 }),
      }),
  },
  {
    name: 'state-stalls',
    summary:
      'state per key, only in memory, through pauses that end before a failure: no lost update',
    faults: ['stall'],
    workload: (log) =>
      new StateWorkload(log, { writesThrough: false, handsOver: true, isLossless: true }),
  },
  {
    name: 'state-swarm',
    summary: 'state per key through kills, pauses and partitions: no stale copy',
    faults: all,
    workload: (log, toss) =>
      new StateWorkload(log, { writesThrough: toss(), handsOver: toss(), isLossless: false }),
  },
  {
    name: 'limits-orderly',
    summary: 'rate limits in a small table through joins and drains: exact counts',
    faults: orderly,
    workload: (log) => new LimitWorkload(log, { isOrderly: true }),
  },
  {
    name: 'limits-swarm',
    summary: 'rate limits through kills, pauses and partitions: limited clients stay limited',
    faults: all,
    workload: (log) => new LimitWorkload(log, { isOrderly: false }),
  },
]

/** Runs one scenario with one seed; the same seed and number of nodes give the same run. */
export async function runChurn(
  name: string,
  seed: number,
  { nodes = null }: { readonly nodes?: number | null } = {},
): Promise<StackResult> {
  const scenario = churnScenarios.find((one) => one.name === name)
  if (scenario === undefined) throw new Error(`unknown scenario ${name}`)
  const random = seededRandom(`${name} ${seed}`)
  const count = nodes ?? random.stream('nodes').integer(nodesMin, nodesMax)
  const settings: Random = random.stream('settings')
  const toss = (): boolean => settings.integer(0, 1) === 0
  let nowMs = (): number => 0
  const log = new RunLog(() => nowMs())
  const cluster = new ChurnCluster({
    seed: `${name} ${seed}`,
    nodes: count,
    faults: scenario.faults,
    quality: qualityOf(toss(), settings),
    random,
    log,
    workload: scenario.workload(log, toss),
  })
  nowMs = () => cluster.nowMs()
  const run = { name, seed, nodes: count }
  return await runToCompletion(run, cluster, { verdict: log, trace: log.trace }, () => cluster.go())
}
