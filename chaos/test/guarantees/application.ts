/** The application that every node runs. Its handlers record each run in a journal. */
import type * as nodosum from 'nodosum'
import { z } from 'zod'
import { delay } from './clock.ts'

const Job = z.object({
  id: z.string(),
  /** Number of runs in which the handler throws before it succeeds. */
  failures: z.number().optional(),
  /** The handler waits while the journal blocks this name. */
  gate: z.string().optional(),
  padding: z.string().optional(),
  /** The handler queues for its node's only database connection, and holds it for this long. */
  queryMs: z.number().optional(),
  /** On this node, the query takes ten times as long. */
  slowNode: z.string().optional(),
})
type Job = z.infer<typeof Job>

/** Each release has its own `contract`, so each node builds the contracts with its library. */
export function contractsOf({ contract, message, request, streaming }: typeof nodosum) {
  const methods = () => ({
    ask: request({ input: Job, output: z.number() }),
    echo: request({ input: z.unknown(), output: z.unknown() }),
    tell: message({ payload: Job }),
    enqueue: message({ payload: Job, guarantee: 'at-least-once' }),
    show: message({ payload: z.object({ id: z.string(), value: z.unknown() }) }),
    repeat: streaming({
      input: Job.extend({ items: z.array(z.unknown()) }),
      item: z.unknown(),
    }),
  })
  return {
    shop: contract('shop', methods()),
    /** With access rules, only nodes named `auditor-*` may call it. */
    vault: contract('vault', methods()),
  }
}

/** The payload of an event tells each subscriber what to do. */
const Order = z.object({ billing: Job, search: Job })

/** An event and its subscribers. */
export function eventsOf({ contract, event, job }: typeof nodosum) {
  const placed = event('orders.placed', { payload: Order })
  const subscriber = () => job({ on: placed, redeliveryMinMs: 20 })
  const billing = contract('billing', { invoice: subscriber() })
  const search = contract('search', { index: subscriber() })
  return { placed, billing, search, subscribers: [billing, search] }
}

/** One run of a handler. */
export interface Run {
  readonly node: string
  /** Differs between two starts of one node. */
  readonly process: symbol
  /** Position among all runs of the cluster. */
  readonly order: number
  readonly startedMs: number
  readonly value: unknown
  isFinished: boolean
}

/** Records the handler runs of all nodes, independently of the code under test. */
export class Journal {
  readonly #runs = new Map<string, Run[]>()
  readonly #gates = new Map<string, Promise<void>>()
  #count = 0

  runs(id: string): readonly Run[] {
    return this.#runs.get(id) ?? []
  }

  /** The nodes on which a handler has finished with this id, sorted, with repeats. */
  finishedOn(id: string): readonly string[] {
    return this.runs(id)
      .flatMap(({ node, isFinished }) => (isFinished ? [node] : []))
      .sort()
  }

  /** Blocks the handlers of jobs with this gate on one node. Returns the function that unblocks them. */
  block(gate: string, node: string): () => void {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#gates.set(`${gate} ${node}`, promise)
    return resolve
  }

  /** The handlers of one process. After `isDead`, none of them finishes. */
  implement(library: typeof nodosum, node: string, isDead: () => boolean, hasSearch: boolean) {
    const process = Symbol(node)
    let busyUntilMs = 0
    const handle = async (job: Job, value?: unknown): Promise<number> => {
      const { id, failures = 0, gate, queryMs, slowNode } = job
      if (isDead()) throw new Error('the process is dead')
      const run: Run = {
        node,
        process,
        order: this.#count++,
        startedMs: Date.now(),
        value,
        isFinished: false,
      }
      const runs = [...this.runs(id), run]
      this.#runs.set(id, runs)
      await this.#gates.get(`${gate} ${node}`)
      if (queryMs !== undefined) {
        busyUntilMs = Math.max(busyUntilMs, Date.now()) + (node === slowNode ? 10 : 1) * queryMs
        await delay(busyUntilMs - Date.now())
      }
      if (isDead()) throw new Error('the process is dead')
      if (runs.length <= failures) throw new Error('planned failure')
      run.isFinished = true
      return run.order
    }
    const { shop, vault } = contractsOf(library)
    const handlers: Parameters<typeof shop.implement>[0] = {
      ask: (job) => handle(job),
      echo: (value) => value,
      tell: async (job) => void (await handle(job)),
      enqueue: async (job, { headers }) => void (await handle(job, headers['request-id'])),
      show: async ({ id, value }) => void (await handle({ id }, value)),
      async *repeat({ items, ...job }) {
        await handle(job)
        yield* items
      },
    }
    const { billing, search } = eventsOf(library)
    return [
      shop.implement(handlers),
      vault.implement(handlers),
      billing.implement({ invoice: async (order) => void (await handle(order.billing)) }),
      ...(hasSearch
        ? [search.implement({ index: async (order) => void (await handle(order.search)) })]
        : []),
    ]
  }
}
