import {
  type ControlChannel,
  type LockStore,
  type Logger,
  NodosumError,
  newBootId,
  parseNodeId,
  type Random,
  type Scheduler,
  silentLogger,
} from '@nodosum/kernel'
import type { ControlAccess } from '@nodosum/kernel/internal'
import { systemRandom, systemScheduler } from '@nodosum/kernel/node'
import { AtomicBroadcasts } from './atomic/atomic-broadcasts.ts'
import { BackendGuard, type ConflictDetection } from './backends/backend-guard.ts'
import { StoreBackend } from './backends/store-backend.ts'
import { readHint } from './core/hints.ts'
import { TimerGroup } from './core/timer-group.ts'
import { LockService } from './locks/lock-service.ts'
import { type QuorumOptions, quorumOptions } from './options.ts'
import type { AtomicDependencies, VoterDisk } from './ports.ts'
import { Quorum } from './quorum.ts'
import { RegisterService } from './registers/register.ts'
import { type MessageLimits, RegisterCodec, voteLimitsOf } from './registers/register-codec.ts'
import { AccessGate, protectBackend } from './voters/access-gate.ts'
import { FallbackBackend } from './voters/fallback-backend.ts'
import { openVoting } from './voters/voting.ts'

/** Options of {@link openQuorum}. */
export interface OpenQuorumOptions {
  /** The channel for votes and hints, such as `messaging.application('quorum')`. `openQuorum` sets its handlers. */
  readonly channel: ControlChannel
  readonly nodeId: string
  /** The ids of the initial 1, 3, 5 or 7 voters, the same on all nodes. */
  readonly voters?: readonly string[] | undefined
  /**
   * Holds the locks and registers if there are no `voters`. With both, it is used while no voter is a member,
   * which is only safe in development.
   */
  readonly store?: LockStore | undefined
  /** Keeps a node without `voters` from granting locks while other members keep theirs elsewhere. */
  readonly conflictDetection?: ConflictDetection | undefined
  /** Returns why this node must not use the locks and registers of `store` now, or null. */
  readonly storeRefusal?: (() => string | null) | undefined
  /** Persists the votes, such as `openVoterDisk` of `@nodosum/store`. Default: memory only. */
  readonly disk?: VoterDisk | undefined
  /** The other members, which are notified of register writes. Default: the other initial voters. */
  readonly others?: () => readonly string[]
  /** False while `others` may be incomplete. Default: always true. */
  readonly hasJoined?: () => boolean
  /** Records a voter epoch. Must resolve with true only if it is certainly the cluster's first epoch. */
  readonly isFirstEpoch?: (epoch: number) => Promise<boolean>
  /** The access rules, such as `access` of `openNodeSecurity`. Default: everything is allowed. */
  readonly access?: ControlAccess
  /** Returns the URI in the certificate of a connected peer, for `access`. */
  readonly identityOf?: (node: string) => string | null
  /** Enables atomic broadcasts. */
  readonly atomic?: AtomicDependencies
  /** The channel's limits for one message. Default: 1 MiB and 10,000 values. */
  readonly limits?: MessageLimits
  readonly options?: Partial<QuorumOptions>
  /** The id of this process. Default: random. For atomic broadcasts it must match `atomic.members`. */
  readonly bootId?: string
  readonly scheduler?: Scheduler
  readonly random?: Random
  readonly logger?: Logger
}

const defaultLimits: MessageLimits = { messageBytesMax: 1_048_576, payloadItemsMax: 10_000 }

/**
 * Starts locks, singletons and registers on one node. If the node is a voter, it also starts voting.
 *
 * @throws `CONFIG_INVALID` for an invalid node id or option, and the errors of `disk`
 */
export async function openQuorum(given: OpenQuorumOptions): Promise<Quorum> {
  const { scheduler = systemScheduler(), random = systemRandom(), logger = silentLogger } = given
  const { channel, voters, conflictDetection, limits = defaultLimits } = given
  const self = parseNodeId(given.nodeId)
  const others = given.others ?? (() => voters?.filter((voter) => voter !== self) ?? [])
  const options = quorumOptions.parse(given.options ?? {})
  const process = given.bootId ?? newBootId(random)
  const gate = given.access && new AccessGate(self, given.access, given.identityOf)
  const common = { self, gate, process, options, scheduler, random, logger }
  const voteLimits = voteLimitsOf(options, limits)

  const onConflict = (): void => locks.loseAll('a member keeps its locks elsewhere')
  const voting = voters && (await openVoting(common, { ...given, voters, others }, voteLimits))
  const guard =
    voting === undefined && conflictDetection !== undefined
      ? new BackendGuard({ ...common, ...conflictDetection, onConflict })
      : undefined
  const store =
    given.store &&
    new StoreBackend({ ...common, store: given.store, guard, refusal: given.storeRefusal })
  const fallback = voting && store && new FallbackBackend({ ...common, voting, store, onConflict })
  const backend = fallback ?? voting?.backend ?? store
  if (backend === undefined) {
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', 'openQuorum needs voters or store')
  }

  const sendHint = (node: string, hint: unknown): boolean => {
    const result = channel.trySend(node, hint)
    // Nodes of a large cluster connect on first use.
    const mayWait = result === 'ERR_NODOSUM_NOT_CONNECTED' || result === 'ERR_NODOSUM_BACKPRESSURE'
    if (!mayWait || channel.send === undefined) return result === 'accepted'
    channel.send(node, hint, { timeoutMs: options.timeoutMs }).catch(() => undefined)
    return true
  }
  const protectedBackend = gate ? protectBackend(backend, gate) : backend
  const groups = voting
    ? undefined
    : { renewals: new TimerGroup(scheduler), polls: new TimerGroup(scheduler) }
  const locks = new LockService({ ...common, backend: protectedBackend, sendHint, groups })
  const registers = new RegisterService({
    ...common,
    backend: protectedBackend,
    codec: new RegisterCodec(voteLimits.valueBytesMax),
    announce: (names) => {
      for (const other of others()) sendHint(other, ['written', names])
    },
  })
  channel.onMessage((payload) => {
    const hint = readHint(payload)
    if (hint?.[0] === 'written') for (const name of hint[1]) registers.changed(name)
    else if (hint?.[0] === 'revoked') locks.revoked(hint[1])
    else if (hint !== null) locks.receive(hint)
  })
  const atomic =
    given.atomic &&
    new AtomicBroadcasts(given.atomic, {
      ...common,
      registers: backend,
      messageBytesMax: limits.messageBytesMax,
      // Separate, so that a participant never looks for a decision in the other back end.
      application: voting === undefined ? 'nodosum.atomic.store' : 'nodosum.atomic',
    })
  return new Quorum({ ...common, locks, registers, atomic, voting, store, fallback, guard })
}
