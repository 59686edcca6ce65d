import { expect, it } from 'vitest'
import { z } from 'zod'
import { contract, job } from '../../src/index.ts'
import { createTestCluster } from '../../src/testing/index.ts'

const dayMs = 86_400_000
const mail = contract('mail', { send: job({ payload: z.string() }) })

it.each([true, false])(
  'skips to delayed jobs and ticks, with sharedStore: %s',
  async (sharedStore) => {
    const runs: string[] = []
    const applications = [mail.implement({ send: (what) => void runs.push(what) })]
    await using cluster = await createTestCluster({
      nodes: ['a', 'b', 'c'],
      time: 'virtual',
      applications,
      sharedStore,
    })
    const node = cluster.node('a')
    // Virtual time starts on 1 January.
    const cron = '0 0 31 1 *'
    node.schedule('report', { cron }, () => void runs.push('report'))
    await cluster.run(node.enqueue(mail.send, 'reminder', { delayMs: 30 * dayMs }))
    if (sharedStore)
      await cluster.run(node.jobs.setSchedule(mail.send, 'digest', { id: 'acme', cron }))
    await cluster.skip(29 * dayMs)
    expect(runs).toEqual([])
    await cluster.skip(dayMs + 5_000)
    expect(runs.sort()).toEqual([...(sharedStore ? ['digest'] : []), 'reminder', 'report'])
    expect(node.members().map(({ state }) => state)).toEqual(['alive', 'alive', 'alive'])
    await expect(cluster.skip(Number.NaN)).rejects.toThrow('not NaN')
  },
  60_000,
)

it('cannot skip real time', async () => {
  await using cluster = await createTestCluster({ nodes: ['a'] })
  await expect(cluster.skip(dayMs)).rejects.toThrow("needs time: 'virtual'")
})
