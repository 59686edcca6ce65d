/** Fits the cost of sparse calls in `nodosum capacity` to the runs of everyday traffic. */
import { busyOf, type Load } from '../../../apps/cli/src/capacity/capacity.ts'
import type { SparseCosts } from '../../../apps/cli/src/capacity/constants.ts'
import measurements from '../../../apps/cli/src/capacity/measurements.json' with { type: 'json' }
import { figuresOf, runsOf } from '../saved-runs.ts'
import { median } from '../statistics.ts'
import { everydayCases, kilobytes } from './cases.ts'
import type { Run } from './runs.ts'

/** A case in the terms of the calculator, with the measured share of a core that each process used. */
interface Sample {
  readonly name: string
  readonly nodes: number
  readonly load: Load
  /** NaN if every run broke off. */
  readonly busy: number
}

/**
 * Runs with failed calls count too, or the fit would flatter large clusters. Cases with options or keys are left out,
 * because the calculator has no input for them.
 */
export function samplesOf(runs: readonly Run[]): Sample[] {
  return [...everydayCases].flatMap(([name, { options, phases }]) => {
    const ours = runsOf(runs, name, 'nodosum')
    if (ours[0] === undefined || options !== undefined || phases !== undefined) return []
    const { call, processes: nodes, perSecond } = ours[0].traffic
    const load: Load = {
      requestsPerS: call === 'request' ? perSecond : 0,
      messagesPerS: { request: 0, message: 1, publish: nodes - 1 }[call] * perSecond,
      bytes: kilobytes * 1_000,
      handlerMs: 0,
      // The cases use `auto`, whose links start on HTTP/2.
      transport: 'h2',
    }
    const cpuUs = figuresOf(ours, 'cpuUs')
    const busy = cpuUs.length === 0 ? Number.NaN : (median(cpuUs) * perSecond) / 1e6 / nodes
    return [{ name, nodes, load, busy }]
  })
}

/** The fit adds to the calculator's other constants, so it takes only runs on the processor that those were measured on. */
export function calibrationSamples(runs: readonly Run[]): Sample[] {
  const { cpu } = measurements.machine
  const samples = samplesOf(runs.filter(({ machine }) => machine.cpu === cpu))
  if (samples.length === 0) throw new Error(`nodosum capacity needs saved everyday runs on ${cpu}`)
  return samples
}

/** The relative error of the calculator. */
export function errorOf({ nodes, load, busy }: Sample, costs: SparseCosts): number {
  return Math.abs(busyOf(nodes, load, costs) / busy - 1)
}

/**
 * Searches a grid for the smallest worst error. A kind of call without a sample gets no extra cost.
 * A sample without a figure cannot shape the fit, and fails the test of its accuracy instead.
 */
export function fitSparseCosts(all: readonly Sample[]): SparseCosts {
  const samples = all.filter(({ busy }) => !Number.isNaN(busy))
  const best = (candidates: readonly SparseCosts[], among: readonly Sample[]): SparseCosts => {
    // The small penalty keeps the curve flat when the samples do not determine the exponent.
    const errors = candidates.map(
      (costs) => costs.exponent / 10 + Math.max(0, ...among.map((one) => errorOf(one, costs))),
    )
    return candidates[errors.indexOf(Math.min(...errors))] as SparseCosts
  }
  const times = [0, ...Array.from({ length: 200 }, (_, at) => Math.round(300 * 1.03 ** at))]
  const fitWith = (exponent: number): SparseCosts => {
    const candidates = times.map((us) => ({ requestUs: us, messageUs: us, exponent }))
    const { requestUs } = best(
      candidates,
      samples.filter(({ load }) => load.requestsPerS > 0),
    )
    const { messageUs } = best(
      candidates,
      samples.filter(({ load }) => load.messagesPerS > 0),
    )
    return { requestUs, messageUs, exponent }
  }
  return best(
    Array.from({ length: 40 }, (_, at) => fitWith(at / 50)),
    samples,
  )
}
