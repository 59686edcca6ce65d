/** What happens to a cluster before or while the guarantees are checked. Each history proves itself. */
import { expect } from 'vitest'
import { delay, fastForward, until } from './clock.ts'
import { type Cluster, newNameOf } from './cluster.ts'
import { padding, shop } from './guarantees.ts'
import { workspaceLibrary } from './libraries.ts'
import { provePath } from './proofs.ts'
import type { Setup } from './setups.ts'

export interface Checks {
  /** Starts all guarantees in one turn of the event loop, so that each finds the cluster as it is now. */
  once(): Promise<void>
  /** Checks each guarantee again and again until the restarts are over. */
  during(restarts: Promise<void>): Promise<void>
}

const idleMs = 2 * 3_600_000
/** How long the receiver stays blocked after the checks have started. */
const backlogMs = 500

type History = (cluster: Cluster, checks: Checks) => Promise<void>

export const histories: Readonly<Record<Setup['history'], History>> = {
  fresh: (_, checks) => checks.once(),

  async idle(cluster, checks) {
    const { sender, receiver } = cluster
    const sessions = () =>
      sender.node.streams().sessions.filter(({ peer }) => peer === receiver.node.id)
    await checks.once()
    expect(sessions()).not.toEqual([])
    const changes: string[] = []
    sender.node.on('member', ({ kind, member }) => changes.push(`${member.nodeId} ${kind}`))
    const startMs = Date.now()
    await fastForward(idleMs)
    expect(Date.now() - startMs).toBeGreaterThanOrEqual(idleMs)
    expect(changes, 'changes of members while idle').toEqual([])
    // The session of a node with itself never ends.
    if (sender !== receiver) expect(sessions()).toEqual([])
    await checks.once()
  },

  async backlog(cluster, checks) {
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
  },

  async 'rolling restart'(cluster, checks) {
    await provePath(cluster)
    const before = cluster.processes.map(({ node }) => node.bootId)
    const restartAll = async (): Promise<void> => {
      for (const [position, process] of [...cluster.processes.entries()].reverse()) {
        await cluster.stop(process)
        await cluster.startAt(position, process.node.id)
        await cluster.settle()
      }
    }
    await checks.during(restartAll())
    for (const { node } of cluster.processes) expect(before).not.toContain(node.bootId)
    await checks.once()
  },

  async 'new names'(cluster, checks) {
    await checks.once()
    const before = [...cluster.processes]
    await Promise.all(
      before.map(({ node }, position) => cluster.startAt(position, newNameOf(node.id))),
    )
    await cluster.converge()
    cluster.voters = cluster.voters.map(newNameOf)
    await cluster.sender.node.changeVoters(cluster.voters)
    await Promise.all(before.map((process) => cluster.stop(process)))
    await cluster.settle()
    const names = before.map(({ node }) => newNameOf(node.id))
    await until('only new names are left', () =>
      cluster.processes.every(({ node }) => `${node.application('shop').nodes()}` === `${names}`),
    )
    await checks.once()
  },

  async 'mixed releases'(cluster, checks) {
    const errors = await Promise.all(
      cluster.processes.map(({ node }) =>
        node.request(shop.echo, null, { to: 'absent', timeoutMs: 1 }).catch((error) => error),
      ),
    )
    expect(cluster.sender.library).toBe(workspaceLibrary)
    expect((errors.at(-1) as Error).stack).toContain('/releases/6894512')
    await checks.once()
  },
}
