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
  readonly warmUpS: number
  /** How long the handler of a request waits, as for a query. */
  readonly handlerMs?: number
  /** Options of Nodosum. Other subjects do not run such a case. */
  readonly options?: Pick<NodeOptions, 'transport' | 'hubs'>
  /** Leaves the timeout to the product. */
  readonly hasDefaultTimeout?: boolean
  /** Gives each request an idempotency key, and sends it to that key's owner. */
  readonly hasKeys?: boolean
  /** Ends with these faults. Only calls between the nodes that stay are counted. */
  readonly faults?: readonly ('kill' | 'deploy')[]
  /** Ends with a phase in which one more process joins. */
  readonly hasJoiner?: boolean
  /** Makes it keyed traffic: each publish is for a key that one or two processes want. One cluster serves all phases. */
  readonly phases?: readonly KeyedPhase[]
}

/** The size of every payload. */
export const kilobytes = 1

const titles = { request: 'requests', message: 'one-way messages', publish: 'publishes to all' }

function traffic(call: EverydayCase['call'], processes: number, perSecond: number): EverydayCase {
  const warmUpS = processes < 50 ? 25 : 40
  return {
    title: titles[call],
    call,
    processes,
    perSecond,
    warmUpS,
    ...(call === 'request' && { handlerMs: 30 }),
  }
}

function coldStart(transport: 'auto' | 'quic'): EverydayCase {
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

const keyed: EverydayCase = {
  ...traffic('publish', 30, 50),
  title: 'publishes by key',
  warmUpS: 45,
  phases: ['topic', 'room', 'churn'],
}

export const everydayCases: ReadonlyMap<string, EverydayCase> = new Map([
  ['request-10', traffic('request', 10, 400)],
  ['request-50', { ...traffic('request', 50, 250), hasJoiner: true }],
  ['message-10', traffic('message', 10, 400)],
  ['publish-10', traffic('publish', 10, 50)],
  ['cold-50', coldStart('auto')],
  ['cold-50-quic', coldStart('quic')],
  ['cold-100', withDefaultTimeout(100, 75)],
  ['hubs-50-faults-keys', withKeys(withHubs(withDefaultTimeout(50, 75), ['kill', 'deploy']))],
  ['hubs-100', withHubs(withDefaultTimeout(100, 50))],
  ['keyed-30', keyed],
])

export const everydaySubjects: readonly string[] = ['nodosum', 'baseline', 'nats', 'sharded']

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
