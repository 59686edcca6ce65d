import { availableParallelism } from 'node:os'
import type { NodeOptions } from 'nodosum'
import type { Throttle } from '../../cpu-quota.ts'
import type { LoadReport } from '../scenario.ts'
import type { Step } from './caller.ts'
import { type Cell, selectCells } from './cells.ts'
import { checkCell } from './check-cell.ts'
import { stepTable, summaryTables } from './goodput-tables.ts'
import { type CellResult, type CellRun, runCell } from './run-cell.ts'

export interface GoodputOptions {
  /** Names of cells; `*` matches any text. */
  readonly cells: readonly string[]
  /** The load of each step, as a multiple of the capacity. */
  readonly loads: readonly number[]
  /** Duration of a step above the capacity. The others take half of it. */
  readonly stepSeconds: number
  readonly transport: NodeOptions['transport']
  readonly throttle: Throttle
}

export const goodputDefaults: GoodputOptions = {
  cells: ['*'],
  loads: [0.5, 1, 2, 3, 5],
  stepSeconds: 7,
  transport: 'auto',
  throttle: 'cgroup',
}

const briefOptions = { cells: ['async-40ms'], loads: [4], stepSeconds: 4 }
/** Long enough to see a failure after the 5 s that recovery may take. */
const recovery: Step = { load: 0.5, forMs: 8_000 }
/** With an equal share of this load, the slow node gets four times its capacity. */
const slowNodeLoad = 0.6
/** The share of the machine that the cells of one batch may use together. */
const machineShare = 0.8

/** Measures goodput against load, for each selected cell. */
export async function goodput(
  isBrief: boolean,
  given: GoodputOptions = goodputDefaults,
  log: (text: string) => void = () => undefined,
): Promise<LoadReport> {
  const options = isBrief ? { ...given, ...briefOptions } : given
  const selected = selectCells(options.cells)
  const results: CellResult[] = []
  for (const batch of batchesOf(selected, machineShare * availableParallelism())) {
    const finished = await runBatch(batch, (cell) => planCell(cell, options, isBrief))
    for (const result of finished) log(stepTable(result))
    results.push(...finished)
  }
  results.sort((a, b) => selected.indexOf(a.cell) - selected.indexOf(b.cell))
  return {
    findings: results.flatMap((result) => checkCell(result, isBrief)),
    measured: { transport: options.transport, cells: results },
    text: summaryTables(results),
  }
}

function planCell(cell: Cell, options: GoodputOptions, isBrief: boolean): CellRun {
  const { loads, transport, throttle } = options
  const stepMs = options.stepSeconds * 1_000
  const curve = loads.map((load) => ({ load, forMs: load > 1 ? stepMs : stepMs / 2 }))
  const slowNode = { load: slowNodeLoad, forMs: 4 * stepMs }
  return {
    steps: cell.slowdown === undefined ? [...curve, recovery] : [slowNode],
    // The shorter the handler, the more the speed of the request path matters.
    warmUpRequests: isBrief ? 1 : Math.max(200, (cell.main.ms < 1 ? 10_000 : 2_000) / cell.main.ms),
    capacityForMs: isBrief ? 1_000 : 3_000,
    capacityRoundsMax: isBrief ? 1 : 4,
    transport,
    throttle,
  }
}

/** Packs cells into batches that fit the cores, largest first. */
function batchesOf(cells: readonly Cell[], cores: number): Cell[][] {
  const batches: Cell[][] = []
  for (const cell of cells.toSorted((a, b) => b.cores - a.cores)) {
    const fitting = batches.find(
      (batch) => batch.reduce((sum, other) => sum + other.cores, cell.cores) <= cores,
    )
    if (fitting === undefined) batches.push([cell])
    else fitting.push(cell)
  }
  return batches
}

/** Starts the cells one at a time, and then measures them side by side. */
async function runBatch(
  batch: readonly Cell[],
  plan: (cell: Cell) => CellRun,
): Promise<CellResult[]> {
  const allWarm = Promise.withResolvers<void>()
  const runs: Promise<CellResult>[] = []
  for (const cell of batch) {
    const warm = Promise.withResolvers<void>()
    const run = runCell(cell, plan(cell), () => {
      warm.resolve()
      return allWarm.promise
    })
    runs.push(run)
    await Promise.race([warm.promise, Promise.allSettled([run])])
  }
  allWarm.resolve()
  // If one fails, wait for the others too, so that no process is leaked.
  await Promise.allSettled(runs)
  return await Promise.all(runs)
}
