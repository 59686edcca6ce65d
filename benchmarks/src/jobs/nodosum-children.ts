/** Times one job with children, from its enqueue to its result. */
import { contract, job, type Node } from 'nodosum'
import { z } from 'zod'
import { type CallMeter, HandledJobs, statementsOf } from './call-meter.ts'
import { jobsOf, paddingFor, workerSlots } from './job-queue.ts'
import { payload } from './nodosum-queue.ts'

const family = contract('family', {
  parent: job({ payload: z.number(), result: z.number() }),
  child: job({ payload, result: z.number() }),
})

export async function runChildren(node: Node, size: number, meter: CallMeter): Promise<void> {
  const handled = new HandledJobs()
  let runs = 0
  node.implement(
    family.implement(
      {
        async parent(count, { children }) {
          runs += 1
          const results = await children('all', family.child, () => jobsOf(count, paddingFor(128)))
          return results.filter((result, at) => result === at).length
        },
        child({ id }) {
          handled.add(id)
          return id
        },
      },
      { handlerConcurrencyMax: workerSlots },
    ),
  )
  const run = async (): Promise<number> =>
    node.jobs.result(family.parent, (await node.enqueue(family.parent, size)).id)
  meter.costs['family-statements'] = await statementsOf(() => meter.perJob('child', size, run))
  meter.costs['parent-runs'] = runs
  await handled.take(size, async () => true)
}
