import { type Logger, silentLogger } from '@nodosum/kernel'
import { isNewNodeId, newNodeIdRule } from '@nodosum/kernel/internal'
import { defineOptions, duration, type OptionTable } from '@nodosum/kernel/options'
import { integer } from '@nodosum/kernel/options/internal'
import type { MembershipOptions } from '@nodosum/membership'
import type { Implementation } from '@nodosum/messaging'
import { z } from 'zod'
import type { Node } from '../api/node.ts'
import type { NodeOptions } from '../config/node-options.ts'
import type { NetworkQuality } from './memory-network.ts'

/** The options of `createNode` that a test can set. The cluster sets the others. */
export type TestNodeOptions = Omit<
  NodeOptions,
  | 'cluster'
  | 'nodeId'
  | 'profile'
  | 'client'
  | 'listen'
  | 'advertise'
  | 'discovery'
  | 'join'
  | 'identity'
  | 'gossipKeys'
  | 'secret'
  | 'authenticateWith'
  | 'transport'
  | 'dataDirectory'
  | 'developmentDirectory'
>

/** The options of `createTestCluster`. */
export interface TestClusterOptions {
  /** The node ids, or a count, which gives the ids `node-1`, `node-2`, … Default: 3. */
  readonly nodes?: number | readonly string[] | undefined
  /**
   * The contracts that every node implements, as in `createNode`. Alternatively, a function that is called
   * with each node after it has joined, including after a `restart`.
   */
  readonly applications?:
    | readonly Implementation[]
    | ((node: Node) => void | Promise<void>)
    | undefined
  /**
   * `real` (default): uses the system clock, and detects a killed node after about two seconds. `virtual`:
   * time advances only during calls to the cluster, production timeouts apply, and the same seed gives the
   * same run.
   */
  readonly time?: 'real' | 'virtual' | undefined
  /**
   * Gives all nodes one store in memory, as PostgreSQL would, instead of one each. Default: true if a list of
   * `applications` implements a `job()`, or a node has `subscribers`. Set it if you add jobs only with `node.implement`,
   * or use ordering keys without jobs.
   */
  readonly sharedStore?: boolean | undefined
  /** Seed for all randomness. Default: 1. */
  readonly seed?: number | string | undefined
  /** Network conditions. Default: 1 ms one-way delay, no loss. */
  readonly network?: NetworkQuality | undefined
  /** Additional node options, or a function that returns them for a node id. */
  readonly options?: TestNodeOptions | ((nodeId: string) => TestNodeOptions) | undefined
  /**
   * Timeout for nodes to join, and default timeout of all waiting methods, in milliseconds. Default: 30,000;
   * in virtual time 300,000.
   */
  readonly timeoutMs?: number | undefined
  /** Maximum number of sends and deliveries to record. Beyond it, `account()` throws. Default: 100,000. */
  readonly ledgerMax?: number | undefined
  /** Default: no logs. */
  readonly logger?: Logger | undefined
}

export interface TestClusterConfig
  extends Pick<TestClusterOptions, 'applications' | 'timeoutMs' | 'sharedStore'> {
  readonly nodes: number | readonly string[]
  readonly time: 'real' | 'virtual'
  readonly seed: number | string
  readonly network: NetworkQuality
  readonly options: (nodeId: string) => TestNodeOptions
  readonly ledgerMax: number
  readonly logger: Logger
}

/** Maximum test cluster size, limited because all nodes start at once and share one thread. */
const nodesMax = 200

const share = z.number().min(0).max(1).optional()
const milliseconds = z.number().min(0).max(60_000).optional()

export const testClusterOptions: OptionTable<TestClusterConfig> = defineOptions({
  name: 'createTestCluster',
  schema: z.strictObject({
    nodes: z
      .union([
        z.number().int().min(1).max(nodesMax),
        z
          .array(z.string().refine(isNewNodeId, `a node id: ${newNodeIdRule}`))
          .min(1)
          .max(nodesMax)
          .refine((ids) => new Set(ids).size === ids.length, 'node ids must be unique'),
      ])
      .default(3),
    applications: z
      .custom<NonNullable<TestClusterOptions['applications']>>(
        (value) => isFunction(value) || Array.isArray(value),
        'an array of implementations, or a function that registers handlers on a node',
      )
      .optional(),
    time: z.enum(['real', 'virtual']).default('real'),
    sharedStore: z.boolean().optional(),
    seed: z.union([z.number(), z.string()]).default(1),
    network: z
      .strictObject({
        delayMs: milliseconds,
        jitterMs: milliseconds,
        loss: share,
        duplication: share,
        reordering: share,
      })
      .default({}),
    options: z
      .union([z.custom<(nodeId: string) => TestNodeOptions>(isFunction), z.looseObject({})])
      .default({})
      .transform((given) => (isFunction(given) ? given : () => given) as (id: string) => object),
    timeoutMs: duration({
      min: 100,
      max: 3_600_000,
      description: 'Timeout for nodes to join, and default timeout of all waiting methods.',
    }).optional(),
    ledgerMax: integer({
      default: 100_000,
      min: 1,
      max: 10_000_000,
      description: 'Maximum number of sends and deliveries to record.',
    }),
    logger: z.custom<Logger>((value) => typeof value === 'object').default(silentLogger),
  }),
}) as unknown as OptionTable<TestClusterConfig>

function isFunction(value: unknown): boolean {
  return typeof value === 'function'
}

/**
 * Membership options for real-time tests: a killed node is detected after about two seconds. The timeouts
 * allow for event loop delays, because all nodes share one event loop.
 */
export const quickMembership: Partial<MembershipOptions> = {
  probePeriodMs: 200,
  probeTimeoutMs: 100,
  watchPeriodMs: 400,
  suspicionMinMs: 800,
  suspicionMaxMultiple: 2,
  gossipPeriodMs: 20,
  syncPeriodMs: 1_000,
  syncQuietMs: 50,
  reconnectPeriodMs: 500,
  viewQuietMs: 50,
  viewDelayMaxMs: 200,
  joinRetryMs: 100,
  quarantineMs: 0,
}
