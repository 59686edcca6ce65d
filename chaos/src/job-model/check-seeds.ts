/** The property: the history of every plan obeys the rules. */
import { hash } from 'node:crypto'
import * as fc from 'fast-check'
import { PostgresServer } from '../../../tools/test-support/src/postgres-server.ts'
import { cases, casesIn } from './cases.ts'
import { postgresSchema, testStore } from './databases.ts'
import { formatEvent } from './history.ts'
import { type Plan, plans } from './plan.ts'
import { runPlan, type Verdict } from './run-plan.ts'

export interface Settings {
  readonly store: 'test' | 'postgres'
  readonly seeds: { readonly first: number; readonly last: number }
  readonly shrink: boolean
}

interface Outcome {
  /** One report for each broken rule. */
  readonly failures: readonly string[]
  /** The number of histories that have reached each case. */
  readonly reached: Readonly<Record<string, number>>
}

interface Failure {
  readonly rule: string
  readonly seeds: [number, ...number[]]
  plan: Plan
  verdict: Verdict
}

type Run = (plan: Plan, seed: number) => Promise<Verdict>

/** Histories on real time mostly wait. */
const sideBySide = 4
const shrinkMs = 20_000

/** The first draws of neighbouring seeds are alike, so the seed is hashed. */
const parametersOf = (seed: number) => ({
  seed: hash('sha256', String(seed), 'buffer').readInt32BE(),
  numRuns: 1,
  plugins: [fc.unbiased()],
})

export async function checkSeeds({ store, seeds, shrink }: Settings): Promise<Outcome> {
  const server = store === 'postgres' ? await PostgresServer.start(40 * sideBySide) : null
  const run: Run = async (plan, seed) =>
    await runPlan(plan, seed, server ? await postgresSchema(server.config) : testStore)
  const reached = Object.fromEntries(Object.keys(cases).map((name) => [name, 0]))
  const failures = new Map<string, Failure>()
  let next = seeds.first
  const checkRest = async (): Promise<void> => {
    for (let seed = next++; seed <= seeds.last; seed = next++) {
      const plan = (await fc.sample(plans, parametersOf(seed)))[0] as Plan
      const verdict = await run(plan, seed)
      for (const name of casesIn(verdict.history)) reached[name] = (reached[name] ?? 0) + 1
      for (const rule of new Set(verdict.violations.map((one) => one.rule))) {
        if (failures.has(rule)) failures.get(rule)?.seeds.push(seed)
        else failures.set(rule, { rule, seeds: [seed], plan, verdict })
      }
    }
  }
  try {
    await Promise.all(Array.from({ length: server ? sideBySide : 1 }, checkRest))
    if (shrink) for (const failure of failures.values()) await shrinkFailure(failure, run)
  } finally {
    await server?.stop()
  }
  return { failures: [...failures.values()].map(formatFailure), reached }
}

/** Replaces the example with ever smaller ones that break the same rule. */
async function shrinkFailure(failure: Failure, run: Run): Promise<void> {
  const [seed] = failure.seeds
  const untilMs = performance.now() + shrinkMs
  const holds = async (plan: Plan): Promise<boolean> => {
    // fast-check's own time limit would abandon a running cluster.
    if (performance.now() > untilMs) return true
    const verdict = await run(plan, seed)
    if (!verdict.violations.some(({ rule }) => rule === failure.rule)) return true
    Object.assign(failure, { plan, verdict })
    return false
  }
  // The default plugin would throw the failure that is already known.
  await fc.assert(fc.property(plans, holds), { ...parametersOf(seed), noDefaultPlugins: true })
}

function formatFailure({ rule, seeds, plan, verdict }: Failure): string {
  const at = verdict.violations.find((one) => one.rule === rule)?.at
  return [
    `"${rule}" is broken in ${seeds.length} of the histories; seeds: ${seeds.slice(0, 10).join(', ')}`,
    JSON.stringify(plan),
    ...verdict.history.map((event) => `${event.at === at ? '>' : ' '}${formatEvent(event)}`),
  ].join('\n')
}
