import { NodosumError } from '@nodosum/kernel'
import type { AdminNode, ClusterJobs } from '../ports.ts'

/**
 * Adapts a process that has the cluster's database, but no connection to a member.
 *
 * @param onReplay receives each replay of dead letters, which the process has to await before it exits
 */
export function storeOnlyNode(
  node: AdminNode,
  nodeId: string,
  onReplay: (replay: Promise<number>) => void,
): AdminNode {
  const self = { nodeId, bootId: nodeId, addresses: [], tags: {}, applications: [] }
  return {
    ...node,
    members: () => [{ ...self, state: 'alive' }],
    jobs: withoutWorkers(node.jobs),
    openDeadLetters: async (peer, matches) => {
      const box = await node.openDeadLetters(peer, matches)
      if (box === null) return null
      return {
        ...box,
        replay: (options) => {
          const replay = box.replay(options)
          if (options.dryRun !== true) onReplay(replay)
          return replay
        },
      }
    },
  }
}

/** Refuses to stop a running job, because its handler would continue and could no longer be found. */
function withoutWorkers(jobs: ClusterJobs): ClusterJobs {
  const stop = async (messageId: string): Promise<boolean> => {
    if (await jobs.cancel(messageId)) return true
    if ((await jobs.get(messageId))?.state !== 'running') return false
    const message = `job ${messageId} is running, and only a connection to its worker can abort it; set NODOSUM_SECRET`
    throw new NodosumError('ERR_NODOSUM_NOT_CONNECTED', message)
  }
  return new Proxy(jobs, {
    get: (target, name: keyof ClusterJobs) => (name === 'stop' ? stop : target[name]?.bind(target)),
  })
}
