/** Finds the stores of a cluster and the nodes that can read each, for `node.jobs` and the admin API. */

import { isNodosumError, type NodeId } from '@nodosum/kernel'
import type { Directory } from '@nodosum/messaging'
import { membersOf } from '@nodosum/messaging/internal'
import { type JobChannel, sharedStoreApplication } from '../workers/job-channel.ts'
import { frameOf, isChange, type JobQuery } from './query-table.ts'

/** The applications that nodes with a store announce, for handoffs. */
const memoryStoreApplication = 'nodosum.store.memory'
const storeApplications = ['nodosum.store', 'nodosum.store.encrypted', memoryStoreApplication]

/** Matches the `sharedStoreApplication` of a PostgreSQL store. */
const announcedStore = /^nodosum\.store\.([0-9a-f]{8})$/

const probeTimeoutMs = 5_000

/** Each node of a silent database takes a whole statement timeout to fail. */
const readersMax = 3

export interface FoundStore {
  /** The id of a shared store, or `@` and the id of the store's node. */
  readonly id: string
  /** The nodes to ask, in this order. Never empty. */
  readonly nodes: readonly [NodeId, ...NodeId[]]
  /** Why none of them has identified the store; null if one has. */
  readonly error: Error | null
}

/** The members that announce one store. */
interface Announced {
  readonly id: string
  readonly nodes: NodeId[]
}

export interface StoreFinderDependencies {
  readonly directory: Directory
  readonly channel: JobChannel
  /** The id of this node's store, if it is shared. */
  sharedId(): string | null
}

export class StoreFinder {
  readonly #dependencies: StoreFinderDependencies

  constructor(dependencies: StoreFinderDependencies) {
    this.#dependencies = dependencies
  }

  /** This node, and the live nodes that have a store. */
  nodes(): NodeId[] {
    const { directory, sharedId } = this.#dependencies
    const own = sharedId()
    const announced = [...storeApplications, ...(own === null ? [] : [sharedStoreApplication(own)])]
    return [...new Set([directory.self, ...announced.flatMap((id) => membersOf(directory, id))])]
  }

  /** The members that have not left but cannot be asked, and whose store no live node shares. */
  unreachable(): { readonly node: NodeId; readonly reason: string }[] {
    const live = new Set<string>(this.nodes())
    const readable = new Set(this.#announced().map(({ id }) => id))
    const isDurable = (id: string): boolean =>
      id !== memoryStoreApplication && storeApplications.includes(id)
    return (this.#dependencies.directory.processes?.() ?? [])
      .filter(({ nodeId, state }) => state !== 'left' && !live.has(nodeId))
      .filter(({ applications = [] }) => applications.some(isDurable))
      .filter(({ applications }) => !readable.has(sharedIdOf(applications) ?? ''))
      .map(({ nodeId, state }) => ({
        node: nodeId as NodeId,
        reason: state === 'failed' ? 'failed' : 'its certificate is rejected',
      }))
  }

  /** Resolves with the stores of the live nodes, by id. */
  async all(timeoutMs?: number): Promise<FoundStore[]> {
    const found = (await Promise.all(this.each(timeoutMs))).filter((one) => one !== null)
    return found.sort((one, other) => (one.id < other.id ? -1 : 1))
  }

  /** Like `all`, but a silent node delays only its own promise. Null stands for no further store. */
  each(timeoutMs: number = probeTimeoutMs): Promise<FoundStore | null>[] {
    const seen = new Set<string>()
    return this.#announced().map(async (announced) => {
      const store = await this.#identify(announced, timeoutMs)
      if (store === null || seen.has(store.id)) return null
      seen.add(store.id)
      return store
    })
  }

  /** Asks one node of the store after another, until one answers. @throws the first node's error */
  async ask(store: FoundStore, query: JobQuery, timeoutMs: number): Promise<unknown> {
    const { channel, directory, sharedId } = this.#dependencies
    if (store.error !== null) {
      // Fixed peers announce no store id. A silent one is taken to share this node's database.
      const isSilentFixedPeer = directory.members === undefined && store.nodes[0] !== directory.self
      if (isSilentFixedPeer && sharedId() !== null) return null
      throw store.error
    }
    const changesOneJob = isChange(query) && 'id' in query
    const errors: unknown[] = []
    for (const node of store.nodes.slice(0, readersMax)) {
      try {
        const answer = await channel.request(node, frameOf(query), { timeoutMs })
        // A node that failed may still have made the change, so only a success counts after it.
        if (errors.length === 0 || !changesOneJob || answer) return answer
        break
      } catch (error) {
        if (isNodosumError(error, 'ERR_NODOSUM_ACL_DENIED')) throw error
        errors.push(error)
        // Another node's count would lack the jobs that this one has changed.
        if ('dryRun' in query && !query.dryRun) throw error
      }
    }
    throw errors[0]
  }

  /** Groups the live nodes by the shared store that they announce. This node comes first. */
  #announced(): Announced[] {
    const { directory, sharedId } = this.#dependencies
    const ids = new Map<string, string | null>(
      directory.processes?.().map(({ nodeId, applications }) => [nodeId, sharedIdOf(applications)]),
    )
    const own = sharedId()
    if (own !== null) {
      const peers = directory.members?.(sharedStoreApplication(own)) ?? []
      for (const node of [directory.self, ...peers]) ids.set(node, own)
    }
    const groups = Map.groupBy(this.nodes(), (node) => ids.get(node) ?? `@${node}`)
    return [...groups].map(([id, nodes]) => ({ id, nodes }))
  }

  /** The node that responds first is put first, so that no query waits for a frozen one. */
  async #identify({ id, nodes }: Announced, timeoutMs: number): Promise<FoundStore | null> {
    const { channel, directory } = this.#dependencies
    const from = (first: NodeId): FoundStore['nodes'] => [
      first,
      ...nodes.filter((node) => node !== first),
    ]
    const probe = async (node: NodeId): Promise<FoundStore | null> => {
      const answer = await channel.request(node, frameOf({ verb: 'identify' }), { timeoutMs })
      return answer === null ? null : { id: String(answer), nodes: from(node), error: null }
    }
    try {
      return await Promise.any((nodes[0] === directory.self ? [directory.self] : nodes).map(probe))
    } catch (error) {
      return { id, nodes: from(nodes[0] as NodeId), error: (error as AggregateError).errors[0] }
    }
  }
}

function sharedIdOf(applications: readonly string[] = []): string | null {
  return applications.flatMap((id) => announcedStore.exec(id)?.[1] ?? [])[0] ?? null
}
