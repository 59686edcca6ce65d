/** The workloads of `--redis`. Each sets up its processes, and returns a function that runs a round. */
import type { Child } from '../child.ts'
import { HitLedger } from './hit-ledger.ts'
import type { Rooms } from './load.ts'
import type { Command, Reply } from './web-process.ts'

export type WebProcess = Child<Command, Reply>
export type RunRound = (ms: number) => Promise<{ readonly count: number; readonly seconds: number }>

const roomsPerSender = 10
/** Events per command to a sender: enough to make the cost of the commands negligible. */
const batchSizes = { publish: 4_096, socketIo: 256 }
const bytesPerMiB = 2 ** 20

export async function commandAll(
  processes: readonly WebProcess[],
  command: Command,
): Promise<void> {
  await Promise.all(processes.map((one) => one.request(command, 'done')))
}

export async function preparePublish(
  servers: readonly WebProcess[],
  isBytes: boolean,
): Promise<RunRound> {
  const [publishers, subscribers] = [servers.slice(0, 1), servers.slice(1)]
  const rooms = { sender: isBytes ? 'raw-bytes' : 'publisher', count: roomsPerSender, isBytes }
  await commandAll(subscribers, { command: 'subscribe', rooms })
  await commandAll(publishers, { command: 'start-publisher', rooms })
  return createEventRounds(publishers, subscribers, batchSizes.publish)
}

/** Each room has one client, on another server than its sender, so that every event needs the adapter. */
export async function prepareSocketIo(
  servers: readonly WebProcess[],
  clients: WebProcess,
): Promise<RunRound> {
  const roomsOf = (at: number): Rooms => ({
    sender: `server${at % servers.length}`,
    count: roomsPerSender,
  })
  const listening = await Promise.all(
    servers.map((one, at) => one.request({ command: 'listen', rooms: roomsOf(at) }, 'listening')),
  )
  for (const [at, { port }] of listening.entries()) {
    await clients.request({ command: 'connect', port, rooms: roomsOf(at + 1) }, 'done')
  }
  await commandAll(servers, { command: 'await-clients', count: servers.length * roomsPerSender })
  return createEventRounds(servers, [clients], batchSizes.socketIo)
}

export async function prepareRateLimit(servers: readonly WebProcess[]): Promise<RunRound> {
  await commandAll(servers, { command: 'start-limiter' })
  const ledger = new HitLedger()
  return async (ms) => {
    const startMs = performance.now()
    const replies = await Promise.all(
      servers.map((one) => one.request({ command: 'increment', ms }, 'hits')),
    )
    const seconds = (performance.now() - startMs) / 1_000
    return { seconds, count: ledger.settle(replies.map(({ hits }) => hits)) }
  }
}

/** Measures how much a server grows by `count` subscriptions, and then checks that each receives its event. */
export async function measureSubscriptions(
  publisher: WebProcess,
  subscriber: WebProcess,
  count: number,
): Promise<{ readonly retainedMiB: number; readonly residentMiB: number }> {
  const rooms = { sender: 'publisher', count }
  const before = await subscriber.request({ command: 'memory' }, 'memory')
  await subscriber.request({ command: 'subscribe', rooms }, 'done')
  const after = await subscriber.request({ command: 'memory' }, 'memory')
  await publisher.request({ command: 'start-publisher', rooms }, 'done')
  const sendBatch = createEventRounds([publisher], [subscriber], batchSizes.publish)
  for (let sent = 0; sent < count; sent += batchSizes.publish) await sendBatch(0)
  return {
    retainedMiB: (after.retained - before.retained) / bytesPerMiB,
    residentMiB: (after.resident - before.resident) / bytesPerMiB,
  }
}

/**
 * Paces the senders by what has arrived, with two batches in flight. Awaiting their calls would be unfair: Redis
 * resolves after a round trip, Nodosum when the message is queued, and `emit` returns no promise.
 */
function createEventRounds(
  senders: readonly WebProcess[],
  receivers: readonly WebProcess[],
  batchSize: number,
): RunRound {
  let sent = 0
  return async (ms) => {
    const [startMs, sentBefore] = [performance.now(), sent]
    do {
      await Promise.all([
        commandAll(senders, { command: 'send', count: batchSize }),
        commandAll(receivers, { command: 'await-events', count: sent }),
      ])
      sent += batchSize * senders.length
    } while (performance.now() < startMs + ms)
    await commandAll(receivers, { command: 'await-events', count: sent })
    return { count: sent - sentBefore, seconds: (performance.now() - startMs) / 1_000 }
  }
}
