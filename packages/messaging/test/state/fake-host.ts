import { type NodeId, parseNodeId, seededRandom } from '@nodosum/kernel'
import { type SimulatedScheduler, simulatedScheduler } from '@nodosum/testkit'
import type { Directory } from '../../src/ports.ts'
import { rendezvousOwner } from '../../src/routing/rendezvous.ts'
import { type Entry, EntryTable } from '../../src/state/entry-table.ts'
import type { Prepare, Pull } from '../../src/state/messages.ts'
import { Peers } from '../../src/state/peers.ts'
import type { StateCounters, StateHost, StateMember } from '../../src/state/types.ts'

export type Lost = ReturnType<NonNullable<Directory['lost']>>[number]

export function newCounters(): StateCounters {
  return {
    uses: 0,
    loads: 0,
    evicted: 0,
    expired: 0,
    invalidated: 0,
    sent: 0,
    received: 0,
    lost: 0,
    rejected: 0,
  }
}

/** Returns a key that the first node owns, that passes to the second without it, and so on. */
export function keyRanking(...nodes: string[]): string {
  for (let index = 0; index < 1_000; index++) {
    const key = `key-${index}`
    if (nodes.every((node, at) => rendezvousOwner(key, nodes.slice(at)) === node)) return key
  }
  throw new Error(`no key ranks the nodes as ${nodes.join()}`)
}

/** The surroundings of the state on node `b`. The test sets the members and answers for them. */
export class FakeHost {
  readonly scheduler: SimulatedScheduler = simulatedScheduler({ startMs: 100_000 })
  readonly table: EntryTable = new EntryTable(100, newCounters())
  readonly members: Map<string, StateMember> = new Map()
  readonly counters = { refutations: 0 }
  readonly host: StateHost
  readonly peers: Peers
  lost: Lost[] = []
  isCutOff = false
  isJoining = false
  wallOffsetMs = 0
  reportAway: () => void = () => undefined
  answer: (node: string, request: Prepare | Pull) => unknown = () => undefined
  /** As in the real directory, this is the same array until a member changes. */
  #candidates: readonly NodeId[] = []

  constructor(nodes: readonly string[]) {
    const { scheduler, members } = this
    const directory = {
      candidates: () => this.#candidates,
      members: (application: string) => this.#running(application, 'alive', 'suspect', 'draining'),
      bootId: (node: string) => members.get(node)?.bootId,
      isPresent: (node: string) => !['failed', 'left'].includes(members.get(node)?.state ?? 'left'),
      isCutOff: () => this.isCutOff,
      lost: () => this.lost,
    }
    Object.defineProperty(directory, 'isJoining', { get: () => this.isJoining })
    this.host = {
      application: 'carts',
      pauseMs: 1_000,
      environment: {
        self: 'b',
        bootId: 'b1',
        directory,
        drain: { owners: directory.candidates },
        access: null,
        random: seededRandom(1),
        idleWatch: { notify: () => undefined },
        messageBytesMax: 100,
        scheduler: {
          nowMs: () => scheduler.nowMs(),
          wallMs: () => scheduler.wallMs() + this.wallOffsetMs,
          after: scheduler.after.bind(scheduler),
        },
      },
      membership: {
        members: () => [...members.values()],
        counters: this.counters,
        onAway: (listener: () => void) => {
          this.reportAway = listener
        },
      },
      channel: () => ({ request: this.#request.bind(this) }),
    } as unknown as StateHost
    this.peers = new Peers(this.host)
    for (const node of nodes) this.set(node, 'alive')
  }

  set(node: string, state: string, changes: Partial<StateMember> = {}): StateMember {
    const applications = ['carts', this.peers.channelId]
    const member = {
      nodeId: parseNodeId(node),
      bootId: `${node}1`,
      state,
      applications,
      ...changes,
    }
    this.members.set(node, member)
    this.#candidates = this.#running('carts', 'alive', 'suspect')
    return member
  }

  store(key: string): Entry {
    return Object.assign(this.table.add(key) as Entry, { value: 7, isLoaded: true })
  }

  /** Whether the next call for this key would find a value. */
  has(key: string): boolean {
    return this.table.get(key)?.isStale === false
  }

  #running(application: string, ...states: string[]): NodeId[] {
    return [...this.members.values()]
      .filter(
        ({ state, applications }) => states.includes(state) && applications.includes(application),
      )
      .map(({ nodeId }) => nodeId)
      .sort()
  }

  #request(
    node: string,
    request: Prepare | Pull,
    { signal }: { signal: AbortSignal },
  ): Promise<unknown> {
    return new Promise((resolve, reject) => {
      signal.addEventListener('abort', () => reject(new Error('cancelled')))
      Promise.resolve(this.answer(node, request)).then(resolve, reject)
    })
  }
}
