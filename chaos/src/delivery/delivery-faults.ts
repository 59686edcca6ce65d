import type { DeliveryCluster, NetworkConditions } from './delivery-cluster.ts'
import type { DeliverySettings } from './delivery-settings.ts'

/** One fault under load. */
export interface DeliveryFault extends NetworkConditions {
  readonly summary: string
  /** Settings of the affected node. */
  readonly victim?: Partial<DeliverySettings>
  /** Settings of all nodes. */
  readonly everyone?: Partial<DeliverySettings>
  /** Injects the fault; called repeatedly under load. */
  readonly strike?: (cluster: DeliveryCluster, victim: string) => Promise<void>
}

const killAndReturn = async (cluster: DeliveryCluster, victim: string): Promise<void> => {
  await cluster.kill(victim)
  await cluster.pass(1_000)
  await cluster.start(victim)
  await cluster.pass(3_000)
}

export type DeliveryFaultName =
  | 'none'
  | 'drain'
  | 'kill-receiver'
  | 'kill-sender'
  | 'kill'
  | 'pause'
  | 'partition'
  | 'reload'
  | 'rough'
  | 'slow'
  | 'throws'
  | 'hangs'
  | 'blocks'

/** All faults, by name. */
export const deliveryFaults: Readonly<Record<DeliveryFaultName, DeliveryFault>> = {
  none: { summary: 'no fault', isOrderly: true },
  drain: {
    summary: 'one node after another drains, closes and restarts',
    isOrderly: true,
    // Handlers take time, so that draining has something to wait for.
    everyone: { handlerFault: 'works' },
    strike: async (cluster) => {
      for (const nodeId of cluster.ids) {
        await cluster.leave(nodeId)
        await cluster.start(nodeId)
        await cluster.pass(500)
      }
    },
  },
  'kill-receiver': {
    summary: 'a node that only receives is killed and restarted',
    victim: { isSender: false },
    strike: killAndReturn,
  },
  'kill-sender': {
    summary: 'a node that only sends is killed and restarted',
    victim: { isReceiver: false },
    strike: killAndReturn,
  },
  kill: {
    summary: 'a node is killed and restarted',
    strike: killAndReturn,
  },
  pause: {
    summary: 'a node is paused for 3 s',
    strike: async (cluster, victim) => {
      cluster.pause(victim)
      await cluster.pass(3_000)
      cluster.resume(victim)
      await cluster.pass(2_000)
    },
  },
  partition: {
    summary: 'half of the nodes cannot reach the other half for 15 s',
    needsNetwork: true,
    strike: async (cluster) => {
      cluster.split()
      await cluster.pass(15_000)
      cluster.heal()
      await cluster.pass(10_000)
    },
  },
  reload: {
    summary: 'every node reloads its certificate each second, which replaces all connections',
    everyone: { reloadEveryMs: 1_000 },
  },
  rough: {
    summary: 'links lose 5 %, duplicate 1 %, reorder 5 % and delay by 30 to 70 ms',
    links: { loss: 0.05, delayMs: 50, jitterMs: 20, duplication: 0.01, reordering: 0.05 },
    // Only datagrams can be duplicated, and `auto` starts on TCP.
    everyone: { burst: 2, transport: 'quic' },
  },
  slow: {
    summary: 'the handlers of one node take a second',
    victim: { handlerFault: 'slow' },
  },
  throws: {
    summary: 'the handlers of one node throw',
    victim: { handlerFault: 'throws' },
  },
  hangs: {
    summary: 'the handlers of one node never return',
    victim: { handlerFault: 'hangs' },
  },
  blocks: {
    summary: 'the handlers of one node repeatedly block its event loop for 2 s',
    victim: { handlerFault: 'blocks' },
  },
}
