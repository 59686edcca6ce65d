import type { NodeOptions } from 'nodosum'

/** Publishes to a topic, emits to a Socket.IO room, and publishes with as many new keys. */
export type KeyedPhase = 'topic' | 'room' | 'churn'

/** Everyday traffic: every process calls random peers at random times, so that little can be batched. */
export interface EverydayCase {
  readonly title: string
  readonly call: 'request' | 'message' | 'publish'
  readonly processes: number
  /** Calls of the whole cluster. The rates are chosen for two cores. */
  readonly perSecond: number
  readonly kilobytes: number
  readonly warmUpS: number
  /** How long the handler of a request waits, as for a query. */
  readonly handlerMs?: number
  /** Options of Nodosum. Other subjects do not run such a case. */
  readonly options?: Pick<NodeOptions, 'transport' | 'hubs'>
  /** Leaves the timeout to the product. */
  readonly hasDefaultTimeout?: boolean
  /** Leaves the target and the timeout to the product. */
  readonly hasDefaults?: boolean
  /** Gives each request an idempotency key, and sends it to that key's owner. */
  readonly hasKeys?: boolean
  /** Ends with these faults. Only calls between the nodes that stay are counted. */
  readonly faults?: readonly ('kill' | 'deploy')[]
  /** Ends with a phase in which one more process joins. */
  readonly hasJoiner?: boolean
  /** Makes it keyed traffic: each publish is for a key that one or two processes want. One cluster serves all phases. */
  readonly phases?: readonly KeyedPhase[]
}

const titles = { request: 'requests', message: 'one-way messages', publish: 'publishes to all' }

function traffic(call: EverydayCase['call'], processes: number, perSecond: number): EverydayCase {
  const warmUpS = processes < 50 ? 25 : 40
  return {
    title: titles[call],
    call,
    processes,
    perSecond,
    kilobytes: 1,
    warmUpS,
    ...(call === 'request' && { handlerMs: 30 }),
  }
}

function coldStart(transport: 'auto' | 'quic' | 'h2'): EverydayCase {
  const title = `requests with the default timeout on \`${transport}\``
  return { ...traffic('request', 50, 250), title, hasDefaultTimeout: true, options: { transport } }
}

function withDefaultTimeout(processes: number, perSecond: number): EverydayCase {
  const title = 'requests with the default timeout'
  return { ...traffic('request', processes, perSecond), title, hasDefaultTimeout: true }
}

function withHubs(base: EverydayCase, faults?: EverydayCase['faults']): EverydayCase {
  const events = faults?.map((fault) => (fault === 'kill' ? 'the kill of a hub' : 'a deploy'))
  const title = `${base.title}, with hubs${events === undefined ? '' : `, then ${events.join(' and ')}`}`
  return { ...base, title, options: { hubs: true }, ...(faults && { faults }) }
}

function withKeys(base: EverydayCase): EverydayCase {
  return { ...base, title: `${base.title}, with idempotency keys`, hasKeys: true }
}

function keyed(
  processes: number,
  perSecond: number,
  warmUpS: number,
  phases: readonly KeyedPhase[],
): EverydayCase {
  return { ...traffic('publish', processes, perSecond), title: 'publishes by key', warmUpS, phases }
}

const hubsWithFaults = withHubs(withDefaultTimeout(50, 75), ['kill', 'deploy'])
const tenCallers = traffic('request', 10, 400)

export const everydayCases: ReadonlyMap<string, EverydayCase> = new Map([
  ['request-3', traffic('request', 3, 400)],
  ['request-10', tenCallers],
  ['request-50', { ...traffic('request', 50, 250), hasJoiner: true }],
  ['request-100', withDefaultTimeout(100, 150)],
  ['message-3', traffic('message', 3, 400)],
  ['message-10', traffic('message', 10, 400)],
  ['message-50', traffic('message', 50, 250)],
  ['message-100', traffic('message', 100, 150)],
  ['publish-3', traffic('publish', 3, 150)],
  ['publish-10', traffic('publish', 10, 50)],
  ['publish-50', traffic('publish', 50, 6)],
  ['publish-100', traffic('publish', 100, 2)],
  ['defaults-10', { ...tenCallers, title: 'requests to any node', hasDefaults: true }],
  ['large-10', { ...tenCallers, title: 'requests of 50 KB', kilobytes: 50, perSecond: 25 }],
  ['settled-10', { ...tenCallers, title: 'requests after a long warm-up', warmUpS: 180 }],
  ['cold-50', coldStart('auto')],
  ['cold-50-quic', coldStart('quic')],
  ['cold-50-h2', coldStart('h2')],
  ['cold-100', withDefaultTimeout(100, 75)],
  // The same rate per process as `cold-100`.
  ['sparse-10', withDefaultTimeout(10, 7.5)],
  ['hubs-10', withHubs(withDefaultTimeout(10, 5))],
  ['hubs-50-faults', hubsWithFaults],
  ['hubs-50-faults-keys', withKeys(hubsWithFaults)],
  ['hubs-100', withHubs(withDefaultTimeout(100, 50))],
  ['hubs-100-kill', withHubs(withDefaultTimeout(100, 75), ['kill'])],
  ['hubs-100-busy', withHubs(withDefaultTimeout(100, 150))],
  ['hubs-publish-50', withHubs(traffic('publish', 50, 6))],
  ['hubs-publish-100', withHubs(traffic('publish', 100, 2))],
  ['keyed-3', keyed(3, 50, 10, ['topic'])],
  ['keyed-30', keyed(30, 50, 45, ['topic', 'room', 'churn'])],
  ['keyed-50', keyed(50, 100, 40, ['topic', 'room'])],
])

export const everydaySubjects: readonly string[] = ['nodosum', 'baseline', 'nats', 'sharded', 'tls']

/** The subjects that `--peers none` omits. `sharded` is Socket.IO's sharded Redis adapter. */
export const everydayPeers: readonly string[] = ['nats', 'sharded']

function isNodosum(subject: string): boolean {
  return subject === 'nodosum' || subject === 'baseline'
}

export function keyedPhasesOf({ phases = [] }: EverydayCase, subject: string): KeyedPhase[] {
  const only = { nats: 'topic', sharded: 'room' }[subject]
  return phases.filter((phase) => isNodosum(subject) || phase === only)
}

export function canRun(traffic: EverydayCase, subject: string): boolean {
  if (traffic.phases !== undefined) return keyedPhasesOf(traffic, subject).length > 0
  return traffic.options === undefined ? subject !== 'sharded' : isNodosum(subject)
}
