export type { FetchHandler } from './adapters/http-api.ts'
export type { AdminServer } from './adapters/http-server.ts'
export type {
  Account,
  ApplicationRow,
  ClusterReport,
  LinkRow,
  NodeRow,
  RunningRow,
  Signals,
  Verdict,
  VerdictProblem,
} from './core/cluster-report.ts'
export type {
  JobChildren,
  JobEvents,
  JobGroups,
  JobHolds,
  JobMatches,
  JobMethods,
  JobPage,
  JobResult,
  KeptJob,
} from './core/job.ts'
export type { SlowRequest } from './core/node-report.ts'
export type { StoredSchedulePage } from './core/schedule.ts'
export { type Admin, createAdmin } from './create-admin.ts'
export { type AdminNodeDependencies, createAdminNode } from './driver/admin-node.ts'
export { type OpenAdminOptions, openAdmin } from './open-admin.ts'
export {
  type AccessOptions,
  type AdminAction,
  type AdminOptions,
  type AdminUser,
  adminOptions,
  type MountOptions,
  type Scope,
} from './options.ts'
export type { AdminNode, AdminSource } from './ports.ts'
