/** Plays one event in one place: Eve calls before it, Ada and Bob call together, and Eve calls again. */
import { inspect } from 'node:util'
import { z } from 'zod'
import type { Node } from '../../packages/nodosum/src/index.ts'
import { type Event, work } from './events.ts'
import { type CallOptions, lockName, type Place, type Setup, subscribersOf } from './places.ts'
import { type Code, type Run, Scene, stock, tenant } from './scene.ts'

export interface Played {
  readonly scene: Scene
  readonly place: Place
  /** `ok`, or the code of each caller's error. */
  readonly ada: string
  readonly bob: string | null
  readonly repeats: readonly string[] | undefined
  /** How Ada's runs had ended, and what had been reported, when the cluster had settled. */
  readonly ends: readonly Run['end'][]
  readonly reports: readonly string[]
  /** What was still held after all calls had ended. */
  readonly held: readonly string[]
}

/** Longer than the slowest code, and than the throttles of the log. */
const settleSeconds = 15
const suspicions = ['member.suspect', 'connection.stalled']
const briefly: Code = (_, scene) => scene.sleep(10)

export function codeOf(error: { readonly code?: string } | undefined): string {
  return error?.code?.replace('ERR_NODOSUM_', '') ?? inspect(error)
}

export async function play(
  open: (setup: Setup) => Place | Promise<Place>,
  event: Event,
): Promise<Played> {
  const scene = new Scene()
  await scene.start({ ...event.middleware?.(scene), subscribers: subscribersOf(event.timeoutMs) })
  const { cluster } = scene
  const place = await deploy(scene, open, event)
  const call = (who: string, options: CallOptions = {}, by = who) => {
    const headers = event.middleware ? undefined : { tenant: by }
    return tenant.run(by, () => place.call(who, { ...options, headers })).then(() => 'ok', codeOf)
  }
  const servesEve = async () => {
    const before = scene.runsOf('eve').length
    void call('eve')
    await cluster.advance(2_000)
    return scene.runsOf('eve')[before]?.end === 'done'
  }
  if (!(await servesEve())) throw new Error('the place does not work even without the event')

  scene.isEventOn = true
  const caller = new AbortController()
  const keyed = event.repeatedBy === undefined ? {} : { idempotencyKey: 'ada' }
  const ada = call('ada', { ...keyed, signal: caller.signal, timeoutMs: event.timeoutMs })
  const bob = event.isAlone ? null : call('bob', { timeoutMs: 60_000 })
  const workerOfAda = () => {
    const nodeId = scene.runsOf('ada')[0]?.nodeId ?? 'web'
    return nodeId === 'web' ? 'a' : nodeId
  }
  const closed = new Set<string>()
  if (event.meanwhile || event.repeatedBy) {
    await cluster.until("Ada's code", () => scene.runsOf('ada').length > 0)
    await cluster.advance(100)
    const worker = cluster.node(workerOfAda())
    void worker.closed.then(() => closed.add(worker.id))
    await cluster.run(Promise.resolve(event.meanwhile?.({ scene, place, caller, worker })))
  }
  const repeat = () => call('ada', keyed, event.repeatedBy)
  const early = event.repeatedBy === undefined ? null : repeat()
  await settle(scene)
  const repeats = early === null ? undefined : await cluster.run(Promise.all([early, repeat()]))
  if (repeats) await cluster.advance(2_000)
  const results = await cluster.run(Promise.all([ada, bob]))
  scene.isEventOn = false
  const ends = scene.runsOf('ada').map(({ end }) => end)
  const reports = scene.reports.filter((name) => !(event.isOutage && suspicions.includes(name)))

  const held: string[] = []
  if (place.hasKeys && (await cluster.run(call('ada'))) === 'REQUEST_TIMEOUT')
    held.push("Ada's idempotency key")
  // Eve must get the slot, key or lock that Ada had, so the other workers leave first.
  const drain = async (node: Node) => {
    const { complete } = await cluster.run(node.drain({ deadlineMs: 3_000 }))
    if (!complete) held.push(`work on ${node.id}`)
  }
  const workers = scene.workers.filter(({ id }) => !closed.has(id))
  const isWorkerGone = !workers.some(({ id }) => id === workerOfAda())
  const last = workers.find(({ id }) => isWorkerGone || id === workerOfAda()) as Node
  for (const other of workers) if (other !== last) await drain(other)
  const hasWorker = !(isWorkerGone && place.isOnlyOnA)
  if (hasWorker && !(await servesEve())) held.push("what Eve's next call needs")
  await drain(last)
  await drain(scene.web)
  return { scene, place, ada: results[0], bob: results[1], repeats, ends, reports, held }
}

async function deploy(
  scene: Scene,
  open: (setup: Setup) => Place | Promise<Place>,
  { code = work, nested = work, inputs, timeoutMs }: Event,
): Promise<Place> {
  scene.web.implement(
    stock.implement({
      check: (who, context) => scene.record(scene.nestedRuns, 'web', who, context, nested),
    }),
  )
  const opening = open({
    scene,
    run: (node, who, given) =>
      scene.record(scene.runs, node.id, who, given, who === 'ada' ? code : briefly),
    inputOf: inputs?.() ?? (() => z.string()),
    timeoutMs,
  })
  const place = await scene.cluster.run(Promise.resolve(opening))
  await scene.cluster.converge()
  return place
}

async function settle(scene: Scene): Promise<void> {
  let isLockNamed = false
  for (let second = 0; second < settleSeconds; second++) {
    await scene.cluster.advance(1_000)
    isLockNamed ||= scene.workers.some((node) => JSON.stringify(node.health()).includes(lockName))
  }
  if (isLockNamed) scene.reports.push('health names the lock')
}
