/** The places where a user's code runs, each set up as its guide shows. */
import { createRequire } from 'node:module'
import { z } from 'zod'
import { createStore } from '../../packages/adapters/src/express-rate-limit.ts'
import { createPubSub } from '../../packages/adapters/src/graphql-subscriptions.ts'
import { createAdapter } from '../../packages/adapters/src/socket-io.ts'
import { keyedState } from '../../packages/messaging/src/state/index.ts'
import {
  contract,
  event,
  type JobContext,
  job,
  type MessageContext,
  message,
  type Node,
  ownerOf,
  request,
  streaming,
  topic,
} from '../../packages/nodosum/src/index.ts'
import { errors, type Given, type Scene } from './scene.ts'

export interface Setup {
  readonly scene: Scene
  /** The user's code. */
  readonly run: (node: Node, who: string, given: Given) => Promise<null>
  /** The input schema of a node's release. */
  readonly inputOf: (node: Node) => z.ZodType<string, string>
  /** The timeout of Ada's call, for a place that declares it in advance. */
  readonly timeoutMs: number | undefined
}

export interface CallOptions {
  readonly headers?: Record<string, string>
  readonly signal?: AbortSignal
  readonly timeoutMs?: number
  readonly idempotencyKey?: string
}

export interface Place {
  readonly call: (who: string, options: CallOptions) => Promise<unknown>
  /** Cancels Ada's call, where that takes more than aborting its signal. */
  readonly cancel?: () => Promise<unknown>
  /** Set if the code gets no headers: it then has only middleware's `store`, or runs in its `caller`. */
  readonly context?: 'store' | 'caller'
  /** Whether only the worker `a` runs the code, because every listener would get each event. */
  readonly isOnlyOnA?: boolean
  /** Whether each call has an idempotency key. */
  readonly hasKeys?: boolean
}

type Open = (setup: Setup) => Place | Promise<Place>

/** With one slot, a slot that stays held stops the next call. */
const oneSlot = { handlerConcurrencyMax: 1 }
const output = z.null()
export const lockName = 'the-ledger'

function requests(idempotent: boolean, hasKeys = false): Open {
  return ({ scene, run, inputOf }) => {
    const shopOf = (node: Node) =>
      contract('shop', { work: request({ input: inputOf(node), output, errors, idempotent }) })
    scene.onWorkers((node) => {
      const shop = shopOf(node)
      const soldOut = () => shop.work.error('SOLD_OUT', null)
      const work = (who: string, context: MessageContext) =>
        run(node, who, { ...givenBy(context), soldOut })
      node.implement(shop.implement({ work }, oneSlot))
    })
    const { work } = shopOf(scene.web)
    // Each of Eve's calls is a new operation.
    const keyOf = (who: string) => (who === 'eve' ? `eve-${scene.runs.length}` : who)
    return {
      call: (who, options) =>
        scene.web.request(
          work,
          who,
          hasKeys ? { ...options, idempotencyKey: options.idempotencyKey ?? keyOf(who) } : options,
        ),
      hasKeys,
    }
  }
}

function messages(confirm: 'accepted' | 'handled'): Open {
  return ({ scene, run, inputOf }) => {
    const shopOf = (node: Node) => contract('shop', { work: message({ payload: inputOf(node) }) })
    scene.onWorkers((node) => {
      const work = (who: string, context: MessageContext) => run(node, who, context).then(() => {})
      node.implement(shopOf(node).implement({ work }, oneSlot))
    })
    const { work } = shopOf(scene.web)
    return { call: (who, options) => scene.web.send(work, who, { ...options, confirm }) }
  }
}

const stream: Open = ({ scene, run, inputOf }) => {
  const shopOf = (node: Node) =>
    contract('shop', { work: streaming({ input: inputOf(node), item: output, errors }) })
  scene.onWorkers((node) => {
    const shop = shopOf(node)
    const soldOut = () => shop.work.error('SOLD_OUT', null)
    async function* work(who: string, context: MessageContext) {
      yield null
      yield await run(node, who, { ...givenBy(context), soldOut })
    }
    node.implement(shop.implement({ work }, oneSlot))
  })
  const { work } = shopOf(scene.web)
  return {
    async call(who, options) {
      let items = 0
      for await (const _ of scene.web.stream(work, who, options)) items += 1
      scene.hasLostData ||= items !== 2
    },
  }
}

const subscriber: Open = async ({ scene, run, inputOf }) => {
  const topicOf = (node: Node) =>
    contract('shop', { work: topic({ key: ['room'], payload: inputOf(node) }) }).work
  const node = scene.cluster.node('a')
  await node.subscribe(topicOf(node), {}, (who, context) => run(node, who, context), {
    onGap: scene.reporter('onGap'),
  })
  const work = topicOf(scene.web)
  return {
    call: (who, { headers }) => scene.web.publish(work, { room: '7' }, who, { headers }),
    isOnlyOnA: true,
  }
}

/** All callers share one key, whose entry must be loaded only once. */
const stateUse: Open = ({ scene, run, inputOf }) => {
  const shopOf = (node: Node) =>
    contract('shop', { work: request({ input: inputOf(node), output, errors, idempotent: true }) })
  let loads = 0
  const load = () => {
    loads += 1
    scene.hasLostData = loads > 1
    return 'a full cart'
  }
  scene.onWorkers((node) => {
    const shop = shopOf(node)
    const state = keyedState({ load, handover: z.string() })
    const soldOut = () => shop.work.error('SOLD_OUT', null)
    const work = (who: string, context: MessageContext) =>
      state.use(context, 'cart', () => run(node, who, { ...givenBy(context), soldOut }))
    node.implement(shop.implement({ work }, { state }))
  })
  const { work } = shopOf(scene.web)
  return {
    call: (who, options) => scene.web.request(work, who, { ...options, to: ownerOf('cart') }),
  }
}

type Around = (code: () => Promise<null>, context: JobContext, node: Node) => Promise<null>

/** The caller enqueues a job with two attempts, and awaits its result. */
function jobs(aroundOf: (scene: Scene) => Around): Open {
  return ({ scene, run, inputOf }) => {
    const shopOf = (node: Node) =>
      contract('shop', { work: job({ payload: inputOf(node), result: output, attempts: 2 }) })
    const around = aroundOf(scene)
    scene.onWorkers((node) => {
      const work = (who: string, context: JobContext) =>
        around(() => run(node, who, context), context, node)
      node.implement(shopOf(node).implement({ work }, oneSlot))
    })
    const { web } = scene
    const { work } = shopOf(web)
    return {
      async call(who, { headers, signal, timeoutMs, idempotencyKey }) {
        const name = idempotencyKey === undefined ? { id: who } : { idempotencyKey }
        const { id } = await web.enqueue(work, who, {
          ...name,
          headers,
          handlerTimeoutMs: timeoutMs,
        })
        return await web.jobs.result(work, id, { signal })
      },
      cancel: () => web.jobs.stop(work, 'ada'),
    }
  }
}

/** The code is the second step. The first must never run again. */
function inStep(scene: Scene): Around {
  const charged = new Set<string>()
  return async (code, { step, messageId }) => {
    await step('charge', async () => {
      scene.hasLostData ||= charged.has(messageId)
      charged.add(messageId)
    })
    return await step('work', code)
  }
}

/** The code is the fallback of a failed step, which must never run again. */
function inFallback(scene: Scene): Around {
  const declined = new Set<string>()
  return async (code, { step, messageId }) => {
    const decline = (): never => {
      scene.hasLostData ||= declined.has(messageId)
      declined.add(messageId)
      throw new Error('declined')
    }
    return await step('card', decline).catch(() => step('work', code))
  }
}

const underLock: Around = async (code, { signal }, node) => {
  const lease = await node.lock(lockName, { signal })
  try {
    return await code()
  } finally {
    await lease.release()
  }
}

/** An event and its two subscribers. `billing` has two attempts. */
function ordersOf(payload: z.ZodType<string, string>, handlerTimeoutMs: number | undefined) {
  const placed = event('orders.placed', { payload })
  const terms = { on: placed, result: output, attempts: 2 }
  const billing = contract('billing', { work: job({ ...terms, handlerTimeoutMs }) })
  return { placed, billing, mail: contract('mail', { confirm: job(terms) }) }
}

/** The option `subscribers` of every node. */
export function subscribersOf(timeoutMs: number | undefined) {
  const { billing, mail } = ordersOf(z.string(), timeoutMs)
  return [billing, mail]
}

/** The code is one subscriber. The other runs on `web`, and must handle each event once whatever the code does. */
const eventSubscriber: Open = ({ scene, run, inputOf, timeoutMs }) => {
  scene.onWorkers((node) => {
    const work = (who: string, context: JobContext) => run(node, who, context)
    node.implement(ordersOf(inputOf(node), timeoutMs).billing.implement({ work }, oneSlot))
  })
  const { web } = scene
  const { placed, billing, mail } = ordersOf(inputOf(web), timeoutMs)
  const unconfirmed: string[] = []
  const confirm = (who: string) => {
    scene.hasLostData ||= !unconfirmed.includes(who)
    unconfirmed.splice(unconfirmed.indexOf(who), 1)
    return null
  }
  web.implement(mail.implement({ confirm }))
  let adasJob = ''
  return {
    async call(who, { headers, signal }) {
      unconfirmed.push(who)
      const jobs = await web.emit(placed, who, { headers })
      const [work = '', confirmation = ''] = jobs.map(({ id }) => id)
      if (who === 'ada') adasJob = work
      await web.jobs.result(mail.confirm, confirmation)
      return await web.jobs.result(billing.work, work, { signal })
    },
    cancel: () => web.jobs.stop(billing.work, adasJob),
  }
}

/** A tick has no input, so each caller triggers a schedule of their own. */
const tick: Open = ({ scene, run, timeoutMs }) => {
  let adasTick = ''
  scene.onWorkers((node) => {
    for (const who of ['eve', 'ada', 'bob']) {
      const handlerTimeoutMs = who === 'ada' ? timeoutMs : undefined
      node.schedule(who, { cron: '0 0 29 2 *', attempts: 2, handlerTimeoutMs }, (context) => {
        if (who === 'ada') adasTick = context.messageId
        return run(node, who, { node, signal: context.signal })
      })
    }
  })
  return {
    call: (who) => scene.web.schedules.trigger(who),
    cancel: () => scene.web.jobs.stop(adasTick),
    context: 'store',
  }
}

interface SocketIoServer {
  on(event: string, listener: (who: string) => void): void
  serverSideEmit(event: string, who: string): void
}

/** Only the adapters' package depends on Socket.IO. */
const { Server } = createRequire(new URL('../../packages/adapters/', import.meta.url))(
  'socket.io',
) as { Server: new (options: { adapter: unknown }) => SocketIoServer }

const listenersOf = (scene: Scene) => ({
  onGap: scene.reporter('onGap'),
  onError: scene.reporter("adapter's onError"),
})

const socketIo: Open = async ({ scene, run }) => {
  const serve = async (node: Node) => {
    const adapter = createAdapter(node, listenersOf(scene))
    const io = new Server({ adapter })
    io.on('work', (who) => void run(node, who, { node }))
    await adapter.ready
    return io
  }
  const [io] = await Promise.all([serve(scene.web), serve(scene.cluster.node('a'))])
  return { call: async (who) => io.serverSideEmit('work', who), context: 'store', isOnlyOnA: true }
}

const graphql: Open = async ({ scene, run }) => {
  const open = (node: Node) => createPubSub<{ work: string }>(node, listenersOf(scene))
  const node = scene.cluster.node('a')
  await (await open(node)).subscribe('work', (who) => run(node, who, { node }))
  const pubsub = await open(scene.web)
  return { call: (who) => pubsub.publish('work', who), context: 'store', isOnlyOnA: true }
}

/** The code is a route on `web` behind a limit. All callers share a counter that `a` owns. */
const rateLimit: Open = async ({ scene, run }) => {
  const open = (node: Node) => {
    const store = createStore(node, { name: 'api' })
    store.init({ windowMs: 3_600_000 })
    return store
  }
  const store = open(scene.web)
  scene.onWorkers(open)
  await scene.cluster.converge()
  const isOnA = async (key: string) => {
    const before = scene.cluster.deliveries.length
    await store.get(key)
    return scene.cluster.deliveries.slice(before).some(({ to }) => to === 'a')
  }
  let key = 'k'
  while (!(await isOnA(key))) key += 'k'
  let hits = 0
  return {
    async call(who) {
      hits += 1
      const expected = hits
      const { totalHits } = await store.increment(key).catch((error: unknown) => {
        hits -= 1
        throw error
      })
      scene.hasLostData ||= totalHits !== expected
      await run(scene.web, who, { node: scene.web })
    },
    context: 'caller',
  }
}

/** A context's members are getters, which a spread would miss. */
function givenBy({ node, signal, headers }: MessageContext): Given {
  return { node, signal, headers }
}

export const places = {
  request: requests(false),
  'idempotent request': requests(true),
  'request with a key': requests(true, true),
  message: messages('accepted'),
  'confirmed message': messages('handled'),
  stream,
  subscriber,
  'state.use': stateUse,
  job: jobs(() => (code) => code()),
  step: jobs(inStep),
  'fallback step': jobs(inFallback),
  "event's subscriber": eventSubscriber,
  tick,
  "lock's holder": jobs(() => underLock),
  'Socket.IO': socketIo,
  GraphQL: graphql,
  'rate limit': rateLimit,
} satisfies Record<string, Open>

export type PlaceName = keyof typeof places
