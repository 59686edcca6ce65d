export type { MessageStore, StoredMessage } from '@nodosum/kernel'
export type { Outbox } from './engine/outbox.ts'
export { type OpenOutboxOptions, openOutbox } from './open-outbox.ts'
