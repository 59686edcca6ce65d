/** The app of the ordinary day. It uses only the public API, never retries, and expects no error. */
import {
  anyNode,
  isNodosumError,
  type JobContext,
  type MessageContext,
  type Node,
  type NodeOptions,
  ownerOf,
} from 'nodosum'
import { keyedState } from 'nodosum/state'
import { z } from 'zod'
import {
  carts,
  chat,
  type orders,
  ordersOf,
  prices,
  reports,
  shipping,
  type Task,
  withAdded,
} from './contracts.ts'
import type { Profile } from './profile.ts'
import {
  type CallKind,
  callKinds,
  draftSteps,
  type Fact,
  missedAfterMs,
  type Origin,
  steps,
  streamItems,
  tickIntervalsMs,
} from './records.ts'

/** What differs between a simulated process and a real one. */
export interface Host {
  readonly name: string
  /** The number of deploys that have added methods. */
  readonly version: number
  readonly profile: Profile
  random(): number
  sleep(ms: number, signal?: AbortSignal): Promise<void>
  record(fact: Fact): void
  /** These two are the app's database. */
  load(key: string): Promise<number>
  save(key: string, count: number): Promise<void>
}

/** A part of the app that only real processes have. */
export interface Feature {
  readonly applications?: NodeOptions['applications']
  readonly calls?: Partial<Record<CallKind, (node: Node, task: Task) => Promise<unknown>>>
  serve?(node: Node): void
}

export interface Burst {
  readonly kind: CallKind
  readonly count: number
  readonly workMs: number
  /** A node id. Default: any node. */
  readonly to?: string | undefined
  readonly timeoutMs?: number
}

interface CallSettings extends Partial<Pick<Burst, 'workMs' | 'to' | 'timeoutMs'>> {
  /** The version that added the method. Default: the method has always existed. */
  readonly addedIn?: number
  readonly via?: MessageContext['node']
}

const keys = ['ada', 'bob', 'cy', 'dee', 'eve', 'flo', 'gus', 'hal']
const nestingKinds: readonly CallKind[] = ['request', 'message', 'confirmed message', 'job']
/** These run one at a time per key, so long work would be an overload. */
const serialKinds: readonly CallKind[] = ['keyed request', 'keyed message', 'lock']
const addedKinds: readonly CallKind[] = [
  'request',
  'idempotent request',
  'message',
  'confirmed message',
  'stream',
]
const rememberedMessagesMax = 5_000

export class App {
  readonly #host: Host
  readonly #features: readonly Feature[]
  readonly #orders: typeof orders
  readonly #joined = Promise.withResolvers<Node>()
  readonly #outsideCalls = new Map<Promise<void>, CallKind>()
  readonly #idsOfMessages = new Map<string, string>()
  #calls = 0
  #hasTraffic = false

  constructor(host: Host, features: readonly Feature[] = []) {
    this.#host = host
    this.#features = features
    this.#orders = ordersOf(host.version)
  }

  /** The modules, for `createNode`. Every replica runs all of them. */
  applications(): NonNullable<NodeOptions['applications']> {
    const host = this.#host
    const handle = (task: Task, context: MessageContext) => this.#handle(task, context)
    const reply = (task: Task, context: MessageContext) => handle(task, context).then(() => task.id)
    const options = { load: (key: string) => host.load(key), handover: z.number() }
    const upgraded = { ...options, onThrow: 'reload' as const }
    // The last release always reloads, and rejects the option that the upgrade notes add.
    const isUpgraded = process.env.CHAOS_RELEASE === undefined
    const state = keyedState(isUpgraded ? upgraded : (options as typeof upgraded))
    const count = (task: Task, context: MessageContext) =>
      state.use(context, task.key, async (entry) => {
        const next = entry.value + 1
        await handle(task, context)
        await host.save(task.key, next)
        entry.value = next
        host.record({ type: 'counted', key: task.key, count: next })
      })
    // Some messages do other work first, so their keys can move before they use them.
    const touch = async (task: Task, context: MessageContext) => {
      if (host.random() < 0.3) await host.sleep(host.random() * 6_000, context.signal)
      await count(task, context)
    }
    // These jobs only wait, for seconds, and come in backlogs of hundreds.
    const waitingJobs = { handlerConcurrencyMax: 256 }
    return [
      this.#orders.implement(
        withAdded(
          {
            place: reply,
            look: reply,
            note: handle,
            async *rows({ id, workMs }: Task, { signal }: Pick<MessageContext, 'signal'>) {
              host.record({ type: 'started', id })
              for (let row = 0; row < streamItems; row += 1) {
                if (workMs > 0) await host.sleep(workMs / streamItems, signal)
                yield row
              }
              host.record({ type: 'effect', id })
            },
          },
          host.version,
        ),
      ),
      prices.implement({ changed: handle }),
      carts.implement(
        { add: (task, context) => count(task, context).then(() => task.id), touch },
        { state },
      ),
      shipping.implement(
        {
          mail: handle,
          fulfil: async (task, context) => void (await this.#runSteps(task, context)),
        },
        waitingJobs,
      ),
      ...(host.profile.kinds.includes('job with a result')
        ? [
            reports.implement(
              { compile: (task, context) => this.#runSteps(task, context) },
              waitingJobs,
            ),
          ]
        : []),
      ...this.#features.flatMap(({ applications = [] }) => applications),
    ]
  }

  /** Gives a replica or a script its node. */
  joined(node: Node): void {
    this.#joined.resolve(node)
    node.on('undelivered', ({ messageId, code }) => {
      const id = this.#idsOfMessages.get(messageId)
      if (id !== undefined) this.#host.record({ type: 'undelivered', id, code })
    })
  }

  /** Finishes the start of a replica, which then gets outside traffic. */
  async serve(): Promise<void> {
    const host = this.#host
    const node = await this.#joined.promise
    await node.subscribe(chat.said, {}, (task, context) => this.#handle(task, context), {
      onGap: (gap) => host.record({ type: 'gap', text: JSON.stringify(gap) }),
    })
    for (const policy of host.profile.policies) {
      const options = { everyMs: tickIntervalsMs[policy], missed: policy, missedAfterMs }
      node.schedule(policy, options, async ({ plannedAt, signal }) => {
        await host.sleep(host.random() * (host.profile.workMsMax / 10), signal)
        host.record({ type: 'tick', policy, plannedMs: plannedAt.getTime() })
      })
    }
    for (const feature of this.#features) feature.serve?.(node)
    host.record({ type: 'serving' })
    this.#hasTraffic = true
    void this.#takeTraffic()
  }

  /** Ends the outside traffic as a closing HTTP server does: the calls in flight finish. */
  async endTraffic(): Promise<void> {
    this.#hasTraffic = false
    await Promise.all(this.#outsideCalls.keys())
    const { hubs } = (await this.#joined.promise).metrics()
    if (hubs !== undefined && hubs.routes.length > 0) this.#host.record({ type: 'behind a hub' })
  }

  /** Resolves when the backlog exists: messages and jobs are accepted, and replies and results are awaited. */
  async burst({ kind, count, ...settings }: Burst, origin: Origin = 'backlog'): Promise<void> {
    for (let made = 0; made < count; made += 1) {
      const call = this.#call(kind, origin, settings)
      if (kind.endsWith('request') || kind === 'job with a result') this.#track(kind, call)
      else await call
    }
  }

  /** The whole work of a script, which closes its node as soon as its last call has resolved. */
  async runScript(last: Burst): Promise<void> {
    await Promise.all(callKinds.map((kind) => this.#call(kind, 'script')))
    await this.burst(last, 'script backlog')
    await this.endTraffic()
    await (await this.#joined.promise).close()
  }

  async #takeTraffic(): Promise<void> {
    for (const kind of addedKinds) this.#callNewMethod(kind)
    const { kinds, callEveryMs, callsAtOnceMax = Number.POSITIVE_INFINITY } = this.#host.profile
    while (this.#hasTraffic) {
      if (this.#host.random() < 0.3) this.#callNewMethod(this.#pick(addedKinds))
      const kind = this.#pick(kinds)
      const inFlight = [...this.#outsideCalls.values()].filter((one) => one === kind).length
      if (inFlight < callsAtOnceMax) this.#track(kind, this.#call(kind, 'outside'))
      await this.#host.sleep(2 * this.#host.random() * callEveryMs)
    }
  }

  #callNewMethod(kind: CallKind): void {
    const addedIn = this.#host.version
    if (addedIn > 0) this.#track(kind, this.#call(kind, 'new method', { addedIn }))
  }

  #track(kind: CallKind, call: Promise<void>): void {
    this.#outsideCalls.set(call, kind)
    void call.then(() => this.#outsideCalls.delete(call))
  }

  async #runSteps(task: Task, context: JobContext<never>): Promise<string[]> {
    const results: string[] = []
    for (const step of task.isDraft ? draftSteps : steps) {
      const run = () => this.#handle(task, context, step).then(() => `${task.id} ${step}`)
      results.push(await context.step(step, run))
      this.#host.record({ type: 'stored', id: task.id, step })
    }
    return results
  }

  async #handle(
    { id, workMs, nested }: Task,
    {
      signal,
      node,
      redelivered,
    }: Pick<MessageContext, 'signal' | 'node'> & { redelivered?: boolean },
    step?: string,
  ): Promise<void> {
    const host = this.#host
    host.record({ type: 'started', id, step, redelivered })
    try {
      signal.throwIfAborted()
      if (workMs > 0) await host.sleep(workMs, signal)
    } catch (error) {
      host.record({ type: 'aborted', id, code: codeOf(signal.reason) })
      throw error
    }
    if (nested !== undefined) await this.#call(nested, 'nested', { via: node })
    host.record({ type: 'effect', id, step })
  }

  /** Makes one call and records its outcome. It never rejects. */
  async #call(kind: CallKind, origin: Origin, settings: CallSettings = {}): Promise<void> {
    const host = this.#host
    const id = `${host.name}/${++this.#calls}`
    const { hasNestedCalls, workMsMax } = host.profile
    const mayNest =
      hasNestedCalls && (origin === 'outside' || origin === 'script') && nestingKinds.includes(kind)
    const longestMs = this.#pick(serialKinds.includes(kind) ? [0, 20, 300] : [0, 20, 300, 4_000])
    const task: Task = {
      id,
      key: this.#pick(keys),
      workMs: settings.workMs ?? Math.round(host.random() * Math.min(longestMs, workMsMax)),
      ...(mayNest && host.random() < 0.5 && { nested: this.#pick(callKinds) }),
    }
    const to = serialKinds.includes(kind) ? task.key : (settings.to ?? 'default')
    host.record({ type: 'call', id, kind, origin, to })
    try {
      host.record({ type: 'resolved', id, reply: await this.#perform(kind, task, settings) })
    } catch (error) {
      const isPermanent = isNodosumError(error) ? error.class === 'permanent' : undefined
      host.record({ type: 'rejected', id, code: codeOf(error), text: String(error), isPermanent })
    }
  }

  async #perform(kind: CallKind, task: Task, settings: CallSettings): Promise<unknown> {
    const { via, to, addedIn = '' } = settings
    const method = <Name extends 'place' | 'look' | 'note' | 'rows'>(name: Name) =>
      this.#orders[`${name}${addedIn}` as Name]
    const node = via ?? (await this.#joined.promise)
    const { timeoutMs, workMsMax } = this.#host.profile
    const options = { to: to ?? anyNode(), timeoutMs: settings.timeoutMs ?? timeoutMs }
    const keyed = { to: ownerOf(task.key), timeoutMs }
    switch (kind) {
      case 'request':
        return await node.request(method('place'), task, options)
      case 'idempotent request':
        return await node.request(method('look'), task, options)
      case 'keyed request':
        return await node.request(carts.add, task, keyed)
      case 'message':
        return this.#remember(await node.send(method('note'), task, options), task)
      case 'keyed message':
        return this.#remember(await node.send(carts.touch, task, keyed), task)
      case 'confirmed message':
        return await node.send(method('note'), task, { ...options, confirm: 'handled' })
      case 'broadcast': {
        const outcomes = await node.broadcast(prices.changed, task, {
          includeSelf: true,
          timeoutMs,
        })
        return [...outcomes].map(([id, { status }]) => `${id} ${status}`)
      }
      case 'stream': {
        const rows: number[] = []
        for await (const row of node.stream(method('rows'), task, options)) rows.push(row)
        return rows
      }
      case 'publish':
        return await node.publish(chat.said, { room: task.key }, task)
      case 'job': {
        const delay = this.#pick([{}, {}, { delayMs: workMsMax }])
        return (await node.enqueue(shipping.mail, task, delay)).id
      }
      case 'job with steps':
        return (await node.enqueue(shipping.fulfil, task)).id
      case 'job with a replacement': {
        const { id } = task
        const delayMs = this.#pick([0, 0, 5_000])
        await node.enqueue(shipping.fulfil, { ...task, isDraft: true }, { id, delayMs })
        await this.#host.sleep(this.#host.random() * 300)
        return (await node.enqueue(shipping.fulfil, task, { id, replace: true })).status
      }
      case 'job with a result': {
        const { id } = await node.enqueue(reports.compile, task)
        this.#host.record({ type: 'enqueued', id: task.id })
        return await (await this.#joined.promise).jobs.result(reports.compile, id)
      }
      case 'lock':
        return await this.#underLock(task)
      default: {
        const call = this.#features.find(({ calls = {} }) => kind in calls)?.calls?.[kind]
        if (call === undefined) throw new Error(`no feature of this app makes the call "${kind}"`)
        return await call(await this.#joined.promise, task)
      }
    }
  }

  async #underLock(task: Task): Promise<void> {
    const node = await this.#joined.promise
    await using lease = await node.lock(task.key)
    const { name, token, signal } = lease
    this.#host.record({ type: 'locked', name, token })
    try {
      await this.#handle(task, { signal, node })
    } finally {
      this.#host.record({ type: 'unlocked', name, token })
    }
  }

  #remember(messageId: string, { id }: Task): string {
    const ids = this.#idsOfMessages.set(messageId, id)
    if (ids.size > rememberedMessagesMax) ids.delete(ids.keys().next().value as string)
    return messageId
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.#host.random() * items.length)] as Item
  }
}

function codeOf(error: unknown): string {
  const { code, name } = (error ?? {}) as { code?: unknown; name?: string }
  return typeof code === 'string' ? code : String(name)
}
