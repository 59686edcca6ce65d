/** One process of a cluster under everyday traffic. */
import { setTimeout as sleep } from 'node:timers/promises'
import { inspect } from 'node:util'
import { type Invoice, invoiceOf } from '../../../apps/cli/src/load-test/invoice.ts'
import { callsOf, nowMs, runOpenLoop } from '../../../apps/cli/src/load-test/open-loop.ts'
import { handleCommands } from '../child.ts'
import { everydayPeers, kilobytes } from './cases.ts'
import type { ChannelKind, Endpoint, Open, Setup } from './endpoint.ts'
import { type Delivery, KeyedLoad, type Observed, type Published } from './keyed-load.ts'

export type Command =
  | { readonly command: 'start'; readonly setup: Setup }
  | { readonly command: 'load'; readonly ms: number }
  /** Sets the members to call. A call to any other no longer counts as failed. */
  | { readonly command: 'aim'; readonly peers: readonly number[] }
  | { readonly command: 'subscribe'; readonly kinds: readonly ChannelKind[] }
  /** Keyed traffic of all these kinds at once, each at the full rate. */
  | {
      readonly command: 'publish'
      readonly kinds: readonly ChannelKind[]
      readonly churn: number
      readonly ms: number
    }
  | {
      readonly command:
        | 'observe'
        | 'see'
        | 'list'
        | 'count'
        | 'stop'
        | 'collect'
        | 'drain'
        | 'close'
    }

export type Reply =
  | { readonly reply: 'started'; readonly broker: Endpoint['broker'] }
  | { readonly reply: 'seen' }
  | { readonly reply: 'subscribed' }
  | { readonly reply: 'published'; readonly loads: readonly Published[] }
  /** What keyed traffic has brought since the last such reply. */
  | ({ readonly reply: 'observed' } & Observed)
  | { readonly reply: 'aimed' }
  | { readonly reply: 'stopped' }
  | { readonly reply: 'drained' }
  | { readonly reply: 'listed'; readonly known: readonly number[] }
  | {
      readonly reply: 'counted'
      readonly connections: number | undefined
      readonly suspicions: number | undefined
      readonly hubs: readonly number[] | undefined
    }
  | { readonly reply: 'loaded'; readonly calls: number; readonly errors: readonly string[] }
  /** One latency for each reply or message that has arrived since the last collection. */
  | { readonly reply: 'collected'; readonly latenciesMs: readonly number[] }

let setup: Setup
let endpoint: Endpoint
let peers: readonly number[] = []
let loading = new AbortController()
const latenciesMs: number[] = []
const keyedLoads = new Map<ChannelKind, KeyedLoad>()
const arrivals: [Delivery, number][] = []
const problems: string[] = []

const onArrival = ({ dueMs }: Invoice): void => void latenciesMs.push(nowMs() - dueMs)

function aimAt(members: readonly number[]): void {
  peers = members.filter((member) => member !== setup.index)
}

function moduleOf(subject: string): Promise<{ open: Open }> {
  if (everydayPeers.includes(subject))
    return import(new URL(`../../peers/${subject}-endpoint.ts`, import.meta.url).href)
  return import('./nodosum-endpoint.ts')
}

async function load(ms: number): Promise<Reply> {
  const { call, processes, perSecond } = setup.traffic
  const share = { index: setup.index, processes, perSecond, ms }
  loading = new AbortController()
  const template = invoiceOf(kilobytes)
  const errors: string[] = []
  const callOnce = async (invoice: Invoice): Promise<void> => {
    const peer = peers[Math.floor(Math.random() * peers.length)] as number
    try {
      await endpoint[call](invoice, peer)
      if (call === 'request') onArrival(invoice)
    } catch (error) {
      if (peers.includes(peer)) errors.push(String(error))
    }
  }
  await runOpenLoop(share, loading.signal, (dueMs) => callOnce({ ...template, dueMs }))
  return { reply: 'loaded', calls: callsOf(share), errors }
}

async function subscribe(kind: ChannelKind): Promise<void> {
  const onProblem = (problem: unknown): void =>
    void problems.push(problem instanceof Error ? String(problem) : `gap: ${inspect(problem)}`)
  const channel = await endpoint.channel?.(kind, onProblem)
  if (channel === undefined) throw new Error(`${setup.subject} has no keyed traffic`)
  const keyed = new KeyedLoad(setup, channel, (...arrival) => arrivals.push(arrival), onProblem)
  keyedLoads.set(kind, keyed)
  await keyed.subscribeAll()
}

handleCommands<Command, Reply>(async (command) => {
  switch (command.command) {
    case 'start':
      setup = command.setup
      aimAt(Array.from({ length: setup.traffic.processes }, (_, at) => at))
      endpoint = await (await moduleOf(setup.subject)).open(setup, onArrival)
      return { reply: 'started', broker: endpoint.broker }
    case 'see':
      while (endpoint.isReady?.() === false) await sleep(100)
      return { reply: 'seen' }
    case 'count':
      return {
        reply: 'counted',
        connections: endpoint.connections?.(),
        suspicions: endpoint.suspicions?.(),
        hubs: endpoint.hubs?.(),
      }
    case 'list':
      return { reply: 'listed', known: endpoint.members?.() ?? [] }
    case 'aim':
      aimAt(command.peers)
      return { reply: 'aimed' }
    case 'stop':
      loading.abort()
      return { reply: 'stopped' }
    case 'drain':
      await endpoint.drain?.()
      return { reply: 'drained' }
    case 'load':
      return load(command.ms)
    case 'subscribe':
      await Promise.all(command.kinds.map(subscribe))
      return { reply: 'subscribed' }
    case 'publish': {
      const run = (kind: ChannelKind) =>
        (keyedLoads.get(kind) as KeyedLoad).run(kind, command.ms, command.churn)
      return { reply: 'published', loads: await Promise.all(command.kinds.map(run)) }
    }
    case 'observe':
      return { reply: 'observed', arrivals: arrivals.splice(0), problems: problems.splice(0) }
    case 'collect':
      return { reply: 'collected', latenciesMs: latenciesMs.splice(0) }
    case 'close':
      return process.exit()
  }
})
