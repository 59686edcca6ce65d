import { onTestFinished } from 'vitest'
import { z } from 'zod'
import {
  contract,
  type MessageContext,
  message,
  type Node,
  request,
  streaming,
} from '../../packages/nodosum/src/index.ts'
import { type AddNode, addNodeKey } from '../../packages/nodosum/src/testing/add-node.ts'
import { createTestCluster } from '../../packages/nodosum/src/testing/index.ts'

export const task = z.object({ n: z.number(), ms: z.number(), pad: z.string().optional() })
export const work = contract('work', {
  note: message({ payload: task }),
  ask: request({ input: task, output: z.string() }),
  rows: streaming({ input: task, item: z.number() }),
})
export const range = (count: number) => Array.from({ length: count }, (_, n) => n)

interface Settings {
  /** The nodes whose id starts with `worker` run the contract, five messages at a time. */
  nodes: string[]
  /** Runs in a handler, after its work. */
  after?: (n: number, context: MessageContext, node: Node) => unknown
  state?: object
  concurrency?: number
}

/** A cluster on virtual time with default options, and the records of its handlers and logs. */
export async function shop({ nodes, after, state, concurrency = 5 }: Settings) {
  const done: { n: number; by: string; id: string }[] = []
  const aborted: number[] = []
  const logs: Record<string, unknown>[] = []
  const sleep = (ms: number, signal?: AbortSignal) =>
    new Promise<void>((resolve, reject) => {
      cluster.scheduler.after(ms, resolve)
      signal?.addEventListener('abort', () => reject(signal.reason as Error))
    })
  const options = (by: string) => {
    const handle = async ({ n, ms }: z.infer<typeof task>, context: MessageContext) => {
      await sleep(ms, context.signal).catch((error: unknown) => {
        aborted.push(n)
        throw error
      })
      await after?.(n, context, cluster.node(by))
      done.push({ n, by, id: context.messageId })
    }
    const implementation = work.implement(
      {
        note: handle,
        ask: (input, context) => handle(input, context).then(() => by),
        async *rows({ n, ms }, { signal }) {
          for (let row = 0; row < n; row++) yield await sleep(ms, signal).then(() => row)
        },
      },
      { handlerConcurrencyMax: concurrency, ...(state && { state: state as never }) },
    )
    const warn = (fields: object) => void logs.push({ by, ...fields })
    const logger = { debug() {}, info() {}, warn, error: warn, child: () => logger }
    return { logger, applications: by.startsWith('worker') ? [implementation] : [] }
  }
  const cluster = await createTestCluster({ time: 'virtual', nodes, options })
  onTestFinished(() => cluster.close())
  await cluster.advance(3_000)
  const add = Reflect.get(cluster, addNodeKey) as AddNode
  return {
    cluster,
    done,
    aborted,
    sleep,
    handled: () => done.map(({ n }) => n).sort((a, b) => a - b),
    logged: (event: string) => logs.filter((one) => one.event === event),
    add: (id: string) => cluster.run(add(id, { client: id.startsWith('script') })),
    /** Drains and closes a node. */
    stop: async (id: string, deadlineMs?: number) => {
      const node = cluster.node(id)
      const report = await node.drain({ deadlineMs })
      await node.close()
      return report
    },
  }
}
