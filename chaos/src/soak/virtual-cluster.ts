import { parseNodeId, seededRandom, silentLogger } from '@nodosum/kernel'
import { simulatedScheduler } from '@nodosum/testkit'
import type { Node, NodeOptions } from 'nodosum'
import { MessagingService } from '../../../packages/messaging/src/index.ts'
import { DeliveryBook } from '../../../packages/nodosum/src/testing/delivery-book.ts'
import { MemoryNetwork } from '../../../packages/nodosum/src/testing/memory-network.ts'
import { testClusterOptions } from '../../../packages/nodosum/src/testing/test-cluster-options.ts'
import { TestMember, testPort } from '../../../packages/nodosum/src/testing/test-member.ts'
import { MemoryLocks, TestStores } from '../../../packages/nodosum/src/testing/test-stores.ts'

const hangMs = 600_000

/** Whole nodes on virtual time. Unlike in `createTestCluster`, each process has a new name and address. */
export class VirtualCluster {
  readonly scheduler = simulatedScheduler()
  readonly #random = seededRandom(1)
  readonly #shared = {
    scheduler: this.scheduler,
    network: new MemoryNetwork(this.scheduler, this.#random, {}),
    // A record of the deliveries would look like a leak.
    book: new DeliveryBook(0),
    locks: new MemoryLocks(this.scheduler),
    stores: new TestStores(testClusterOptions.parse({ time: 'virtual', sharedStore: true })),
    voterEpoch: {},
  }
  #started = 0

  async start(options: Partial<NodeOptions>): Promise<{ node: Node; kill(): Promise<void> }> {
    // Virtual time would advance while these load.
    await Promise.all([import('../../../packages/quorum/src/index.ts'), MessagingService.preload()])
    const number = ++this.#started
    const id = parseNodeId(`node-${number}`)
    const address = `10.0.${number >> 8}.${number & 255}`
    const member = new TestMember({ ...this.#shared, id, address, random: this.#random.stream(id) })
    const starting = member.start({
      ...options,
      cluster: 'test',
      nodeId: id,
      listen: { host: address, port: testPort },
      discovery: () => [`10.0.0.1:${testPort}`],
      join: { alone: number === 1 },
      logger: silentLogger,
    })
    return { node: await this.run(starting), kill: () => member.kill() }
  }

  breakConnections(): void {
    this.#shared.network.mesh.breakConnections()
  }

  advanceTo(atMs: number): Promise<void> {
    const { scheduler } = this
    return this.run(new Promise((resolve) => scheduler.after(atMs - scheduler.nowMs(), resolve)))
  }

  /** Runs the timers until the promise settles. */
  async run<Value>(work: Promise<Value>): Promise<Value> {
    let isSettled = false
    void Promise.allSettled([work]).then(() => {
      isSettled = true
    })
    const untilMs = this.scheduler.nowMs() + hangMs
    for (;;) {
      // This runs all promise callbacks, and costs less than a turn of the event loop.
      await new Promise((resolve) => process.nextTick(resolve))
      if (isSettled) return await work
      if (!this.scheduler.runNext(untilMs - this.scheduler.nowMs())) {
        throw new Error(`a call is still pending after ${hangMs} ms of virtual time`)
      }
    }
  }
}
