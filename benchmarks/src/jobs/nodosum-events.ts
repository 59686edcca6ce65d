import type { JobCallsWork } from '../subject.ts'
import { type CallScript, HandledJobs } from './call-meter.ts'
import { startProxy } from './counting-proxy.ts'
import {
  eventSubscribers,
  inTransactions,
  jobOfSubscriber,
  subscriberNames,
} from './event-queue.ts'
import type { Job, JobQueue, QueueSettings } from './job-queue.ts'
import { load, payload, prepareNode } from './nodosum-queue.ts'

interface Variant {
  /** The directory of another version. */
  readonly release?: string | undefined
  readonly schema?: typeof payload
}

/** Each subscriber is a contract of its own. Without `handle`, the node only emits. */
async function startNode(
  settings: QueueSettings,
  count: number,
  handle?: (job: Job) => unknown,
  { release, schema = payload }: Variant = {},
) {
  const { contract, createNode, event, job } = await load<typeof import('nodosum')>(
    'nodosum',
    release,
  )
  const placed = event('benchmark.placed', { payload: schema })
  const subscribers = subscriberNames(count).map((name) =>
    contract(name, { run: job({ on: placed }) }),
  )
  const applications = subscribers.flatMap((subscriber, at) =>
    handle === undefined
      ? []
      : subscriber.implement({ run: async (one) => void (await handle(jobOfSubscriber(at, one))) }),
  )
  const options = await prepareNode('postgres', settings, release)
  return { placed, node: await createNode({ ...options, subscribers, applications }) }
}

export function nodosumEvents(kind: 'plain' | 'transaction' | 'id', variant?: Variant): JobQueue {
  return {
    async startProducer(settings) {
      const { node, placed } = await startNode(settings, eventSubscribers, undefined, variant)
      return kind === 'transaction'
        ? inTransactions(settings, (one, transaction) => node.emit(placed, one, { transaction }))
        : {
            enqueue: (one) =>
              node.emit(placed, one, kind === 'id' ? { id: `${one.id}` } : undefined),
          }
    },
    async startWorker(settings, handle) {
      await startNode(settings, eventSubscribers, handle, variant)
    },
  }
}

/** Counts on the wire what the caller's connection sends for an event, besides its BEGIN and COMMIT. */
export function emitStatements(settings: QueueSettings): CallScript {
  let script: CallScript | undefined
  return async (work, meter) => {
    script ??= await startCounting(settings, work)
    await script(work, meter)
  }
}

async function startCounting(
  settings: QueueSettings,
  { script, subscribers = eventSubscribers }: JobCallsWork,
): Promise<CallScript> {
  const handled = new HandledJobs()
  const { node, placed } = await startNode(settings, subscribers, ({ id }) => handled.add(id))
  const { port, totals } = await startProxy('postgres', settings.port)
  const { enqueue } = inTransactions({ ...settings, port }, (one, transaction) =>
    node.emit(placed, one, { transaction, id: script === 'emit-id' ? `${one.id}` : undefined }),
  )
  let nextId = 0
  return async ({ size }, meter) => {
    const before = totals.statements
    for (let at = 0; at < size; at++, nextId += subscribers) await enqueue({ id: nextId, text: '' })
    await handled.take(size * subscribers, async () => (await node.jobs.count()).length === 0)
    meter.more.statements = (totals.statements - before) / size - 2
  }
}
