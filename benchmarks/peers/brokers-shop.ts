/** The shop on Redis, BullMQ and NATS, without TLS. Its jobs are added after the commit, so a crash can lose them. */
import { setTimeout as sleep } from 'node:timers/promises'
import { connect } from '@nats-io/transport-node'
import { Queue, Worker } from 'bullmq'
import { Redis } from 'ioredis'
import { Ledger } from '../../apps/cli/src/load-test/shop/ledger.ts'
import {
  followedCustomers,
  Order,
  randomCustomer,
  rateWindowMs,
  subscribers,
} from '../../apps/cli/src/load-test/shop/order.ts'
import type { OpenBrokers } from '../src/whole-app/shop-process.ts'

const lockMs = 10_000
const lockRetryMs = 20
/** Redis's documented way to release only one's own lock. */
const unlock = `if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end`

const encode = (order: Order): string => JSON.stringify(Order.parse(order))

export const open: OpenBrokers = async (pool, { schema, brokers }) => {
  const ledger = new Ledger(pool, schema)
  const connection = new Redis({
    host: '127.0.0.1',
    port: brokers?.redis,
    maxRetriesPerRequest: null,
  })
  const nats = await connect({ servers: `127.0.0.1:${brokers?.nats}`, noAsyncTraces: true })
  const defaultJobOptions = { removeOnComplete: true }
  const queues = subscribers.map((name) => new Queue(name, { connection, defaultJobOptions }))
  const workers = subscribers.map(
    (name) =>
      new Worker(name, ({ data }) => ledger.recordJob(Order.parse(data), name), {
        connection,
        concurrency: 5,
      }),
  )
  nats.subscribe('quote', {
    queue: 'prices',
    callback: (_error, message) => {
      Order.parse(message.json())
      message.respond('5')
    },
  })
  for (let count = 0; count < followedCustomers; count++)
    nats.subscribe(`live.${randomCustomer()}`, {
      callback: (_error, message) => void Order.parse(message.json()),
    })
  await Promise.all([nats.flush(), ...[...queues, ...workers].map((one) => one.waitUntilReady())])
  process.once('SIGTERM', async () => {
    await Promise.all([nats.drain(), ...workers.map((worker) => worker.close())])
    process.exit()
  })
  return {
    steps: {
      limit: ({ customer }) =>
        connection
          .multi()
          .incr(`hits:${customer}`)
          .pexpire(`hits:${customer}`, rateWindowMs, 'NX')
          .exec(),
      cart: ({ customer }) => connection.hincrby(`cart:${customer}`, 'items', 1),
      price: (order) => nats.request('quote', encode(order), { timeout: 5_000 }),
      async lock({ id, customer }) {
        const key = `lock:${customer}`
        while ((await connection.set(key, id, 'PX', lockMs, 'NX')) === null)
          await sleep(lockRetryMs)
        await connection.eval(unlock, 1, key, id)
      },
      async save(order) {
        await ledger.save(order)
        await Promise.all(queues.map((queue) => queue.add('handle', Order.parse(order))))
      },
      publish: async (order) => nats.publish(`live.${order.customer}`, encode(order)),
    },
    meet: async () => undefined,
    counts: () => ({ messages: {}, suspicions: 0 }),
  }
}
