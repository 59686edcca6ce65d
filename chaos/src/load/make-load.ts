import { setTimeout as pause } from 'node:timers/promises'
import type { RecordedCalls } from '../delivery/recorded-calls.ts'
import { largePayload } from './large-payload.ts'
import { type Tally, TallyRecorder } from './tally.ts'

interface Requests {
  readonly to: string
  readonly forMs: number
  /** Also send an unconfirmed message with each request. */
  readonly withMessages: boolean
}

export type Carry = Requests & { readonly atOnce: number }
export type Offer = Requests & { readonly perSecond: number }
export type SendLarge = Pick<Requests, 'to' | 'forMs'> & { readonly bytes: number }

export interface LargeTally {
  readonly handled: number
  /** Counts of the other outcomes, by code. */
  readonly codes: Readonly<Record<string, number>>
  /** Outcome of a message one byte over the limit. */
  readonly oneByteMore: string
}

/** Large messages in flight per sender. */
const largeAtOnce = 4
/** Broadcasts per event loop turn, and the limit on pending broadcasts. */
const burst = 8
const openBroadcastsMax = 2_048
/** Pause after a buffer-full rejection. */
const backoffMs = 2
/** One in this many broadcasts waits for the handlers' outcomes. */
const confirmEvery = 4

/** Closed loop: keeps a fixed number of requests in flight. */
export async function carry(
  calls: RecordedCalls,
  { to, forMs, atOnce, withMessages }: Carry,
): Promise<Tally> {
  const keeper = new TallyRecorder()
  const startMs = performance.now()
  const ask = async (): Promise<void> => {
    while (performance.now() - startMs < forMs) {
      const dueMs = performance.now()
      keeper.offer()
      if (withMessages) calls.fire(to, 1)
      keeper.end(await calls.request(to), dueMs)
    }
  }
  await Promise.all(Array.from({ length: atOnce }, ask))
  return keeper.tally(performance.now() - startMs)
}

/**
 * Open loop: sends on schedule. A request delayed by a busy process is sent at once and timed from its due
 * time.
 */
export async function offer(
  calls: RecordedCalls,
  { to, forMs, perSecond, withMessages }: Offer,
  ceased: AbortSignal,
): Promise<Tally> {
  const keeper = new TallyRecorder()
  const startMs = performance.now()
  const asked = new Set<Promise<void>>()
  let made = 0
  while (performance.now() - startMs < forMs && !ceased.aborted) {
    const due = Math.floor(((performance.now() - startMs) * perSecond) / 1_000)
    for (; made < due; made += 1) {
      const dueMs = startMs + ((made + 1) * 1_000) / perSecond
      keeper.offer()
      if (withMessages) calls.fire(to, 1)
      const done = calls.request(to).then((outcome) => {
        keeper.end(outcome, dueMs)
        asked.delete(done)
      })
      asked.add(done)
    }
    await pause(1)
  }
  const offeredMs = performance.now() - startMs
  await Promise.all(asked)
  return keeper.tally(offeredMs)
}

/** Sends confirmed messages of this size on a bulk lane, a few at a time. */
export async function sendLarge(
  calls: RecordedCalls,
  { to, forMs, bytes }: SendLarge,
): Promise<LargeTally> {
  const codes: Record<string, number> = {}
  let handled = 0
  const untilMs = performance.now() + forMs
  const send = async (): Promise<void> => {
    do {
      const outcome = await calls.handled(to, (id) => largePayload(id, bytes))
      if (outcome === 'handled') handled += 1
      else codes[outcome] = (codes[outcome] ?? 0) + 1
    } while (performance.now() < untilMs)
  }
  await Promise.all(Array.from({ length: largeAtOnce }, send))
  const oneByteMore = await calls.handled(to, (id) => largePayload(id, bytes + 1))
  return { handled, codes, oneByteMore }
}

/** Broadcasts as fast as the node accepts; pauses only after rejections. */
export async function broadcastAll(calls: RecordedCalls, forMs: number): Promise<number> {
  const untilMs = performance.now() + forMs
  let made = 0
  let isRefused = false
  while (performance.now() < untilMs) {
    for (let at = 0; at < burst && calls.waiting < openBroadcastsMax; at += 1) {
      const confirm = made % confirmEvery === 0 ? 'handled' : 'accepted'
      made += 1
      void calls.broadcast(confirm).then((refused) => {
        if (refused > 0) isRefused = true
      })
    }
    if (isRefused || calls.waiting >= openBroadcastsMax) await pause(backoffMs)
    else await new Promise((resolve) => setImmediate(resolve))
    isRefused = false
  }
  return made
}
