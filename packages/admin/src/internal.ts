/** What only Nodosum's own packages use. It is not public API. */

export type { CanaryReport } from './core/canary-report.ts'
export type { ClusterMethods, MethodFigures, MethodRow } from './core/cluster-methods.ts'
export type { ClusterEvent, History } from './core/cluster-report.ts'
export type {
  LetterCount,
  LetterError,
  LetterErrors,
  LetterPage,
  LetterQuery,
  OpenedLetter,
} from './core/dead-letter.ts'
export type { EndedNode } from './core/ended-node.ts'
export type { HubRow } from './core/hub-report.ts'
export type { JobOverview } from './core/job-overview.ts'
export type { LockReport } from './core/lock-report.ts'
export type { DrainProgress, MemberState, ResourceUsage } from './core/node-report.ts'
export type { ScheduleReport } from './core/schedule.ts'
export type { TappedCall } from './core/tapped-call.ts'
export type { TopicReport } from './core/topic-report.ts'
export { conclude } from './diagnosis/conclude.ts'
export { evaluateDiscovery } from './diagnosis/evaluate-discovery.ts'
export { clockRemedy } from './diagnosis/evaluate-peer.ts'
export { checkSocketBuffers, evaluatePort } from './diagnosis/evaluate-port.ts'
export { examineCluster } from './diagnosis/examine-cluster.ts'
export { type Cause, type Conclusion, type Finding, passed, problem } from './diagnosis/finding.ts'
export { type Dates, datesOf, type PeerFacts } from './diagnosis/peer-facts.ts'
export type { TappedNodes, TapUpdate } from './driver/cluster-tap.ts'
export type { HandlerErrors } from './driver/handler-errors.ts'
export { storeOnlyNode } from './driver/store-only-node.ts'
export type { CallAnswer, KeyStep, KnownKey, NodeLocks, PendingRequests } from './ports.ts'
export { TunnelClient } from './tunnel/tunnel-client.ts'
export { TunnelServer } from './tunnel/tunnel-server.ts'
