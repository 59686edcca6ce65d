/** The parts of the app that only real processes have. They need no database of the app's own; see `ledger.ts` for those that do. */
import { setTimeout as sleep } from 'node:timers/promises'
import { isNodosumError, type Lease, type Node } from 'nodosum'
import type { Feature, Host } from './app.ts'
import { news, type Task } from './contracts.ts'
import { diskNodeIds, singletonName } from './records.ts'

const sampleEveryMs = 20
const atomicDeadlineMs = 2_000
const askAgainMs = 20

/** The machine's monotonic clock, which all processes share. */
function nowMs(): number {
  return Number(process.hrtime.bigint()) / 1e6
}

/** Records a holding again and again until its signal aborts, because a killed or frozen holder cannot report its end. */
export async function sampleHolding(
  host: Host,
  name: string,
  { token, signal }: Pick<Lease, 'token' | 'signal'>,
): Promise<void> {
  const sinceMs = nowMs()
  // The clock is read before the signal, so a pause in between cannot lengthen the interval.
  for (let seenMs = sinceMs; !signal.aborted; seenMs = nowMs()) {
    host.record({ type: 'holding', name, token, sinceMs, seenMs })
    await sleep(sampleEveryMs)
  }
}

export function singleton(host: Host): Feature {
  return {
    serve: (node) =>
      void node.singleton(singletonName, (turn) => sampleHolding(host, singletonName, turn)),
  }
}

/** Records the members that the replica sees. */
export function views(host: Host): Feature {
  return {
    serve(node) {
      const recordView = (): void => {
        const alive = node
          .members()
          .flatMap(({ nodeId, state }) => (state === 'alive' ? nodeId : []))
        host.record({ type: 'view', nodeId: node.id, alive })
      }
      node.on('member', recordView)
      recordView()
    },
  }
}

export function registers(host: Host): Feature {
  const update = async (node: Node, { id, workMs }: Task): Promise<void> => {
    const register = node.register<string>('settings')
    const readMs = nowMs()
    const { version: expected, value = null } = await register.get()
    const read = { startMs: readMs, endMs: nowMs(), wrote: null, version: expected, value }
    host.record({ type: 'register', seen: { ...read, outcome: 'done' } })
    await sleep(workMs)
    const call = { startMs: nowMs(), wrote: id, expected }
    try {
      const { isSet, version, value = null } = await register.compareAndSet(expected, id)
      const result = { version, value, changedTo: isSet ? version : null, endMs: nowMs() }
      host.record({
        type: 'register',
        seen: { ...call, ...result, outcome: isSet ? 'done' : 'not' },
      })
    } catch (error) {
      const outcome = isNodosumError(error, 'ERR_NODOSUM_NO_QUORUM') ? 'not' : 'unknown'
      host.record({ type: 'register', seen: { ...call, endMs: nowMs(), outcome } })
      throw error
    }
    host.record({ type: 'effect', id })
  }
  return { calls: { 'register update': update } }
}

/** A call resolves if its broadcast was committed, and otherwise rejects. */
export function atomicBroadcasts(host: Host, nodeId: string | undefined): Feature {
  const broadcast = async (node: Node, task: Task): Promise<void> => {
    try {
      await node.broadcastAtomic(news.said, task, { to: diskNodeIds, deadlineMs: atomicDeadlineMs })
    } catch (error) {
      if (!isNodosumError(error, 'ERR_NODOSUM_TX_IN_DOUBT')) throw error
      if ((await outcomeOf(node, String(error.details.id))) !== 'committed') throw error
    }
  }
  return {
    applications: [
      news.implement({
        said: ({ id }) => host.record({ type: 'effect', id, step: nodeId }),
      }),
    ],
    calls: { 'atomic broadcast': broadcast },
  }
}

/** The outcome is unknown while the majority of the voters is down. */
async function outcomeOf(node: Node, transaction: string): Promise<string> {
  for (;;) {
    try {
      return await node.outcomeOf(transaction)
    } catch {
      await sleep(askAgainMs)
    }
  }
}
