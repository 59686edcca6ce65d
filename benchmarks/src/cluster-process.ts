/** One node of a measured cluster: `cluster-process.ts <node id> <module>`. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Node } from 'nodosum'
import { Arrivals } from './arrivals.ts'
import { handleCommands } from './child.ts'
import {
  payloadBytes as bytes,
  connectsInFlight,
  peersToContact,
  resourcesReply,
  sendRoundRobin,
  type TrafficCommand,
  type TrafficReply,
} from './cluster-traffic.ts'
import { runWork } from './run-work.ts'
import { median } from './statistics.ts'

/** Differences from the usual node of a measured cluster. */
export interface Variant {
  readonly profile: 'small' | 'medium'
  readonly hasAdmin: boolean
  /** Set it to the number of nodes, so that no session of a large cluster is relayed. */
  readonly fullMeshMax?: number
  /** The URL of another version of `nodosum`. */
  readonly entry?: string | undefined
}

export interface Start {
  readonly identity: { readonly certificate: string; readonly key: string; readonly ca: string }
  readonly gossipKey: string
  readonly transport: 'auto' | 'quic' | 'h2'
  readonly port: number
  /** The port of the first node, which forms the cluster. */
  readonly firstPort: number
  readonly variant?: Variant | undefined
}

interface Pace {
  readonly requests: number
  readonly messages: number
  readonly ms: number
}

/** A command to the process. */
export type Command =
  | ({ readonly command: 'start' } & Start)
  /** Responds when the view has this many members. */
  | { readonly command: 'see'; readonly members: number }
  /**
   * Sends requests to peers so that the cluster becomes a full mesh. With a pause, it contacts them one by
   * one.
   */
  | { readonly command: 'connect'; readonly pauseMs: number }
  /** Reports the outcomes of the messages. */
  | { readonly command: 'account' }
  /** Sends requests to the given node, 64 in flight. */
  | { readonly command: 'request'; readonly to: string; readonly ms: number }
  /** Sends the given numbers of requests and messages round-robin, evenly spread over `ms`. */
  | ({ readonly command: 'pace' } & Pace)
  /** Sends one message on each of these lanes to each peer. */
  | { readonly command: 'send-on'; readonly lanes: readonly string[] }
  /** Reads the metrics, as Prometheus does. */
  | { readonly command: 'scrape' }
  /** Like `resources`, but also counts the direct connections, which takes CPU time. */
  | { readonly command: 'usage' }
  | TrafficCommand

/** A response from the process. */
export type Reply =
  | TrafficReply
  | {
      readonly reply: 'usage'
      readonly cpuUs: number
      readonly rssBytes: number
      readonly connections: number
    }
  | {
      readonly reply: 'account'
      readonly arrived: number
      readonly sent: number
      readonly delivered: number
      /** The lanes for messages, in both directions. */
      readonly lanesOpened: number
      /** Reported as undelivered, by error code. */
      readonly dropped: Readonly<Record<string, number>>
    }
  /** Sent without a command, whenever this node declares a member failed. */
  | { readonly reply: 'declared-failed'; readonly nodeId: string }
  | { readonly reply: 'requested'; readonly count: number }
  | { readonly reply: 'scraped'; readonly ms: number }

const [nodeId = '', entry = ''] = process.argv.slice(2)
const { createNode, metricsText }: typeof import('nodosum') = await import(entry)
/** All processes of a large cluster share a few cores. */
const connectTimeoutMs = 60_000
const done = { reply: 'done' } as const
let node: Node | undefined
const arrivals = new Arrivals()

async function start({
  identity,
  gossipKey,
  transport,
  port,
  firstPort,
  variant,
}: Start): Promise<void> {
  node = await createNode({
    cluster: 'benchmark',
    nodeId,
    transport,
    // `medium` is for up to 100 nodes, and also works for small clusters.
    profile: variant?.profile ?? 'medium',
    listen: { host: '127.0.0.1', port },
    discovery: { seeds: [`127.0.0.1:${firstPort}`] },
    join: { alone: port === firstPort },
    identity,
    gossipKeys: [gossipKey],
    logLevel: 'error',
    ...(variant?.fullMeshMax ? { layers: { topology: { fullMeshMax: variant.fullMeshMax } } } : {}),
    ...(variant?.hasAdmin === true ? { admin: { port: 0 } } : {}),
  })
  node.on('member', ({ kind, member }) => {
    if (kind !== 'failed' || !process.connected) return
    process.send?.({ reply: 'declared-failed', nodeId: member.nodeId } satisfies Reply)
  })
  node
    .application('benchmark')
    .onMessage(arrivals.one)
    .onRequest((payload) => payload)
}

const othersOf = (self: Node): string[] =>
  self
    .members()
    .filter((member) => member.state === 'alive' && member.nodeId !== self.id)
    .map((member) => member.nodeId)

async function see(self: Node, members: number): Promise<void> {
  const all = Promise.withResolvers<void>()
  const look = (): void => {
    if (othersOf(self).length === members - 1) all.resolve()
  }
  const off = self.on('member', look)
  look()
  await all.promise
  off()
}

async function connectToPeers(self: Node, pauseMs: number): Promise<void> {
  const next = peersToContact(self.id, othersOf(self))
  const application = self.application('benchmark')
  const one = async (): Promise<void> => {
    for (let to = next.pop(); to !== undefined; to = next.pop()) {
      if (pauseMs > 0) await sleep(2 * pauseMs * Math.random())
      await application.request(to, Buffer.alloc(bytes), { timeoutMs: connectTimeoutMs })
    }
  }
  await Promise.all(Array.from({ length: pauseMs > 0 ? 1 : connectsInFlight }, one))
}

async function pace(self: Node, { requests, messages, ms }: Pace): Promise<void> {
  const application = self.application('benchmark')
  const payload = Buffer.alloc(bytes, 1)
  const others = othersOf(self)
  const count = requests + messages
  // Start at a random peer, or all nodes would call the same one at once.
  const first = Math.floor(Math.random() * others.length)
  const startedMs = performance.now()
  const done: Promise<unknown>[] = []
  for (let sent = 0; sent < count; sent += 1) {
    const dueMs = startedMs + (sent * ms) / count
    await sleep(Math.max(0, dueMs - performance.now()))
    const to = others[(first + sent) % others.length] as string
    const isRequest = (sent * requests) % count < requests
    done.push(isRequest ? application.request(to, payload) : application.send(to, payload))
  }
  await Promise.all(done)
}

/** The median time of a scrape, with ten applications. */
async function scrapeMs(self: Node): Promise<number> {
  for (let id = 2; id <= 10; id += 1) self.application(`benchmark-${id}`)
  const times: number[] = []
  for (let scrape = 0; scrape < 21; scrape += 1) {
    const startedMs = performance.now()
    await metricsText(self)
    times.push(performance.now() - startedMs)
  }
  return median(times)
}

async function handle(command: Command): Promise<Reply | null> {
  if (command.command === 'start') {
    await start(command)
    return done
  }
  if (node === undefined) throw new Error('the node has not started')
  const application = node.application('benchmark')
  const payload = Buffer.alloc(bytes, 1)
  switch (command.command) {
    case 'see':
      await see(node, command.members)
      return done
    case 'connect':
      await connectToPeers(node, command.pauseMs)
      return done
    case 'resources':
      return resourcesReply()
    case 'usage':
      return {
        ...resourcesReply(),
        reply: 'usage',
        connections: node.metrics().connections.connections.length,
      }
    case 'send':
      return sendRoundRobin(othersOf(node), command.ms, (to, body) =>
        application.trySend(to, body) === 'accepted' ? undefined : application.send(to, body),
      )
    case 'expect':
      return { reply: 'received', atNs: await arrivals.all(command.total) }
    case 'account': {
      const { applications, lanes } = node.metrics()
      const { sent = 0, delivered = 0, dropped = {} } = applications.benchmark?.messages ?? {}
      const lanesOpened = lanes.openedBy?.benchmark?.messages ?? 0
      return { reply: 'account', arrived: arrivals.count, sent, delivered, lanesOpened, dropped }
    }
    case 'send-on': {
      const peers = othersOf(node)
      const lanes = command.lanes.map((name) => application.lane(name))
      await Promise.all(lanes.flatMap((lane) => peers.map((to) => lane.send(to, payload))))
      return done
    }
    case 'request': {
      const request = (): Promise<unknown> => application.request(command.to, payload)
      const close = async (): Promise<void> => undefined
      const work = { kind: 'request', ms: command.ms, bytes, inFlight: 64 } as const
      const { count } = await runWork({ request, close }, work)
      return { reply: 'requested', count }
    }
    case 'pace':
      await pace(node, command)
      return done
    case 'scrape':
      return { reply: 'scraped', ms: await scrapeMs(node) }
    case 'close':
      await node.close()
      process.disconnect?.()
      return null
  }
}

handleCommands(handle)
process.send?.({ reply: 'ready' } satisfies Reply)
