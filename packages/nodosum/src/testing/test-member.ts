import {
  type ClusterName,
  type Logger,
  type NodeId,
  NodosumError,
  type Random,
  type Scheduler,
  withSharedTimer,
} from '@nodosum/kernel'
import { SimulatedHost } from '@nodosum/testkit'
import type { Node } from '../api/node.ts'
import type { RunningNode } from '../api/running-node.ts'
import type { NodeOptions } from '../config/node-options.ts'
import { nodeOptions } from '../config/node-schema.ts'
import { startNode } from '../start/start-node.ts'
import type { NodePorts } from '../wiring/node-ports.ts'
import type { DeliveryBook } from './delivery-book.ts'
import type { MemoryNetwork } from './memory-network.ts'
import { testCredentials } from './test-credentials.ts'
import type { MemoryLocks, TestStores } from './test-stores.ts'
import { watchJobs, watchMessaging } from './watch-messaging.ts'

export const testPort = 6_969

/** Maximum duration of a pause. */
const pauseMaxMs = 86_400_000

export interface TestMemberDependencies {
  readonly id: NodeId
  readonly address: string
  readonly scheduler: Scheduler
  readonly hasManualClock?: boolean
  readonly random: Random
  readonly network: MemoryNetwork
  readonly book: DeliveryBook
  /** Holds the first epoch of the cluster's voters. Shared by all members. */
  readonly voterEpoch: { first?: number }
  readonly locks: MemoryLocks
  readonly stores?: TestStores
}

interface Running {
  readonly host: SimulatedHost
  readonly node: RunningNode
  readonly silence: () => void
  readonly stopSessions: () => Promise<void>
}

/** A simulated host in a test cluster, and its node if one is running. */
export class TestMember {
  readonly id: NodeId
  readonly address: string
  isPaused = false
  hasExited = false
  readonly #dependencies: TestMemberDependencies
  #running: Running | null = null
  #starts = 0

  constructor(dependencies: TestMemberDependencies) {
    this.id = dependencies.id
    this.address = dependencies.address
    this.#dependencies = dependencies
  }

  /** The running node, or null. */
  get node(): Node | null {
    return this.#running?.node ?? null
  }

  /** Starts a process with a node. Resolves when the node has joined. */
  async start(options: NodeOptions & { readonly logger: Logger }): Promise<Node> {
    const { network, book, voterEpoch, locks, stores } = this.#dependencies
    const host = this.#newHost()
    this.hasExited = false
    const process = host.start(() => undefined)
    let isKilled = false
    let silence = (): void => undefined
    const openLocks = () => locks.open(() => isKilled)
    const ports: NodePorts = {
      scheduler: withSharedTimer(process.scheduler),
      hasManualClock: this.#dependencies.hasManualClock,
      random: process.random,
      findCredentials: async ({ cluster }) =>
        testCredentials(this.id, cluster as ClusterName, process.scheduler),
      isFirstEpoch: async (epoch) => {
        voterEpoch.first ??= epoch
        return voterEpoch.first === epoch
      },
      openLocks,
      // Event loop delay is not monitored, because all nodes share one event loop.
      watch: (messaging) => watchMessaging(messaging, this.id, book),
      watchJobs: (jobs) => watchJobs(jobs, this.id, book),
      openNetwork: async (dependencies) => {
        const opened = await network.open(process, dependencies)
        silence = () => {
          isKilled = true
          opened.silence()
        }
        return opened.network
      },
    }
    try {
      const config = nodeOptions.parse({
        store: stores?.sourceOf(this.id, options, () => isKilled, openLocks),
        ...options,
      })
      const { node, layers } = await startNode(config, options.logger, ports)
      const running: Running = { host, node, silence, stopSessions: () => layers.sessions.close() }
      this.#running = running
      node.on('undelivered', ({ application, to, messageId }) =>
        book.undelivered({ application, from: this.id, to, messageId }),
      )
      void node.closed.then(() => {
        if (this.#running !== running) return
        this.#running = null
        this.hasExited = true
      })
      return node
    } catch (error) {
      silence()
      throw error
    }
  }

  /** Like `kill -9`: the node sends nothing more. Its pending calls reject, so that tests do not hang. */
  async kill(): Promise<void> {
    const running = this.#running
    if (running === null) return
    running.silence()
    this.resume()
    await running.stopSessions()
    running.node.fail(
      new NodosumError('ERR_NODOSUM_SHUT_DOWN', `${this.id} was killed by the test`),
    )
    await running.node.closed
  }

  pause(): void {
    if (this.#running === null || this.isPaused) return
    this.isPaused = true
    this.#running.host.pause(pauseMaxMs)
    this.#dependencies.network.mesh.pause(this.address)
  }

  resume(): void {
    if (!this.isPaused) return
    this.isPaused = false
    this.#dependencies.network.mesh.resume(this.address)
    this.#running?.host.resume()
  }

  /**
   * Creates a new host for each start. The old host cannot be reused: a kill detaches its ports but leaves
   * its timers running, so that pending calls can reject.
   */
  #newHost(): SimulatedHost {
    const { address, scheduler, random, network } = this.#dependencies
    this.#starts += 1
    return new SimulatedHost({
      name: address,
      scheduler,
      random: random.stream(`start ${this.#starts}`),
      network: network.packets,
    })
  }
}
