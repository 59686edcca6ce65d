/** The guarantees of `servedBy`. */
import { ownerOf } from 'nodosum'
import { expect } from 'vitest'
import { until } from './clock.ts'
import { each } from './each.ts'
import type { Guarantee } from './guarantee.ts'
import { hasSecret } from './setups.ts'
import { treasury } from './treasury.ts'

export const accessGuarantees = [
  {
    name: 'only the nodes that a rule names get requests, keys and jobs',
    appliesTo: (setup) => setup.access === 'rules' && !hasSecret(setup),
    needsSameNodes: true,
    async check(scene) {
      const { node, to, cluster } = scene
      await each(scene.newIds(4), async (key) => {
        expect(await node.request(treasury.ask, null)).toBe(node.id)
        expect(await node.request(treasury.ask, null, { to: ownerOf(key) })).toBe(node.id)
        if (cluster.setup.store === 'no store') return
        const { id } = await node.enqueue(treasury.book, null, { to: ownerOf(key) })
        const status = () => node.jobs.get(treasury.book, id)
        await until('the job has run', async () => (await status())?.state === 'completed')
        expect(await status()).toMatchObject({ result: node.id })
      })
      if (to === node.id) return
      await expect(node.request(treasury.ask, null, { to })).rejects.toMatchObject({
        code: 'ERR_NODOSUM_ACL_DENIED',
      })
    },
  },
] as const satisfies readonly Guarantee[]
