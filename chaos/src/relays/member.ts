/** A node that continuously sends requests to a peer: `member.ts <settings as JSON>`. */
import { trace } from '@opentelemetry/api'
import { contract, createNode, type NodeOptions, request } from 'nodosum'
import { z } from 'zod'
import { registerTracing } from '../../../tools/test-support/src/tracing.ts'
import { answerParent } from '../child.ts'
import { memberOptions, type NodeEndpoint } from '../member-options.ts'

export interface MemberSettings {
  readonly place: NodeEndpoint
  readonly directory: string
  readonly expect: number
  /** Options that only some nodes get. */
  readonly options: Pick<NodeOptions, 'connectAheadMax' | 'layers' | 'cohort' | 'gateway'>
  readonly transport: 'auto' | 'quic' | 'h2'
}

export type MemberOrder =
  /** Sends a request to a member every `everyMs`, until `stop`. */
  | { readonly order: 'ask'; readonly to: string; readonly everyMs: number }
  /** Sends one request; returns its latency in milliseconds. */
  | { readonly order: 'askOnce'; readonly to: string }
  /** Stops the requests; returns `Asked`. */
  | { readonly order: 'stop' }
  /** Returns `Seen`. */
  | { readonly order: 'look' }
  | { readonly order: 'drain' }
  | { readonly order: 'reload' }
  | { readonly order: 'close' }

/** Outcomes of the requests. */
export interface Asked {
  readonly asked: number
  readonly answered: number
  readonly errors: readonly string[]
  /** The longest time without an answer. */
  readonly silentMs: number
}

/** Snapshot of a node's state. */
export interface Seen {
  readonly members: Readonly<Record<string, string>>
  /** Changes of members since the start, such as `n2 suspect`. */
  readonly changes: readonly string[]
  readonly addresses: Readonly<Record<string, string>>
  /** Sessions with a connection. */
  readonly sessions: number
  /** The relays of each relayed peer. */
  readonly relayed: Readonly<Record<string, string>>
  readonly forwarding: number
  readonly forwarded: number
  /** Number of distinct requests handled on this node; `doubled` lists those handled more than once. */
  readonly handled: number
  readonly doubled: readonly string[]
  /** Trace ids of `askOnce` requests, recorded by both the sender and the handler. */
  readonly traces: readonly string[]
  readonly health: string
}

const settings = JSON.parse(process.argv[2] ?? '{}') as MemberSettings
const counter = contract('counter', {
  count: request({ input: z.string(), output: z.string() }),
})
const handled = new Map<string, number>()
const traces: string[] = []
registerTracing()
const changes: string[] = []
const node = await createNode({
  ...memberOptions(settings.place, settings.directory),
  join: { expect: settings.expect, timeoutMs: 60_000 },
  ...settings.options,
  transport: settings.transport,
  applications: [
    counter.implement({
      count: (name) => {
        handled.set(name, (handled.get(name) ?? 0) + 1)
        const active = trace.getActiveSpan()?.spanContext().traceId
        if (active !== undefined && traces.length < 100) traces.push(active)
        return name
      },
    }),
  ],
})
node.on('member', ({ kind, member }) => changes.push(`${member.nodeId} ${kind}`))

const onceMs = 8_000
let timer: NodeJS.Timeout | undefined
let asked = 0
let named = 0
let answered = 0
let errors: string[] = []
let [answeredMs, silentMs] = [0, 0]
const pending = new Set<Promise<unknown>>()

function ask(to: string, timeoutMs = 30_000): Promise<void> {
  asked += 1
  named += 1
  const name = `${node.id} ${named}`
  const call = node.request(counter.count, name, { to, timeoutMs }).then(
    () => {
      answered += 1
      silentMs = Math.max(silentMs, performance.now() - answeredMs)
      answeredMs = performance.now()
    },
    (error: unknown) => void errors.push(`${name}: ${String(error)}`),
  )
  pending.add(call)
  return call.finally(() => pending.delete(call))
}

function see(): Seen {
  const { relays, sessions } = node.metrics()
  return {
    members: Object.fromEntries(node.members().map(({ nodeId, state }) => [nodeId, state])),
    changes,
    addresses: Object.fromEntries(
      node.members().map(({ nodeId, addresses }) => [nodeId, addresses[0]?.host ?? '']),
    ),
    sessions,
    relayed: Object.fromEntries(relays.relayed.map(({ peer, via }) => [peer, via.join()])),
    forwarding: relays.forwarding,
    forwarded: relays.forwarded,
    handled: handled.size,
    traces,
    doubled: [...handled].filter(([, times]) => times !== 1).map(([name]) => name),
    health: node
      .health()
      .checks.map(({ name, status, detail }) => `${name} ${status}: ${detail}`)
      .join('\n'),
  }
}

async function handleCommand(order: MemberOrder): Promise<unknown> {
  if (order.order === 'look') return see()
  if (order.order === 'ask') {
    const { to, everyMs } = order
    ;[asked, answered, errors, silentMs, answeredMs] = [0, 0, [], 0, performance.now()]
    timer = setInterval(() => void ask(to), everyMs)
  } else if (order.order === 'askOnce') {
    const startedMs = performance.now()
    const before = errors.length
    await trace.getTracer('member').startActiveSpan('once', async (span) => {
      traces.push(span.spanContext().traceId)
      await ask(order.to, onceMs)
      span.end()
    })
    if (errors.length > before) throw new Error(errors.at(-1))
    return performance.now() - startedMs
  } else if (order.order === 'stop') {
    clearInterval(timer)
    await Promise.all(pending)
    return { asked, answered, errors, silentMs } satisfies Asked
  } else if (order.order === 'drain') return node.drain()
  else if (order.order === 'reload') await node.reloadCertificates()
  else await node.close()
  return null
}

answerParent(handleCommand)
