/** A subject is a system under test that carries messages from one process to another. */

/** The workload of one round. */
export type Work =
  /** One-way messages, sent as fast as they are accepted. */
  | { readonly kind: 'oneway'; readonly ms: number; readonly bytes: number }
  /** Requests with a fixed number in flight; `object` sends an object instead of bytes, and `contract` validates it. */
  | {
      readonly kind: 'request' | 'object' | 'contract'
      readonly ms: number
      readonly bytes: number
      readonly inFlight: number
    }
  /** The same with durable messages. The round ends when the last handler has run. */
  | {
      readonly kind: 'stored'
      readonly ms: number
      readonly bytes: number
      readonly inFlight: number
    }
  | OrdersWork
  | BusyWork
  | JobsWork
  | SparseJobsWork
  | SchedulesWork
  | JobPageWork
  | JobCallsWork
  | TenantsWork
  | WebWork
  /** The memory of `count` topic subscriptions, each with its own key and handler. */
  | { readonly kind: 'subscriptions'; readonly count: number }
  /** Concurrent callers, each of which repeatedly acquires and releases a separate lock. */
  | { readonly kind: 'lock'; readonly ms: number; readonly inFlight: number }
  /** Messages or requests sent one at a time, up to 1,000 per second, so that each finds both ends idle. */
  | {
      readonly kind: 'alone'
      readonly ms: number
      readonly bytes: number
      readonly isRequest: boolean
    }
  /** Open-loop requests, by default at half of the rate reached with 64 in flight. */
  | {
      readonly kind: 'latency'
      readonly ms: number
      readonly bytes: number
      readonly perSecond?: number
    }
  /** A cluster of `nodes` processes, from start to shutdown. */
  | { readonly kind: 'cluster'; readonly ms: number; readonly nodes: number }
  | LanesWork
  /** An idle cluster of `peers` + 1 processes. `entry` is the URL of another version of `nodosum`. */
  | {
      readonly kind: 'idle'
      readonly ms: number
      readonly peers: number
      readonly hasAdmin: boolean
      readonly entry?: string | undefined
    }
  /** Four idle nodes on PostgreSQL. `release` is the directory of another version. */
  | { readonly kind: 'idle-store'; readonly ms: number; readonly release?: string | undefined }
  /** `import` and `createNode` in a new process. With `restMs`, the result is its resident memory after that time. */
  | { readonly kind: 'start'; readonly entry?: string | undefined; readonly restMs?: number }
  /** A subject-specific measurement over `count` items. */
  | { readonly kind: 'own'; readonly count: number }

/** Typed requests with a fixed number in flight. Each sends an order, and gets it back. */
export interface OrdersWork {
  readonly kind: 'orders'
  readonly ms: number
  readonly inFlight: number
  readonly items: number
  /** Whether the order has fields that its schema does not declare. */
  readonly hasExtra: boolean
}

/** One node calls random peers with orders at random times, and half of all calls come in. Only that node is measured. */
export interface BusyWork {
  readonly kind: 'busy'
  readonly ms: number
  readonly items: number
  readonly perSecond: number
}

/** Each of `nodes` processes opens `lanesPerPeer` new lanes to every other. */
export interface LanesWork {
  readonly kind: 'lanes'
  readonly nodes: number
  readonly lanesPerPeer: number
}

/** Jobs from one producer to two workers, for about `ms` until the last handler has run. */
export interface JobsWork {
  readonly kind: 'jobs'
  readonly ms: number
  readonly bytes: number
  readonly inFlight: number
  /** Whether the jobs in flight are enqueued with one call. */
  readonly isBulk: boolean
}

/** Single jobs at random times, on three nodes that each enqueue and work. */
export interface SparseJobsWork {
  readonly kind: 'sparse-jobs'
  readonly ms: number
  readonly bytes: number
  /** The rate of all nodes together. */
  readonly perSecond: number
  /** Whether the caller gives each job an id of its own. */
  readonly hasIds: boolean
}

/** `count` daily schedules on PostgreSQL. */
export interface SchedulesWork {
  readonly kind: 'schedules'
  /**
   * - `cpu`: the database's CPU time while stored schedules idle for `ms`.
   * - `due`: the time to start a tenth of the stored schedules, which are all due in `ms`.
   * - `statements`: the statements of a node whose declared schedules idle for `ms`.
   */
  readonly measure: 'cpu' | 'due' | 'statements'
  readonly count: number
  readonly ms: number
}

/** Reads the page of the newest jobs for `ms`, while `waiting` jobs wait. */
export interface JobPageWork {
  readonly kind: 'job-page'
  readonly waiting: number
  readonly ms: number
}

/** Job calls, each timed by itself. */
export interface JobCallsWork {
  readonly kind: 'job-calls'
  /**
   * - `calls`: all calls, with a backlog of `size` jobs.
   * - `dead`: only the last failure and the retry of that backlog.
   * - `steps`, `postponed-steps`: one job with `size` steps, whose statements are counted.
   * - `emit`: `size` events for `subscribers`, each in a transaction whose statements are counted. `emit-id` gives each an id.
   * - `children`: one job with `size` children, whose results it adds up.
   * - `rate`: `size` jobs of a tenant with a rate.
   */
  readonly script:
    | 'calls'
    | 'dead'
    | 'steps'
    | 'postponed-steps'
    | 'emit'
    | 'emit-id'
    | 'children'
    | 'rate'
  readonly size: number
  readonly subscribers?: number
}

/** A limited tenant has a backlog. A round counts its jobs for `ms`, or waits for those of some small `tenants`. */
export type TenantsWork = { readonly kind: 'tenants'; readonly backlog: number } & (
  | { readonly ms: number }
  | { readonly tenants: number }
)

/** Three servers that share events or counters, through Nodosum or Redis. */
export interface WebWork {
  readonly kind: 'web'
  readonly load: 'publish' | 'publish-bytes' | 'socket-io' | 'rate-limit'
  readonly ms: number
}

/** The receiving process. It echoes the payload of each request. */
export interface Server {
  /** The address for the sender, or null if both ends are in the sending process. */
  readonly address: unknown
  /** The broker's process, whose CPU time counts as the receiver's. */
  readonly brokerPid?: number | undefined
  close(): Promise<void>
}

/** The sending process. A subject omits the methods that it does not support. */
export interface Client {
  /** Sends a message. If it returns a promise, await it before sending the next one. */
  send?(payload: Buffer): Promise<unknown> | undefined
  request?(payload: Buffer): Promise<unknown>
  /** Sends a durable message. Resolves when it is acknowledged. */
  store?(payload: Buffer): Promise<unknown>
  /** Sends a request with an object of this encoded size. */
  requestObject?(bytes: number): Promise<unknown>
  /** Sends the same object through a contract, which validates the payload and the reply. */
  call?(bytes: number): Promise<unknown>
  /** Returns a function that makes one call of the workload. */
  orderCall?(work: OrdersWork): () => Promise<unknown>
  /** Resolves with the number of calls, and the CPU time for each. */
  busy?(work: BusyWork): Promise<{ readonly count: number; readonly value: number }>
  /** Acquires and releases a lock. */
  lock?(name: string): Promise<unknown>
  own?(count: number): Promise<OwnResult>
  close(): Promise<void>
}

export interface OwnResult {
  /** In the unit of the case. */
  readonly value: number
  /** Additional values for the result's `meta`. */
  readonly more: Readonly<Record<string, number>>
}

/** `directory` is empty, shared by both processes, and removed afterwards. */
export interface Subject {
  /** @param onMessage is called for each message without a reply */
  serve(directory: string, onMessage: () => void): Promise<Server>
  /** @param onMessage the same, for subjects that have both ends in the sending process */
  connect(directory: string, address: unknown, onMessage: () => void): Promise<Client>
}
