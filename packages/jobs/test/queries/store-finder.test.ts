import { NodosumError } from '@nodosum/kernel'
import type { Directory } from '@nodosum/messaging'
import { expect, it } from 'vitest'
import { JobInspector } from '../../src/queries/job-inspector.ts'
import { JobLists } from '../../src/queries/job-lists.ts'
import type { QueryFrame } from '../../src/queries/query-table.ts'
import { StoreFinder } from '../../src/queries/store-finder.ts'
import type { JobChannel } from '../../src/workers/job-channel.ts'

const [own, other] = ['aaaaaaaa', 'bbbbbbbb']

interface Peer {
  /** The id of its shared store. */
  readonly store?: string
  readonly state?: string
  /** Replaces its answers. */
  readonly fault?: () => Promise<never>
}

const frozen = () => new Promise<never>(() => undefined)
const rejecting = (code: NodosumError['code']) => () => Promise.reject(new NodosumError(code, code))

/** The job API of the node `self`, which uses the store `own`. Each store has one waiting job. */
function jobsWith(peers: Record<string, Peer>, { hasMembership = true } = {}) {
  const nodes: Record<string, Peer> = { self: { store: own }, ...peers }
  const processes = Object.entries(nodes).map(([nodeId, { store, state = 'alive' }]) => {
    const applications = ['nodosum.store', ...(store ? [`nodosum.store.${store}`] : [])]
    return { nodeId, state, applications }
  })
  const members = (id: string) =>
    processes
      .filter(({ state, applications }) => state === 'alive' && applications.includes(id))
      .map(({ nodeId }) => nodeId)
  const view = hasMembership
    ? { members, processes: () => processes }
    : { candidates: () => Object.keys(nodes) }
  const request = async (node: string, { verb }: QueryFrame) => {
    const { store, fault } = nodes[node] as Peer
    await fault?.()
    const counts = { waiting: 1, delayed: 0, running: 0, retrying: 0, dead: 0, oldestDueMs: 1 }
    return verb === 'identify' ? store : [{ application: 'mail', ...counts }]
  }
  const dependencies = {
    directory: { self: 'self', ...view } as unknown as Directory,
    channel: { request } as unknown as JobChannel,
    sharedId: () => own,
    answerHere: async () => null,
    codec: null as never,
    timeoutMs: 1_000,
  }
  const lists = new JobLists(dependencies, new StoreFinder(dependencies))
  return {
    waiting: async () => (await lists.count())[0]?.waiting,
    inspector: new JobInspector(dependencies as never),
  }
}

it('does not wait for a frozen node if another node has its store', async () => {
  const { waiting } = jobsWith({
    a: { store: own, fault: frozen },
    b: { store: other, fault: frozen },
    c: { store: other },
  })
  expect(await waiting()).toBe(2)
})

it('names a failed node only if no live node has its store', () => {
  const { inspector } = jobsWith({
    a: { store: own, state: 'failed' },
    b: { store: other, state: 'failed' },
    c: { state: 'left' },
  })
  expect(inspector.unreachable()).toEqual([{ node: 'b', reason: 'failed' }])
})

it('reads each store of fixed peers once, also while a peer is down', async () => {
  const down = { store: own, fault: rejecting('ERR_NODOSUM_REQUEST_TIMEOUT') }
  const peers = { a: { store: own }, b: { store: other }, c: { store: other }, down }
  expect(await jobsWith(peers, { hasMembership: false }).waiting()).toBe(2)
})
