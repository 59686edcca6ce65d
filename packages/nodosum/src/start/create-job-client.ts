import { type JobClient, jobClient } from '@nodosum/jobs/internal'
import {
  type KeyProvider,
  type Logger,
  NodosumError,
  parseClusterName,
  type StoreSource,
  silentLogger,
} from '@nodosum/kernel'
import { adaptWinston, guardedLogger } from '@nodosum/kernel/node/internal'
import {
  type CallOption,
  type CallOptions,
  checkCallOptions,
} from '@nodosum/kernel/options/internal'
import type { SubscribingContract } from '@nodosum/messaging'
import { isContract } from '@nodosum/messaging/internal'
import { encryptedStore } from '@nodosum/store/facade/internal'

/** The options of `createJobClient`. They must match those of the cluster's nodes. */
export interface JobClientOptions {
  readonly cluster: string
  /** The cluster's database: `postgresStore(pool)`. */
  readonly store: StoreSource
  readonly payloadKeys?: KeyProvider | undefined
  /** The contracts whose jobs subscribe to events. `emit` requires it. */
  readonly subscribers?: readonly SubscribingContract[] | undefined
  /** A winston or pino-compatible logger for warnings. Default: none. */
  readonly logger?: Logger | undefined
}

const withMethod = (takes: string, method: string): CallOption => ({
  takes,
  accepts: (value) => typeof Object(value)[method] === 'function',
})

const clientOptions: CallOptions = new Map([
  ['cluster', { takes: 'a string', accepts: (value) => typeof value === 'string' }],
  ['store', withMethod('postgresStore(pool)', 'open')],
  ['payloadKeys', withMethod('an object with the methods current and byId', 'byId')],
  [
    'subscribers',
    {
      takes: 'a list of contracts',
      accepts: (value) => Array.isArray(value) && value.every(isContract),
    },
  ],
  ['logger', withMethod('a logger', 'warn')],
])

/**
 * Creates a client that enqueues, looks up and awaits jobs through the database alone, as in a serverless function.
 * It needs no secret and no port, and leaves no timer running between calls.
 *
 * @throws `CONFIG_INVALID`
 */
export function createJobClient(options: JobClientOptions): JobClient {
  const call = 'createJobClient(options)'
  checkCallOptions(call, options ?? null, clientOptions)
  const { store, payloadKeys = null } = options
  const logger = guardedLogger(adaptWinston(options.logger ?? silentLogger))
  if (store === undefined)
    throw new NodosumError(
      'ERR_NODOSUM_CONFIG_INVALID',
      `${call} requires store: postgresStore(pool)`,
    )
  const scope = {
    cluster: parseClusterName(options.cluster, 'cluster'),
    skipsCount: true,
    isClient: true,
    hasPayloadKeys: payloadKeys !== null,
    ...(options.logger && { logger }),
  }
  return jobClient(
    async (name, transaction) => {
      const opened = await store.open({ ...scope, transaction })
      return encryptedStore(opened, payloadKeys, name)
    },
    logger,
    store,
    options.subscribers,
  )
}
