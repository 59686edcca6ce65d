import { setTimeout as sleep } from 'node:timers/promises'
import type { Invoice } from '../../../apps/cli/src/load-test/invoice.ts'
import type { EverydayCase } from './cases.ts'

/** What a process needs to take part in a cluster. */
export interface Setup {
  readonly subject: string
  readonly traffic: EverydayCase
  readonly index: number
  readonly host: string
  readonly directory: string
  /** The module to import as `nodosum`. */
  readonly entry: string
  readonly secret: string
  readonly tls: { readonly cert: string; readonly key: string; readonly ca: string }
  readonly broker?: Endpoint['broker']
  /** The members to contact first. Default: the first process. */
  readonly seeds?: readonly number[] | undefined
}

export type ChannelKind = 'topic' | 'room'

/** Publishes and subscriptions by key. */
export interface Channel {
  /** Resolves to the function that ends the subscription. */
  subscribe(key: string, receive: (invoice: Invoice) => void): Promise<() => unknown>
  publish(key: string, invoice: Invoice): Promise<unknown>
  /** Resolves when the broker knows all subscriptions so far. */
  flush?(): Promise<unknown>
}

/** One process's end of a subject. */
export interface Endpoint {
  /** The server that the first process has started, if the subject needs one. */
  readonly broker?: { readonly port: number; readonly pid: number | undefined } | undefined
  /** Whether this process knows all others. */
  isReady?(): boolean
  /** The number of direct connections, if the subject reports it. */
  connections?(): number
  /** How often this process has seen a member become suspect. */
  suspicions?(): number
  /** The members that this process knows to be alive. */
  members?(): readonly number[]
  hubs?(): readonly number[] | undefined
  drain?(): Promise<unknown>
  /** @param onProblem receives gaps and errors */
  channel?(kind: ChannelKind, onProblem: (problem: unknown) => void): Promise<Channel>
  request(invoice: Invoice, peer: number): Promise<unknown>
  message(invoice: Invoice, peer: number): Promise<unknown>
  publish(invoice: Invoice): Promise<unknown>
}

export type Open = (setup: Setup, onArrival: (invoice: Invoice) => void) => Promise<Endpoint>

/** The handler of a request, which is the same for every subject. */
export function review(invoice: Invoice, { handlerMs }: EverydayCase): Promise<Invoice> {
  return sleep(handlerMs, invoice)
}

/** Each cluster has a network namespace to itself, so the ports from this one on are free. */
export const firstPort = 7_000
/** Long enough that a slow first contact shows as latency rather than as a failure. */
export const timeoutMs = 30_000
