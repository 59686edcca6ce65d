/** The subjects by name, loaded on demand. */
import type { Subject } from './subject.ts'

/** The query part of a subject name, such as `transport-quic?packetBytes=1350`. */
type Settings = Readonly<Record<string, string>>

type Load = (settings: Settings, host?: string) => Promise<Subject>

const subjects: Readonly<Record<string, Load>> = {
  // The whole messaging layer; `release` is the folder of another version of it.
  auto: async (_, host) => (await import('./whole-node.ts')).nodesOver('auto', { host }),
  quic: async ({ release }, host) =>
    (await import('./whole-node.ts')).nodesOver('quic', { release, host }),
  'h2-scraped': async () =>
    (await import('./whole-node.ts')).nodesOver('h2', { monitor: 'prometheus' }),
  'h2-watched': async () =>
    (await import('./whole-node.ts')).nodesOver('h2', { monitor: 'dashboard' }),
  h2: async ({ release }, host) =>
    (await import('./whole-node.ts')).nodesOver('h2', { release, host }),
  'h2-traced': async () => {
    const { registerTracing } = await import('../../tools/test-support/src/tracing.ts')
    registerTracing()
    return (await import('./whole-node.ts')).nodesOver('h2')
  },

  // Nested payloads.
  orders: async (settings) => {
    const { nodosumOrders, orderCalls } = await orders()
    return orderCalls(nodosumOrders(settings), settings)
  },
  deopts: async () => (await import('./payloads/deopts.ts')).deopts,

  local: async () => (await import('./latency-subjects.ts')).withinOneNode,
  rtt50: async () => (await import('./latency-subjects.ts')).overDelayedLink,

  // The durable message store, without delivery.
  store: async () => (await import('./store-alone.ts')).storeAlone,

  // Locks with three voters, and on PostgreSQL.
  'h2-locks': async () => (await import('./voters.ts')).locks,
  'postgres-locks': async () => (await import('./postgres-locks.ts')).postgresLocks,
  'postgres-rows': async () => (await import('./postgres-locks.ts')).postgresRows,

  // Single layers, each with the layers below it.
  'streams-quic': async () => (await sessions()).lanesOver((await quic()).quicWith()),
  'streams-h2': async () => (await sessions()).lanesOver((await h2()).startH2),
  'transport-quic': async (settings) => {
    const options = Object.entries(settings).map(([name, value]) => [name, Number(value)])
    return (await transports()).onewayOver((await quic()).quicWith(Object.fromEntries(options)))
  },
  'transport-quic-connections': async () =>
    (await transports()).connectionsOver((await quic()).quicWith()),
  'transport-quic-connection-memory': async () =>
    (await transports()).connectionMemoryOver((await quic()).quicWith()),
  'transport-quic-streams': async () => (await transports()).streamsOver((await quic()).quicWith()),
  'transport-h2': async () => (await transports()).onewayOver((await h2()).startH2),
  'transport-h2-connections': async () =>
    (await transports()).connectionsOver((await h2()).startH2),
  'transport-h2-connection-memory': async () =>
    (await transports()).connectionMemoryOver((await h2()).startH2),
  'transport-h2-streams': async () => (await transports()).streamsOver((await h2()).startH2),

  // Both ends in one process, without a network.
  'messaging-inside': async () => (await import('./in-process.ts')).messagingInside,
  'streams-inside': async () => (await import('./in-process.ts')).sessionInside,
  'frames-inside': async () => (await import('./in-process.ts')).framesInside,

  // Upper bounds: manually framed messages only.
  'limit-h2': async () => (await import('./limit-h2.ts')).limitH2,
  'limit-tls': async () => (await import('./limit-tls.ts')).limitTls,
  'limit-quic': async () => (await import('./limit-quic.ts')).limitQuic(16_383),

  // Competing products.
  'nats-tls': async (_, host) => (await peer('nats')).nats('tls', host),
  nats: async () => (await peer('nats')).nats('plain'),
  'nats-orders': async (settings) =>
    (await orders()).orderCalls((await peer('nats-orders')).natsOrders, settings),
  jetstream: async () => (await peer('jetstream')).natsJetstream,
  etcd: async () => (await peer('etcd')).etcd,
  redis: async () => (await peer('redis')).redis,
  moleculer: async () => (await peer('moleculer')).moleculer,
  grpc: async () => (await peer('grpc')).grpc,
}

const orders = () => import('./payloads/order-calls.ts')
const sessions = () => import('./session-lanes.ts')
const transports = () => import('./transport-subjects.ts')
const h2 = () => import('./h2-node.ts')
const quic = () => import('./quic-node.ts')
/** Peers are not part of the workspace; a computed path keeps the compiler from following the import. */
const peer = (name: string) => import(new URL(`../peers/${name}.ts`, import.meta.url).href)

/** @param host this process's address on a link; without it, subjects use loopback */
export function subjectNamed(name: string, host?: string): Promise<Subject> {
  const [id = '', settings = ''] = name.split('?')
  const load = subjects[id]
  if (load === undefined) throw new Error(`Unknown subject: ${id}`)
  return load(Object.fromEntries(new URLSearchParams(settings)), host)
}
