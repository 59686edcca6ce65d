/** The traffic of a measured cluster. */
import { runWork } from './run-work.ts'

export const payloadBytes = 128
export const connectsInFlight = 4

export type TrafficCommand =
  | { readonly command: 'resources' }
  /** Sends to all peers round-robin. */
  | { readonly command: 'send'; readonly ms: number }
  /** Responds when this many messages have arrived since the start. */
  | { readonly command: 'expect'; readonly total: number }
  | { readonly command: 'close' }

export type TrafficReply =
  | { readonly reply: 'ready' | 'done' }
  | {
      readonly reply: 'resources'
      readonly cpuUs: number
      readonly rssBytes: number
    }
  | {
      readonly reply: 'sent'
      readonly startedNs: bigint
      readonly counts: ReadonlyMap<string, number>
    }
  | { readonly reply: 'received'; readonly atNs: bigint }

/** Each process contacts half of the ring, which gives one connection per pair. */
export function peersToContact(self: string, others: readonly string[]): string[] {
  const ring = [self, ...others].sort()
  const at = ring.indexOf(self)
  // Of two processes that face each other on the ring, only the first contacts the other.
  const count = (2 * at < ring.length ? ring.length : ring.length - 1) >> 1
  return [...ring, ...ring].slice(at + 1, at + 1 + count)
}

/** @param sendTo returns a promise if the sender must wait for buffer space */
export async function sendRoundRobin(
  peers: readonly string[],
  ms: number,
  sendTo: (peer: string, payload: Uint8Array) => Promise<unknown> | undefined,
): Promise<TrafficReply> {
  const others = peers.map((to) => ({ to, count: 0 }))
  let turn = 0
  const send = (payload: Uint8Array): Promise<unknown> | undefined => {
    const other = others[turn++ % others.length] as { to: string; count: number }
    other.count += 1
    return sendTo(other.to, payload)
  }
  const close = async (): Promise<void> => undefined
  const { startedNs } = await runWork({ send, close }, { kind: 'oneway', ms, bytes: payloadBytes })
  return { reply: 'sent', startedNs, counts: new Map(others.map(({ to, count }) => [to, count])) }
}

export function resourcesReply(): Extract<TrafficReply, { reply: 'resources' }> {
  const { user, system } = process.cpuUsage()
  return { reply: 'resources', cpuUs: user + system, rssBytes: process.memoryUsage.rss() }
}
