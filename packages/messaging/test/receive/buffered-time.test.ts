import { describe, expect, it } from 'vitest'
import { SessionClock } from '../../src/session/session-clock.ts'
import { failure, gate, pass, settle, TestCluster } from '../cluster.ts'
import { shop, shopHandlers } from '../contracts/shop.ts'

/** Two nodes that have exchanged one request. */
async function pair() {
  const cluster = new TestCluster()
  const [a, b] = [cluster.node('a'), cluster.node('b')]
  const deadlines: (number | null)[] = []
  b.orders.onRequest((_, { deadlineMs }) => void deadlines.push(deadlineMs))
  const count = async function* (_: unknown, { deadlineMs }: { deadlineMs: number | null }) {
    deadlines.push(deadlineMs)
    yield 1
  }
  b.service.implement(shop.implement(shopHandlers({ count })))
  await a.orders.request('b', 0)
  deadlines.length = 0
  /** Leaves the frames of the calls in the buffer for a while. */
  const delay = async (ms: number, call: () => void) => {
    cluster.wire.holds = true
    call()
    await pass(cluster, ms)
    cluster.wire.holds = false
    cluster.end(a, b).wake()
    await settle()
  }
  return { cluster, a, b, deadlines, delay }
}

describe('time spent in buffers', () => {
  it('is deducted from the deadline of every request in a batch', async () => {
    const { cluster, a, deadlines, delay } = await pair()
    await pass(cluster, 10)
    await delay(600, () => {
      for (const timeoutMs of [1_000, 2_000, 3_000]) void a.orders.request('b', 0, { timeoutMs })
    })
    expect(deadlines.map((ms) => Math.floor(Number(ms) / 10) * 10)).toEqual([400, 1_400, 2_400])
  })

  it('keeps an expired request from running, even if its cancellation is behind it', async () => {
    const { cluster, a, b, deadlines, delay } = await pair()
    // On a real connection, the control lane may be read after the request lane.
    cluster.end(a, b).control.flush = () => undefined
    await delay(600, () => void failure(a.orders.request('b', 0, { timeoutMs: 300 })))
    expect(b.counts.received).toBe(2)
    expect(deadlines).toEqual([])
  })

  it('adds to the time in the queue, so that a request does not start once both exceed its timeout', async () => {
    const { cluster, a, b, delay } = await pair()
    const { opened, open } = gate()
    const started: unknown[] = []
    const slow = b.service.application('slow')
    slow.configure({ handlerConcurrencyMax: 1 })
    slow.onRequest((name) => {
      started.push(name)
      return opened
    })
    const call = (name: string, timeoutMs: number) =>
      failure(a.service.application('slow').request('b', name, { timeoutMs }))
    void call('first', 5_000)
    await pass(cluster, 10)
    // Without its cancellation, only the deadline can stop the request.
    cluster.end(a, b).control.flush = () => undefined
    await delay(600, () => void [call('expired', 1_000), call('in time', 2_000)])
    await pass(cluster, 600)
    open()
    await settle()
    expect(started).toEqual(['first', 'in time'])
  })

  it('is deducted from the deadline of a stream, which does not start once that has passed', async () => {
    const { a, deadlines, delay } = await pair()
    const open = (timeoutMs: number) =>
      failure(a.service.calls.stream(shop.count, { from: 1, to: 1 }, { to: 'b', timeoutMs }).next())
    await delay(600, () => void [open(300), open(1_000)])
    expect(deadlines.map((ms) => Math.floor(Number(ms) / 10) * 10)).toEqual([400])
  })
})

describe('SessionClock', () => {
  /** Sends a request that is answered at once. Returns the delay that the receiver measures. */
  function link() {
    const [sender, receiver] = [new SessionClock(), new SessionClock()]
    return (senderMs: number, receiverMs: number, isAnswered = true) => {
      const delayMs = receiverMs - receiver.received(sender.timestamp(senderMs), receiverMs)
      if (isAnswered) sender.answered(senderMs, senderMs + 1)
      return Math.max(0, Math.round(delayMs))
    }
  }

  it.each([-1e9, 0, 1e9])('measures a delay between clocks that differ by %i ms', (offsetMs) => {
    const send = link()
    expect(send(2e9, 2e9 + offsetMs)).toBe(0)
    expect(send(2e9 + 100, 2e9 + offsetMs + 905)).toBe(800)
  })

  it('does not mistake an hour of clock drift for a delay', () => {
    const send = link()
    send(0, 0)
    expect(send(3_600_000, 3_600_000 * 1.0004)).toBe(0)
  })

  it("recovers within one round trip after the sender's clock has stopped for a minute", () => {
    const send = link()
    send(1_000, 1_000)
    expect(send(2_000, 62_000)).toBeGreaterThan(59_000)
    expect(send(2_010, 62_010)).toBe(0)
  })

  it('keeps measuring a delay that lasts', () => {
    const [sender, receiver] = [new SessionClock(), new SessionClock()]
    receiver.received(sender.timestamp(0), 0)
    let delayMs = 0
    for (let nowMs = 1_000; nowMs < 600_000; nowMs += 100) {
      sender.answered(nowMs - 500, nowMs)
      delayMs = nowMs + 500 - receiver.received(sender.timestamp(nowMs), nowMs + 500)
    }
    expect(delayMs).toBeGreaterThan(190)
  })
})
