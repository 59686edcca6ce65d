/** One process of a cluster under everyday traffic. */
import { setTimeout as sleep } from 'node:timers/promises'
import { handleCommands } from '../child.ts'
import type { Endpoint, Open, Setup } from './endpoint.ts'
import { type Invoice, invoiceOf } from './invoice.ts'

export type Command =
  | { readonly command: 'start'; readonly setup: Setup }
  | { readonly command: 'load'; readonly ms: number }
  | { readonly command: 'see' | 'count' | 'collect' | 'close' }

export type Reply =
  | { readonly reply: 'started'; readonly broker: Endpoint['broker'] }
  | { readonly reply: 'seen' }
  | { readonly reply: 'counted'; readonly connections: number | undefined }
  | { readonly reply: 'loaded'; readonly calls: number; readonly errors: readonly string[] }
  /** One latency for each reply or message that has arrived since the last collection. */
  | { readonly reply: 'collected'; readonly latenciesMs: readonly number[] }

let setup: Setup
let endpoint: Endpoint
const latenciesMs: number[] = []

/** Unlike `performance.now()`, this clock is the same in all processes. */
const nowMs = (): number => Number(process.hrtime.bigint()) / 1e6
const onArrival = ({ dueMs }: Invoice): void => void latenciesMs.push(nowMs() - dueMs)

function moduleOf(subject: string): Promise<{ open: Open }> {
  if (subject === 'nats')
    return import(new URL('../../peers/nats-endpoint.ts', import.meta.url).href)
  return subject === 'tls' ? import('./tls-endpoint.ts') : import('./nodosum-endpoint.ts')
}

/**
 * The load is an open loop. A fixed number of calls at uniformly random times is as bursty as a Poisson process,
 * but spreads the idle cost over equally many calls in every run.
 */
async function load(ms: number): Promise<Reply> {
  const { index, traffic } = setup
  const { call, processes, perSecond, kilobytes } = traffic
  const share = (perSecond * ms) / 1_000 / processes
  const calls = Math.round(share * (index + 1)) - Math.round(share * index)
  const peers = Array.from({ length: processes }, (_, at) => at).filter((at) => at !== index)
  const template = invoiceOf(kilobytes)
  const errors: string[] = []
  const callOnce = async (invoice: Invoice): Promise<void> => {
    try {
      await endpoint[call](invoice, peers[Math.floor(Math.random() * peers.length)] as number)
      if (call === 'request') onArrival(invoice)
    } catch (error) {
      errors.push(String(error))
    }
  }
  const startMs = nowMs()
  const pending = [sleep(ms)]
  for (const dueMs of Float64Array.from(
    { length: calls },
    () => startMs + Math.random() * ms,
  ).sort()) {
    const waitMs = dueMs - nowMs()
    if (waitMs > 0) await sleep(waitMs)
    // A timer may fire up to a millisecond early.
    pending.push(callOnce({ ...template, dueMs: Math.min(dueMs, nowMs()) }))
  }
  await Promise.all(pending)
  return { reply: 'loaded', calls, errors }
}

handleCommands<Command, Reply>(async (command) => {
  switch (command.command) {
    case 'start':
      setup = command.setup
      endpoint = await (await moduleOf(setup.subject)).open(setup, onArrival)
      return { reply: 'started', broker: endpoint.broker }
    case 'see':
      while (endpoint.isReady?.() === false) await sleep(100)
      return { reply: 'seen' }
    case 'count':
      return { reply: 'counted', connections: endpoint.connections?.() }
    case 'load':
      return load(command.ms)
    case 'collect':
      return { reply: 'collected', latenciesMs: latenciesMs.splice(0) }
    case 'close':
      return process.exit()
  }
})
