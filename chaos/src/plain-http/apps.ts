/** Apps that three servers can run at two thirds of their capacity. */
import { setTimeout as sleep } from 'node:timers/promises'
import PQueue from 'p-queue'

export const serverCount = 3
/** The default timeout of a request, which the HTTP client gets too. */
export const timeoutMs = 5_000

/** What a handler knows. Both subjects get the same calls, and a repeated call has the same `draw`. */
export interface Call {
  /** A random number from 0 to 1. */
  readonly draw: number
  /** The index of the server. */
  readonly server: number
  /** How much of the run has passed, from 0 to 1. */
  readonly progress: number
}

export interface Route {
  readonly perSecond: number
  /** How many calls arrive together. Single calls arrive at random. */
  readonly burst?: number
  readonly isIdempotent?: boolean
  readonly handle: (call: Call) => Promise<unknown>
}

export interface App {
  readonly says: string
  readonly routes: Readonly<Record<string, Route>>
}

/** Each server has ten connections. As with pg.Pool, a query waits for one and cannot be cancelled. */
const pool = new PQueue({ concurrency: 10 })
const query = (ms: number): Promise<unknown> => pool.add(() => sleep(ms))
const hang = (): Promise<unknown> => sleep(300_000)
const isOutage = ({ progress }: Call): boolean => progress > 0.15 && progress < 0.65

/** Blocks the event loop without using CPU, so that apps can run side by side. */
async function compute(ms: number): Promise<void> {
  await sleep(5)
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
}

let stall: Promise<unknown> | null = null

const list: Route = { perSecond: 100, handle: () => query(200) }

export const apps: Readonly<Record<string, App>> = {
  slow: {
    says: 'an idempotent query takes 2 s',
    routes: { report: { perSecond: 10, isIdempotent: true, handle: () => query(2_000) } },
  },
  waiting: {
    says: '1,050 calls at a time wait 3 s for another service',
    routes: { ask: { perSecond: 350, handle: () => sleep(3_000) }, list },
  },
  uneven: {
    says: 'an idempotent query takes 50 ms, and one in ten 2 s',
    routes: {
      search: {
        perSecond: 80,
        isIdempotent: true,
        handle: ({ draw }) => query(draw < 0.1 ? 2_000 : 50),
      },
    },
  },
  'uneven-cpu': {
    says: 'a handler computes for 10 ms, and one in fifty for 500 ms',
    routes: { render: { perSecond: 100, handle: ({ draw }) => compute(draw < 0.02 ? 500 : 10) } },
  },
  'slow-server': {
    says: 'queries take 100 ms, and 140 ms on one server',
    routes: { list: { perSecond: 180, handle: ({ server }) => query(server === 0 ? 140 : 100) } },
  },
  bursts: {
    says: '1,000 queries of 100 ms arrive together',
    routes: { list: { perSecond: 200, burst: 1_000, handle: () => query(100) } },
  },
  'large-bursts': {
    says: '4,500 queries of 10 ms arrive together',
    routes: { list: { perSecond: 450, burst: 4_500, handle: () => query(10) } },
  },
  'cpu-bursts': {
    says: '500 calls that compute for 20 ms arrive together',
    routes: { render: { perSecond: 100, burst: 500, handle: () => compute(20) } },
  },
  'provider-hangs': {
    says: "one method's provider hangs for half of the run",
    routes: {
      pay: { perSecond: 90, handle: (call) => (isOutage(call) ? hang() : sleep(50)) },
      list,
    },
  },
  'provider-fails': {
    says: 'it fails at once instead',
    routes: {
      pay: {
        perSecond: 90,
        handle: (call) => (isOutage(call) ? Promise.reject(new Error('refused')) : sleep(50)),
      },
      list,
    },
  },
  'tenant-hangs': {
    says: "a third of one method's calls hang",
    routes: {
      sync: { perSecond: 150, handle: ({ draw }) => (draw < 1 / 3 ? hang() : sleep(50)) },
      list,
    },
  },
  'server-hangs': {
    says: 'the provider hangs for one server only',
    routes: {
      pay: {
        perSecond: 90,
        handle: (call) => (call.server === 0 && isOutage(call) ? hang() : sleep(50)),
      },
      list,
    },
  },
  'database-stalls': {
    says: 'the database stops for 3 s',
    routes: {
      list: {
        perSecond: 200,
        handle: ({ progress }) =>
          pool.add(async () => {
            if (progress > 0.3) stall ??= sleep(3_000)
            await stall
            await sleep(100)
          }),
      },
    },
  },
}
