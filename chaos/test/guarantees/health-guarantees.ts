/** The guarantees of `node.health()`. */
import { expect } from 'vitest'
import { until } from './clock.ts'
import { type Guarantee, needsStore } from './guarantee.ts'
import { tasks } from './job-application.ts'

export const healthGuarantees: readonly Guarantee[] = [
  {
    name: 'a stuck job is named by its worker, which stays ready, until the job ends',
    rejection: needsStore,
    needsSameNodes: true,
    async check({ node, cluster, processes }) {
      const reporters = () =>
        processes
          .map((process) => process.node)
          .filter((one) => JSON.stringify(one.health()).includes('1 job of tasks/brief has run'))
      const end = Promise.withResolvers<void>()
      let worker: string | undefined
      const payload = cluster.tasks.payloadFor((_context, id) => {
        worker = id
        return end.promise
      })
      await node.enqueue(tasks.brief, payload)
      try {
        await until('the job is named', () => reporters().length > 0)
        expect(reporters().map(({ id }) => id)).toEqual([worker])
        expect(reporters()[0]?.readiness().status).toBe('ok')
      } finally {
        end.resolve()
      }
      await until('the problem has cleared', () => reporters().length === 0)
    },
  },
]
