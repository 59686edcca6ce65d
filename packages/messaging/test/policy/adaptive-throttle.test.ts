import { expect, it } from 'vitest'
import { pass, TestCluster } from '../cluster.ts'

/** A server that can answer 50 requests a second, and a caller. */
function overloadable() {
  const cluster = new TestCluster()
  const caller = cluster.node('caller')
  const server = cluster.node('server', { handlerConcurrencyMax: 1, requestQueueMax: 4 })
  server.orders.onRequest(
    () => new Promise((resolve) => cluster.scheduler.after(20, () => resolve(null))),
  )
  /** Resolves with the number of calls for each outcome. */
  const offer = async (perTick: number, tickMs: number, forMs: number) => {
    const outcomes: Record<string, number> = {}
    const count = (outcome: string): void => {
      outcomes[outcome] = (outcomes[outcome] ?? 0) + 1
    }
    for (let ms = 0; ms < forMs; ms += tickMs) {
      for (let each = 0; each < perTick; each++) {
        caller.orders.request('server', null).then(
          () => count('answered'),
          (error) => count(error.code),
        )
      }
      await pass(cluster, tickMs)
    }
    await pass(cluster, 200)
    return outcomes
  }
  return { server, offer }
}

it('sends an overloaded peer few of the calls that it would reject, and all once it recovers', async () => {
  const { server, offer } = overloadable()
  const { answered = 0, ...failures } = await offer(20, 10, 2_000)
  expect(answered).toBeGreaterThan(95)
  expect(failures).toEqual({ ERR_NODOSUM_OVERLOAD: 4_000 - answered })
  expect(server.counts.received).toBeLessThan(700)
  expect(await offer(1, 30, 600)).toEqual({ answered: 20 })
})

it('sends every call to a peer that rejects few', async () => {
  const { server, offer } = overloadable()
  const { ERR_NODOSUM_OVERLOAD: rejected } = await offer(1, 10, 2_000)
  expect(rejected).toBeGreaterThan(50)
  expect(server.counts.received).toBe(200)
})
