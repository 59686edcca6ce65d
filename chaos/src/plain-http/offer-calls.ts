import { setTimeout as sleep } from 'node:timers/promises'
import { seededRandom } from '@nodosum/kernel'
import type { Route } from './apps.ts'

export interface RouteResult {
  readonly calls: number
  /** By error code. */
  readonly failed: Readonly<Record<string, number>>
  /** Of the calls that succeeded, from their scheduled time. */
  readonly p99Ms: number
}

/** Makes the calls of every route on a seeded schedule, whether or not they get answers. */
export async function offerCalls(
  routes: Readonly<Record<string, Route>>,
  { startMs, seconds }: { readonly startMs: number; readonly seconds: number },
  send: (route: string, draw: number) => Promise<unknown>,
): Promise<Record<string, RouteResult>> {
  const offer = async (name: string, { perSecond, burst = 1 }: Route): Promise<RouteResult> => {
    const random = seededRandom(1).stream(name)
    const calls: Promise<unknown>[] = []
    const latencies: number[] = []
    const failed: Record<string, number> = {}
    const fail = ({ code, message }: NodeJS.ErrnoException): void => {
      const cause = code?.replace('ERR_NODOSUM_', '') ?? message
      failed[cause] = (failed[cause] ?? 0) + 1
    }
    const gapMs = (): number =>
      (1_000 / perSecond) * (burst > 1 ? burst : -Math.log(1 - random.float()))
    for (let dueMs = startMs; dueMs < startMs + seconds * 1_000; dueMs += gapMs()) {
      const waitMs = dueMs - Date.now()
      if (waitMs > 0) await sleep(waitMs)
      for (let sent = 0; sent < burst; sent++)
        calls.push(send(name, random.float()).then(() => latencies.push(Date.now() - dueMs), fail))
    }
    await Promise.all(calls)
    const p99Ms = latencies.sort((a, b) => a - b)[Math.floor(latencies.length * 0.99)] ?? 0
    return { calls: calls.length, failed, p99Ms: Math.round(p99Ms) }
  }
  const all = Object.entries(routes).map(async ([name, route]) => [name, await offer(name, route)])
  return Object.fromEntries(await Promise.all(all))
}
