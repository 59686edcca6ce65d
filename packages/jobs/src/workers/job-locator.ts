import {
  type ApplicationId,
  isNodosumError,
  type NodeId,
  NodosumError,
  type StoredMessage,
} from '@nodosum/kernel'
import { BoundedMap, type TableSizes } from '@nodosum/kernel/internal'
import { membersOf } from '@nodosum/messaging/internal'
import type { Located } from '../engine/workers.ts'
import { type Host, sendSettled } from './job-channel.ts'

const batchMax = 256
const timeoutMs = 1_000

/** A member that has not answered for this long, although it counts as alive, no longer holds jobs up. */
const silenceMaxMs = 60_000
const silentNodesMax = 1_024
const givenUpMax = 1_024

/** From the holder of a lapsed claim: asks which of these attempts a node runs, has finished or holds. */
export interface LocateRequest {
  readonly kind: 'locate'
  /** `hasCrashed`: an earlier attempt was given up, and may still be running. It ends if the sender was its holder. */
  readonly jobs: readonly (readonly [id: string, attempt: number, hasCrashed?: boolean])[]
}

/** The ids that a node runs or has run, and those whose claim it holds. */
export interface LocateReply {
  readonly found: readonly string[]
  readonly held: readonly string[]
}

interface LocatorDependencies extends Pick<Host, 'directory' | 'scheduler' | 'self' | 'channel'> {
  storePeers(): readonly NodeId[]
}

export type SoughtJob = Pick<StoredMessage, 'id' | 'application' | 'attempts'> &
  Partial<Pick<StoredMessage, 'failures'>> & { readonly isLost?: boolean }

type Lookup = readonly [SoughtJob, (located: Located) => void]

/** Asks an application's workers whether they are still running the attempts whose claim has lapsed. */
export class JobLocator {
  readonly #dependencies: LocatorDependencies
  /** The lookups of this event loop turn. */
  readonly #lookups: Lookup[] = []
  readonly #silent = new BoundedMap<NodeId, { sinceMs: number; lastMs: number }>(silentNodesMax)
  /** By unreachable worker: the attempts that follow those which were given up without asking it. */
  readonly #givenUp = new BoundedMap<NodeId, LocateRequest['jobs']>(silentNodesMax)

  constructor(dependencies: LocatorDependencies) {
    this.#dependencies = dependencies
  }

  locate(message: SoughtJob): Promise<Located> {
    const { directory, scheduler } = this.#dependencies
    return new Promise((resolve) => {
      if (directory.isJoining === true) return resolve('unknown')
      if (this.#lookups.push([message, resolve]) > 1) return
      scheduler.immediate(() => {
        for (const [application, all] of Map.groupBy(
          this.#lookups.splice(0),
          ([one]) => one.application,
        )) {
          while (all.length > 0)
            void this.#lookUp(application as ApplicationId, all.splice(0, batchMax))
        }
      })
    })
  }

  /** Tells a worker that has returned which attempts were given up. They may occupy the slots that their jobs need. */
  heardFrom(worker: NodeId): void {
    const jobs = this.#givenUp.get(worker)
    if (jobs === undefined) return
    this.#givenUp.delete(worker)
    void this.#ask(worker, { kind: 'locate', jobs })
  }

  countTables(tables: TableSizes): void {
    tables.add('job_caches', this.#givenUp)
    tables.add('job_caches', this.#silent)
  }

  async #lookUp(application: ApplicationId, lookups: readonly Lookup[]): Promise<void> {
    const { directory, storePeers, channel } = this.#dependencies
    const peers = storePeers()
    const nodes = [...new Set([...membersOf(directory, application), ...peers])]
    const jobs = lookups.map(
      ([{ id, attempts, failures = [] }]) =>
        [id, attempts, failures.some(({ isCrash }) => isCrash)] as const,
    )
    const replies = await Promise.all(
      nodes.map((node) => this.#ask(node, { kind: 'locate', jobs })),
    )
    const next: LocateRequest['jobs'][number][] = []
    for (const [{ id, attempts, isLost }, resolve] of lookups) {
      const worker = nodes.find((_, index) => replies[index]?.found.includes(id))
      if (nodes.some((node, index) => replies[index]?.held.includes(id) && peers.includes(node)))
        resolve('held')
      else if (worker !== undefined)
        resolve({
          attach: () => this.#attach(worker, application, id),
          settled: () => sendSettled(channel, worker, id, timeoutMs),
        })
      else if (replies.includes(null)) resolve('unknown')
      else {
        resolve('gone')
        if (isLost) next.push([id, attempts + 1, true])
      }
    }
    if (next.length === 0) return
    for (const node of directory.unreachable?.(application) ?? [])
      this.#givenUp.setNewest(
        node,
        [...(this.#givenUp.get(node) ?? []), ...next].slice(-givenUpMax),
      )
  }

  /** Returns null if the node's answer is needed but missing. */
  async #ask(node: NodeId, request: LocateRequest): Promise<LocateReply | null> {
    const { channel, directory, scheduler } = this.#dependencies
    try {
      const { found, held } = (await channel.request(node, request, { timeoutMs })) as LocateReply
      this.#silent.delete(node)
      return { found: [...found], held: [...held] }
    } catch (error) {
      if (isNodosumError(error, 'ERR_NODOSUM_SHUT_DOWN')) return null
      const lastMs = scheduler.nowMs()
      const before = this.#silent.get(node)
      const sinceMs =
        before !== undefined && lastMs - before.lastMs < silenceMaxMs ? before.sinceMs : lastMs
      this.#silent.setNewest(node, { sinceMs, lastMs })
      // Without failure detection, silence is all that a dead node shows.
      const mayBeAlive = directory.members !== undefined && directory.isPresent(node)
      return mayBeAlive && lastMs - sinceMs < silenceMaxMs ? null : { found: [], held: [] }
    }
  }

  async #attach(worker: NodeId, application: ApplicationId, id: string): Promise<void> {
    try {
      await this.#dependencies.channel.sendUntilHandled(worker, { kind: 'attach', application, id })
    } catch (error) {
      const { code, message, details } = error as NodosumError
      const isOutcome = details?.node !== undefined && code !== 'ERR_NODOSUM_PEER_DRAINING'
      if (isOutcome || code === 'ERR_NODOSUM_DELIVERY_UNKNOWN') throw error
      // A worker rejects control messages only while it is closing.
      const isClosing = code === 'ERR_NODOSUM_PEER_DRAINING'
      const cause = isClosing ? new NodosumError('ERR_NODOSUM_SHUT_DOWN', message) : error
      throw new NodosumError('ERR_NODOSUM_DELIVERY_UNKNOWN', message, { cause })
    }
  }
}
