/** Events with an id and parents, which run beside a history's other calls, and their rules. */
import {
  contract,
  event,
  type Implementation,
  type JobContext,
  job,
  type Node,
  PermanentError,
} from 'nodosum'
import { z } from 'zod'
import type { Host } from './app.ts'
import type { Event, FamilyFact } from './history.ts'

const Relative = z.object({ family: z.string(), list: z.number(), dies: z.boolean().optional() })
const Parent = z.object({ family: z.string(), deaths: z.array(z.boolean()) })
const happened = event('happened', { payload: Relative })
const retries = { redeliveryMinMs: 20, redeliveryMaxMs: 100 }
const relatives = contract('relatives', {
  parent: job({ payload: Parent, ...retries }),
  child: job({ payload: Relative.extend({ index: z.number() }), result: z.number(), ...retries }),
})
export const subscribers = ['first', 'second'].map((name) =>
  contract(name, { handle: job({ on: happened, ...retries }) }),
)

export interface FamilyCall {
  readonly verb: 'emit' | 'start a parent' | 'cancel a parent'
  readonly id: string
  readonly deaths: readonly boolean[]
}

/** The callers use `web`, which never restarts. */
export async function callFamily(
  node: Node,
  { verb, id, deaths }: FamilyCall,
  { draw, record }: Pick<Host, 'draw' | 'record'>,
): Promise<void> {
  const list = draw()
  if (verb === 'emit') {
    const [first] = await node.emit(happened, { family: id, list }, { id })
    return record({ type: 'emitted', family: id, list, status: String(first?.status) })
  }
  const family = `parent ${list}`
  const parent = await node.enqueue(relatives.parent, { family, deaths: [...deaths] })
  record({ type: 'parent enqueued', family })
  if (verb === 'cancel a parent' && (await node.jobs.cancel(relatives.parent, parent.id)))
    record({ type: 'parent cancelled', family })
}

export function familiesOf(host: Host): Implementation[] {
  const work = async (
    { family, list, dies }: z.infer<typeof Relative>,
    index: number,
  ): Promise<number> => {
    await host.sleep(120)
    const result = dies ? null : host.draw()
    host.record({ type: 'relative ended', family, list, index, result })
    if (result === null) throw new PermanentError('planned')
    return result
  }
  const parent = async (
    { family, deaths }: z.infer<typeof Parent>,
    { children }: JobContext<never>,
  ) => {
    const list = host.draw()
    const payloads = () => deaths.map((dies, index) => ({ family, list, index, dies }))
    const all = await children('all', relatives.child, payloads, { allSettled: true })
    const results = all.map((one) => (one.status === 'fulfilled' ? one.value : null))
    host.record({ type: 'parent got', family, size: deaths.length, results })
  }
  return [
    relatives.implement(
      { parent, child: (one) => work(one, one.index) },
      { handlerConcurrencyMax: host.slots },
    ),
    ...subscribers.map((one, index) =>
      one.implement({ handle: async (relative) => void (await work(relative, index)) }),
    ),
  ]
}

export function familyRule(event: Event, past: readonly Event[]): string | null {
  const of = <Type extends FamilyFact['type']>(type: Type, family?: string) =>
    past.filter(
      (one): one is Event & FamilyFact & { type: Type } =>
        one.type === type && 'family' in one && one.family === (family ?? one.family),
    )
  const kills = past.filter(({ type }) => type === 'kill').length
  if (event.type === 'emitted')
    return event.status === 'added' &&
      of('emitted', event.family).some(({ status }) => status === 'added')
      ? 'one emit of an id stores its jobs'
      : null
  if (event.type === 'relative ended') {
    const ended = of('relative ended', event.family)
    if (ended.some(({ list }) => list !== event.list)) return 'a family is stored once'
    return ended.filter(({ index }) => index === event.index).length > kills
      ? 'only a kill repeats a job of a family'
      : null
  }
  if (event.type === 'parent got') {
    const ended = of('relative ended', event.family)
    const isRight = (result: number | null, at: number): boolean =>
      ended.some((one) => one.index === at && one.result === result)
    if (of('parent cancelled', event.family).length > 0) return 'a cancelled parent does not go on'
    return event.results.length === event.size && event.results.every(isRight)
      ? null
      : 'a parent gets the outcome of each child, in order'
  }
  if (event.type !== 'rest') return null
  const isOpen = ({ family }: { family: string }): boolean =>
    of('parent got', family).length + of('parent cancelled', family).length === 0
  if (of('parent enqueued').some(isOpen)) return 'no parent waits for ever'
  const reached = (family: string): number =>
    new Set(of('relative ended', family).map(({ index }) => index)).size
  return of('emitted').every(({ family }) => reached(family) === subscribers.length)
    ? null
    : 'an event reaches each subscriber'
}
