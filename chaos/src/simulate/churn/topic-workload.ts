import { contract, isNodosumError, type Node, topic } from 'nodosum'
import type { TestNodeOptions } from 'nodosum/testing'
import { z } from 'zod'
import type { RunLog } from '../cluster/run-log.ts'
import type { SimulatedCluster } from '../cluster/simulated-cluster.ts'
import type { SimulatedProcess } from '../cluster/simulated-process.ts'
import { type Publication, TopicChecker } from './topic-checker.ts'
import type { Workload } from './workload.ts'

const payload = z.object({ id: z.number(), padding: z.instanceof(Uint8Array).optional() })
const roomTopic = () => topic({ key: ['tenant', 'room'], payload })
const chat = contract('chat', { said: roomTopic(), typed: roomTopic() })
const cache = contract('cache', { changed: roomTopic() })
const topics = { said: chat.said, typed: chat.typed, changed: cache.changed }
type TopicName = keyof typeof topics
const topicNames = Object.keys(topics) as TopicName[]
/** `*` is ordinary text in a key. */
const keyParts = ['a', '*']
type Key = { tenant: string; room: string }
const padding = new Uint8Array(30_000)

interface TopicSettings {
  /** Whether the scenario's faults allow no gap. */
  readonly isOrderly: boolean
  /** Whether every message must arrive, even after a gap. */
  readonly isLossless?: boolean
  /** Small buffers and large messages, so that an outage overflows the publisher's queue. */
  readonly overflows: boolean
  /** Lanes and sessions expire within seconds. */
  readonly expiresEarly: boolean
  /** Most messages are for nobody, so that subscribers filter, and publishes race each new key. */
  readonly racesKeys?: boolean
}

interface Client {
  /** Steps before the first call: a node loads topics on first use, maybe long after it has joined. */
  idleSteps: number
  readonly subscribes: boolean
  hasSubscribed: boolean
  readonly closers: (() => void)[]
  /** The key of this process's latest race. */
  racedKey: Key | null
}

/** Nodes publish bursts in two contracts, while they open and close subscriptions. */
export class TopicWorkload implements Workload {
  readonly #log: RunLog
  readonly #settings: TopicSettings
  readonly #checker: TopicChecker
  readonly #clients = new Map<SimulatedProcess, Client>()
  readonly #pending = new Set<{ readonly process: SimulatedProcess; readonly call: string }>()

  constructor(log: RunLog, settings: TopicSettings) {
    this.#log = log
    this.#settings = settings
    this.#checker = new TopicChecker(log, settings.isOrderly, settings.isLossless === true)
    log.record('runs', JSON.stringify(settings))
  }

  options(process: SimulatedProcess): TestNodeOptions {
    this.#clients.set(process, {
      idleSteps: process.random.pick([0, 0, 0, 20]) as number,
      subscribes: process.random.integer(0, 4) > 0,
      hasSubscribed: false,
      closers: [],
      racedKey: null,
    })
    const { overflows, expiresEarly, isLossless, racesKeys } = this.#settings
    // A filter ends with its lane.
    const laneIdleMs = racesKeys ? 1_000 : 100
    const streams = {
      ...(overflows && { laneBufferBytesMax: 131_072, laneWindowBytes: 65_536 }),
      ...(expiresEarly && { retentionMs: 1_000, laneIdleMs, lanesPerApplicationMax: 7 }),
    }
    const messaging = {
      ...(overflows && { memoryBytesMax: 2_097_152 }),
      ...(isLossless && { inFlightMax: 16 }),
    }
    return { layers: { streams, messaging } }
  }

  step(process: SimulatedProcess, node: Node): void {
    const client = this.#clients.get(process) as Client
    if (this.#settings.isLossless) return this.#burst(process, node, client)
    if (client.idleSteps-- > 0) return
    if (this.#settings.racesKeys) return this.#keyedStep(process, node, client)
    const { random } = process
    const drawTopic = () => random.pick(topicNames) as TopicName
    if (client.subscribes && !client.hasSubscribed) {
      // This one stays open. In the other contract, the node's interest comes and goes.
      client.hasSubscribed = true
      void this.#subscribe(process, node, 'said', {})
    }
    if (random.integer(0, 9) === 0) for (const close of client.closers.splice(0, 2)) close()
    if (client.subscribes && random.integer(0, 6) === 0) {
      const parts = Object.entries(drawKey(process)).filter(() => random.integer(0, 2) === 0)
      void this.#subscribe(process, node, drawTopic(), Object.fromEntries(parts), client.closers)
    }
    for (let left = random.integer(0, 3); left > 0; left -= 1) {
      this.#publish(
        process,
        node,
        drawTopic(),
        this.#settings.overflows && random.integer(0, 2) === 0,
      )
    }
  }

  async audit(cluster: SimulatedCluster, running: readonly SimulatedProcess[]): Promise<void> {
    const eventually = async (invariant: string, problem: () => string | null): Promise<void> => {
      if (!this.#log.hasFailed) await cluster.eventually(invariant, problem)
    }
    await eventually('every call settles', () => {
      const pending = [...this.#pending].find(({ process }) => !process.isKilled)
      return pending === undefined ? null : `${pending.call} on ${pending.process.name}`
    })
    const deliveryOrGap = this.#settings.isLossless
      ? 'bursts and short pauses lose nothing'
      : 'a message arrives, or a gap is reported afterwards'
    await eventually(deliveryOrGap, () => this.#checker.unaccounted())
    // Gaps alone would satisfy the guarantee, so messages must also flow again.
    let probes: Publication[] = []
    let nextProbeMs = 0
    await eventually('delivery resumes after the faults', () => {
      if (probes.length > 0 && this.#checker.undelivered(probes) === null) return null
      if (cluster.nowMs() >= nextProbeMs) {
        nextProbeMs = cluster.nowMs() + 7_000
        probes = running.flatMap((process) =>
          this.#settings.racesKeys
            ? running.map((to) => this.#publish(process, process.node, 'said', false, homeOf(to)))
            : topicNames.map((name) => this.#publish(process, process.node, name, false)),
        )
      }
      return this.#checker.undelivered(probes)
    })
    await eventually(deliveryOrGap, () => this.#checker.unaccounted())
    if (!this.#settings.racesKeys) return
    await eventually('publishers free the messages that they kept for a fetch', () => {
      const keeper = running.find(({ node }) => node.metrics().tables.kept_topic_bytes?.entries)
      return keeper === undefined ? null : keeper.name
    })
  }

  /** Now and then publishes more than a lane takes, so that the rest waits in the publisher's queue. */
  #burst(process: SimulatedProcess, node: Node, client: Client): void {
    if (!client.hasSubscribed) void this.#subscribe(process, node, 'said', {})
    client.hasSubscribed = true
    const count = process.random.integer(0, 30) === 0 ? 40 : process.random.integer(0, 1)
    for (let left = count; left > 0; left -= 1) this.#publish(process, node, 'said', false)
  }

  #keyedStep(process: SimulatedProcess, node: Node, client: Client): void {
    const { random } = process
    // This one stays open, so that later ones resolve without asking the publishers.
    if (!client.hasSubscribed) void this.#subscribe(process, node, 'said', homeOf(process))
    client.hasSubscribed = true
    if (random.integer(0, 11) === 0) for (const close of client.closers.splice(0, 3)) close()
    for (let left = random.integer(2, 12); left > 0; left -= 1) {
      const [other, { racedKey }] = random.pick([...this.#clients]) as [SimulatedProcess, Client]
      const wanted = random.integer(0, 9) === 0 && random.pick([homeOf(other), racedKey])
      const isLarge = this.#settings.overflows && random.integer(0, 7) === 0
      this.#publish(process, node, 'said', isLarge, wanted || drawRareKey(process))
    }
    if (random.integer(0, 3) === 0) void this.#race(process, node, client)
  }

  /** Subscribes to a new key, and lets others publish to it before they can have heard of it. */
  async #race(process: SimulatedProcess, node: Node, client: Client): Promise<void> {
    const { random } = process
    const name = random.pick(['said', 'said', 'said', 'typed', 'changed']) as TopicName
    // In the home tenant, one subscription gets copies and fetched messages, which must keep their order.
    const tenant = random.pick([homeOf(process).tenant, drawRareKey(process).tenant]) as string
    const key = { ...drawRareKey(process), tenant }
    client.racedKey = key
    const isWide = random.integer(0, 29) === 0
    const patterns: Record<string, string>[] = isWide
      ? [{}, { room: key.room }]
      : [key, key, { tenant }]
    const pattern = random.pick(patterns) ?? key
    await this.#subscribe(process, node, name, pattern, client.closers)
    for (const publisher of this.#clients.keys()) {
      if (random.integer(0, 2) === 0) continue
      const publish = (): void => {
        for (let left = random.integer(1, 4); left > 0 && publisher.isUp; left -= 1) {
          const drawn = random.pick([key, key, homeOf(process), drawRareKey(process)])
          this.#publish(publisher, publisher.node, name, false, drawn)
        }
      }
      if (publisher.isServing && random.integer(0, 1) === 0) publish()
      else publisher.after(random.integer(0, 4), publish)
    }
  }

  async #subscribe(
    process: SimulatedProcess,
    node: Node,
    name: TopicName,
    key: Record<string, string>,
    closers: (() => void)[] = [],
  ): Promise<void> {
    const checker = this.#checker
    const subscriber = checker.subscribing(process, { topic: name, key })
    await this.#attempt(process, 'subscribe', async () => {
      const subscription = await node.subscribe(
        topics[name],
        key,
        ({ id }, { from }) => checker.delivered(subscriber, id, from),
        { onGap: ({ reason, nodes }) => checker.gap(subscriber, reason, nodes) },
      )
      checker.subscribed(subscriber)
      closers.push(() => {
        subscription.close()
        checker.closed(subscriber)
      })
    })
  }

  #publish(
    process: SimulatedProcess,
    node: Node,
    name: TopicName,
    isLarge: boolean,
    key: Key = drawKey(process),
  ): Publication {
    const includeSelf = process.random.integer(0, 4) > 0
    const publication = this.#checker.publishing(process, { topic: name, key }, includeSelf)
    const message = { id: publication.id, ...(isLarge && { padding }) }
    const publish = () => node.publish(topics[name], key, message, { includeSelf })
    void this.#attempt(process, 'publish', publish).then((isAccepted) => {
      if (!process.isKilled) publication.outcome = isAccepted ? 'accepted' : 'rejected'
    })
    return publication
  }

  async #attempt(
    process: SimulatedProcess,
    call: string,
    run: () => Promise<void>,
  ): Promise<boolean> {
    const pending = { process, call }
    this.#pending.add(pending)
    try {
      await run()
      return true
    } catch (error) {
      if (process.isUp || !isNodosumError(error, 'ERR_NODOSUM_SHUT_DOWN')) {
        this.#log.violated('only closing fails a call', `${call} on ${process.name}: ${error}`)
      }
      return false
    } finally {
      this.#pending.delete(pending)
    }
  }
}

function drawKey({ random }: SimulatedProcess): Key {
  return { tenant: random.pick(keyParts) as string, room: random.pick(keyParts) as string }
}

function drawRareKey({ random }: SimulatedProcess): Key {
  return { tenant: `t${random.integer(0, 199)}`, room: `r${random.integer(0, 19)}` }
}

function homeOf({ id }: SimulatedProcess): Key {
  return { tenant: id, room: 'home' }
}
