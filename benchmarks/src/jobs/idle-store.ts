/** What idle nodes ask of PostgreSQL. All compared clusters run at the same time, each on a server of its own. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Case } from '../case.ts'
import { Child, compileCache } from '../child.ts'
import type { MeasureOptions } from '../measure.ts'
import { type CaseResult, summarize } from '../statistics.ts'
import type { Command, Reply } from './idle-store-process.ts'
import { queryRow, startPostgres } from './servers.ts'

const nodeCount = 4

/** It takes no transaction id, and leaves itself out. */
const totalsSql = `SELECT sum(calls) AS statements, txid_snapshot_xmax(txid_current_snapshot()) AS writes
  FROM pg_stat_statements WHERE query NOT LIKE '%pg_stat_statements%'`

type Totals = Readonly<Record<'atMs' | 'statements' | 'writes', number>>

/** A failed case is reported and has no result. */
export async function measureIdleStore(
  cases: readonly Case[],
  options: MeasureOptions,
): Promise<CaseResult[]> {
  const results = cases.map((one) =>
    measureOne(one, options).catch((error: unknown) => {
      options.failed(one.name, error)
      return []
    }),
  )
  return (await Promise.all(results)).flat()
}

async function measureOne(
  one: Case,
  { schedule, isBuilt, isBrief, progress }: MeasureOptions,
): Promise<CaseResult> {
  if (one.work.kind !== 'idle-store') throw new Error(`"${one.work.kind}" has no idle store`)
  const { ms, release } = one.work
  await using started = new AsyncDisposableStack()
  const server = await startPostgres(['shared_preload_libraries=pg_stat_statements'])
  started.defer(() => server.stop())
  const { port } = server
  await queryRow(port, 'CREATE EXTENSION pg_stat_statements')
  const nodes = Array.from({ length: isBrief ? 1 : nodeCount }, (_, at) => {
    const options = { isBuilt, env: compileCache }
    const node = new Child<Command, Reply>(`node-${at}`, 'jobs/idle-store-process.ts', [], options)
    started.defer(() => node.close({ command: 'close' }))
    return node
  })
  await Promise.all(
    nodes.map((node) => node.request({ command: 'start', port, release }, 'members')),
  )
  progress(`${one.name}: idle for ${((1 + schedule.rounds) * ms) / 1_000} s`)
  const readings: Totals[] = []
  // The cluster comes to rest before the first reading.
  while (readings.length <= schedule.rounds) {
    await sleep(ms)
    const { statements, writes } = (await queryRow(port, totalsSql)) ?? {}
    readings.push({
      atMs: performance.now(),
      statements: Number(statements),
      writes: Number(writes),
    })
  }
  // A cluster that has lost a node would look cheap.
  for (const node of nodes) {
    const { alive } = await node.request({ command: 'members' }, 'members')
    if (alive !== nodes.length) throw new Error(`a node sees ${alive} of ${nodes.length} members`)
  }
  const perSecond = (key: 'statements' | 'writes'): number[] =>
    readings.slice(1).map((after, at) => {
      const before = readings[at] as Totals
      return (1_000 * (after[key] - before[key])) / (after.atMs - before.atMs)
    })
  return summarize(one, perSecond('statements'), { writesPerS: perSecond('writes') })
}
