export type {
  DatabaseClient,
  DeadLetter,
  DeadLetterFilter,
  FailedDelivery,
  KeyProvider,
  MessageStore,
  MessageToStore,
  PayloadKey,
  Settlement,
  SqlClient,
  StoredMessage,
  StoreFigures,
  StoreSource,
  StoreStats,
} from '@nodosum/kernel'
export { encryptedStore } from './adapters/encrypted-store.ts'
export { type OpenOutboxOptions, openOutbox } from './adapters/open-outbox.ts'
export { openSqliteStore } from './adapters/open-sqlite-store.ts'
export {
  createPostgresTables,
  movePostgresJobs,
  type PostgresStoreOptions,
  postgresStore,
} from './adapters/postgres-source.ts'
export { sqliteLocks } from './adapters/sqlite-locks.ts'
export type { SqliteStore } from './adapters/sqlite-store.ts'
export { SqliteError, SqliteThread } from './adapters/sqlite-thread.ts'
export { openVoterDisk } from './adapters/voter-disk.ts'
export { type StoreOptions, storeOptions } from './options.ts'
export type { Outbox } from './outbox/outbox.ts'
