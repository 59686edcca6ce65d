// @module-tag ci
import { expect } from 'vitest'
import { delay, until } from './clock.ts'
import { describeHistory } from './describe-history.ts'
import { padding, shop } from './shop.ts'

/** How long the receiver stays blocked after the checks have started. */
const backlogMs = 500

describeHistory('backlog', async (cluster, checks) => {
  const { node } = cluster.sender
  const to = cluster.receiver.node.id
  const unblock = cluster.journal.block('backlog', to)
  const ids: string[] = []
  const nextJob = () => ({ id: `backlog ${ids.length}`, gate: 'backlog' })
  while (cluster.setup.store !== 'no store' && ids.length < 100) {
    const job = nextJob()
    await node.send(shop.enqueue, job, { to })
    ids.push(job.id)
  }
  await node.request(shop.echo, null, { to })
  const fillLane = async (): Promise<never> => {
    for (;;) {
      const job = { ...nextJob(), padding }
      await node.send(shop.tell, job, { to, timeoutMs: 200 })
      ids.push(job.id)
    }
  }
  await expect(fillLane()).rejects.toMatchObject({ code: 'ERR_NODOSUM_BACKPRESSURE' })
  await Promise.all([checks.once(), delay(backlogMs).then(unblock)])
  await until('the backlog is handled', () =>
    ids.every((id) => cluster.journal.finishedOn(id).length > 0),
  )
})
