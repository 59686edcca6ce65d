/** In-memory clusters for testing code that uses `nodosum`. */
export type { DeliveryAccount, RecordedDelivery, RecordedEvent } from './delivery-book.ts'
export type { NetworkQuality } from './memory-network.ts'
export {
  createTestCluster,
  type DeliveryMatch,
  type EventMatch,
  type TestCluster,
  type WaitOptions,
} from './test-cluster.ts'
export type { TestClusterOptions, TestNodeOptions } from './test-cluster-options.ts'
