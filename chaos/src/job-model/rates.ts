/** Jobs with a rate for each tenant, which run beside a history's other calls, and their rules. */
import { contract, type Implementation, job, type Node } from 'nodosum'
import { z } from 'zod'
import type { Host } from './app.ts'
import type { Event, RateFact } from './history.ts'

const rate = { max: 2, perMs: 400 }
const pauseMs = 700
const Hook = z.object({ tenant: z.string(), hook: z.number(), isRefused: z.boolean() })
const hooks = contract('hooks', {
  deliver: job({
    payload: Hook,
    groupBy: 'tenant',
    groupRate: rate,
    groupConcurrencyMax: 1,
    redeliveryMinMs: 20,
    redeliveryMaxMs: 100,
  }),
})

export interface RatedCall {
  readonly tenant: string
  /** For each job, whether its first run in a process postpones the whole group. */
  readonly refusals: readonly boolean[]
}

export async function callRated(
  node: Node,
  { tenant, refusals }: RatedCall,
  { draw, record }: Pick<Host, 'draw' | 'record'>,
): Promise<void> {
  for (const isRefused of refusals) {
    const hook = draw()
    record({ type: 'hook enqueued', tenant, hook })
    await node.enqueue(hooks.deliver, { tenant, hook, isRefused })
  }
}

export function ratedOf({ record, slots }: Host): Implementation {
  const refused = new Set<number>()
  return hooks.implement(
    {
      deliver: ({ tenant, hook, isRefused }, { postpone }) => {
        const pauses = isRefused && !refused.has(hook)
        refused.add(hook)
        record({ type: pauses ? 'hook refused' : 'hook delivered', tenant, hook })
        if (pauses) postpone(pauseMs, { wholeGroup: true })
      },
    },
    { handlerConcurrencyMax: slots },
  )
}

export function rateRule(event: Event, past: readonly Event[]): string | null {
  const all = past.filter((one): one is Event & RateFact => 'tenant' in one)
  const isDelivered = (hook: number): boolean =>
    all.some((one) => one.type === 'hook delivered' && one.hook === hook)
  if (event.type === 'rest')
    return all.every(({ hook }) => isDelivered(hook)) ? null : 'a job with a rate gets its turn'
  if (!('tenant' in event) || event.type === 'hook enqueued') return null
  const own = all.filter(({ tenant }) => tenant === event.tenant)
  const runs = own.filter(({ type }) => type !== 'hook enqueued')
  // A handler can run long after its start was counted, but not before the run ahead of it, which it has waited for.
  const countedFromMs = (runs.length < rate.max ? undefined : (runs.at(-rate.max - 1) ?? own[0]))
    ?.atMs
  // The store has its own clock.
  if (event.atMs < (countedFromMs ?? -Infinity) + rate.perMs - 10)
    return 'a tenant keeps to its rate'
  if (past.some(({ type }) => type === 'kill')) return null
  const last = runs.at(-1)
  if (last?.type === 'hook refused' && event.atMs < last.atMs + pauseMs - 10)
    return 'no job of a tenant starts during its pause'
  return own.find(({ hook }) => !isDelivered(hook))?.hook === event.hook
    ? null
    : "a tenant's jobs run once and in order, and a refused one keeps its place"
}
