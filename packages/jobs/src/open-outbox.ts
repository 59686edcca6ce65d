import { type Logger, type MessageStore, type StoredMessage, silentLogger } from '@nodosum/kernel'
import { acceptStore, silentAudit } from '@nodosum/kernel/internal'
import { systemRandom, systemScheduler } from '@nodosum/kernel/node'
import { defineOptions } from '@nodosum/kernel/options'
import { checkFunction } from '@nodosum/kernel/options/internal'
import { z } from 'zod'
import { Outbox } from './engine/outbox.ts'
import { type OutboxOptions, outboxFields } from './options.ts'

/** The argument of `openOutbox`. */
export interface OpenOutboxOptions extends Partial<OutboxOptions> {
  readonly store: MessageStore
  /** Handles a message. Return to ack it, or throw to retry with backoff, up to `deliveriesMax` attempts. */
  deliver(message: StoredMessage): unknown
  /** Receives store errors and dead-letter warnings. Default: no logging. */
  readonly logger?: Logger | undefined
}

/**
 * Opens a durable queue on a store and starts delivering messages, including those left by an earlier
 * process. The queue keeps the process alive until `close` is called.
 *
 * @throws `CONFIG_INVALID`
 */
export function openOutbox(given: OpenOutboxOptions): Outbox {
  const { store, deliver, logger = silentLogger, ...options } = given
  checkFunction('openOutbox({ deliver })', deliver, 'which handles one message')
  const table = defineOptions({ name: 'openOutbox', schema: z.strictObject(outboxFields) })
  const parsed = table.parse(options)
  return new Outbox({
    store: acceptStore(store),
    self: crypto.randomUUID(),
    options: parsed,
    scheduler: systemScheduler(),
    random: systemRandom(),
    logger,
    audit: silentAudit,
    format: { describe: (summary) => summary, decode: (payload) => payload },
    deliver: async (message) => await deliver(message),
    endingOf: (error) => {
      const message = error instanceof Error ? error.message : String(error)
      return { kind: 'failed', error: { code: 'ERR_NODOSUM_REMOTE_ERROR', message } }
    },
  })
}
