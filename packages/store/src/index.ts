export type {
  ClaimTerms,
  DatabaseClient,
  DeadLetter,
  DeadLetterFilter,
  FailedDelivery,
  GroupTally,
  HandledKey,
  JobCounts,
  JobQueues,
  JobRecord,
  JobRecords,
  JobSnapshot,
  JobState,
  KeptLists,
  KeyProvider,
  ListHint,
  MessageStore,
  MessageToStore,
  NewestRows,
  PayloadKey,
  Placement,
  QueueName,
  RunEnd,
  ScheduleRow,
  ScheduleTick,
  Settlement,
  SharedJobs,
  SharedQueues,
  SqlClient,
  StoredJob,
  StoredMessage,
  StoredRun,
  StoreSource,
  StoreStats,
  StoreTables,
  StoreTransactions,
  UniqueKey,
} from '@nodosum/kernel'
export { encryptedStore } from './encryption/encrypted-store.ts'
export { type StoreOptions, storeOptions } from './options.ts'
export {
  createPostgresTables,
  movePostgresJobs,
  type PostgresStoreOptions,
  postgresStore,
} from './postgres/postgres-source.ts'
export { openSqliteStore } from './sqlite/open-sqlite-store.ts'
export { sqliteLocks } from './sqlite/sqlite-locks.ts'
export type { SqliteStore } from './sqlite/sqlite-store.ts'
export { openVoterDisk } from './sqlite/voter-disk.ts'
