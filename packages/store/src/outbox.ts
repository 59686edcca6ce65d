/** The released entry for the engine that is now in `@nodosum/jobs`. */
export type {
  DeadLetterFormat,
  Located,
  Route,
  ScopedKey,
  Slot,
  StoredSnapshot,
  Workers,
} from '@nodosum/jobs/internal'
export {
  type DeadLetterPage,
  type DeadLetterQuery,
  DeadLetters,
  Handoff,
  type NewMessage,
  Outbox,
  type ReplayOptions,
} from '@nodosum/jobs/internal'
export { mergeCounts } from '@nodosum/kernel/internal'
