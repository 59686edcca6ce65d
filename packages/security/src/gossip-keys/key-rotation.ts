import {
  type Audit,
  type ErrorCode,
  isNodosumError,
  type Logger,
  type NodeId,
  NodosumError,
} from '@nodosum/kernel'
import type { ControlAccess, LogEvent } from '@nodosum/kernel/internal'
import {
  type CallOptions,
  callDuration,
  callFlag,
  callSignal,
  checkCallOptions,
} from '@nodosum/kernel/options/internal'
import { runAudited } from '../core/audit-records.ts'
import { isPresent } from '../core/presence.ts'
import type { PeerMember } from '../ports.ts'
import { parseGossipKey } from './gossip-key.ts'
import type { GossipKeyInfo } from './gossip-key-ring.ts'
import { fixedKeysError, type KeyExchange } from './key-exchange.ts'
import type { PersistentKeyRing } from './persistent-key-ring.ts'

/** The result of one rotation step. Repeat the step, from any node, until `missing` is empty. */
export interface GossipKeyStep {
  readonly keyId: string
  /** Sorted ids of the members that have confirmed the step, this node included. */
  readonly acknowledged: readonly string[]
  /**
   * The members that have not confirmed, with the reason. A failed member is listed with `NOT_CONNECTED` and
   * catches up when it returns.
   */
  readonly missing: readonly { readonly nodeId: string; readonly code: ErrorCode }[]
}

/** How long to wait for the other members. */
export interface GossipKeyOptions {
  /** The timeout for each round of confirmations, 1 ms to a day. Default: 5,000. */
  readonly timeoutMs?: number | undefined
  readonly signal?: AbortSignal | undefined
  /** Proceeds even if a member has not confirmed the previous step. It is cut off until it has caught up. */
  readonly force?: boolean | undefined
}

/**
 * The gossip keys of the whole cluster. To rotate the key: `install` the new one, `use` it, and `remove` the
 * old one. Then set the new key in the option `gossipKeys` of all nodes.
 *
 * Each step is sent to every member and saved in `dataDirectory`. Members can decrypt all packets throughout
 * the rotation. If a step would cut off a member that has not confirmed the previous step, the step is
 * rejected and nothing changes.
 *
 * A step rejects with `ACL_DENIED` if the access rules of this node or of a member forbid it. Members that
 * allow the step may have applied it. With the option `secret`, every step rejects with `CONFIG_INVALID`.
 */
export interface GossipKeys {
  /** Lists the keys of this node, the active key first. */
  list(): readonly GossipKeyInfo[]
  /**
   * Installs a key on all members. They decrypt with it, but do not encrypt with it yet.
   *
   * @param key from `generateGossipKey()`
   * @throws `CONFIG_INVALID` for an invalid key, `LIMIT_GOSSIP_KEYS` if there are 8, `STORE_FULL`,
   * `STORE_FAILED`, `SHUT_DOWN`
   */
  install(key: string, options?: GossipKeyOptions): Promise<GossipKeyStep>
  /**
   * Makes all members encrypt with this key.
   *
   * @throws `GOSSIP_KEY_UNKNOWN`; `GOSSIP_KEY_NOT_EVERYWHERE` if a present member has not confirmed
   *   that it has the key; `STORE_FULL`, `STORE_FAILED`, `CANCELLED`, `SHUT_DOWN`
   */
  use(keyId: string, options?: GossipKeyOptions): Promise<GossipKeyStep>
  /**
   * Removes the key from all members. A member that returns with only this key receives the new one if its
   * certificate is valid.
   *
   * @throws `GOSSIP_KEY_IN_USE`; `GOSSIP_KEY_NOT_EVERYWHERE` if a present member has not confirmed the active
   * key; `CONFIG_INVALID`, `STORE_FULL`, `STORE_FAILED`, `CANCELLED`, `SHUT_DOWN`
   */
  remove(keyId: string, options?: GossipKeyOptions): Promise<GossipKeyStep>
}

export interface KeyRotationDependencies {
  /** Whether the keys come from `secret`. */
  readonly isFixed: boolean
  readonly self: NodeId
  readonly keyRing: PersistentKeyRing
  readonly exchange: Pick<KeyExchange, 'push'>
  readonly members: () => readonly PeerMember[]
  readonly access: ControlAccess
  readonly audit: Audit
  readonly logger: Logger
}

const stepOptions: CallOptions = new Map([
  ['timeoutMs', callDuration(1)],
  ['signal', callSignal],
  ['force', callFlag],
])

const timeoutMsDefault = 5_000

const stepEvents = {
  installed: 'gossip_key.installed',
  used: 'gossip_key.used',
  removed: 'gossip_key.removed',
} as const satisfies Readonly<Record<string, LogEvent>>

type Missing = GossipKeyStep['missing'][number]

/** Rotates the cluster's gossip keys. Each step requires all present members to confirm the previous one. */
export class KeyRotation implements GossipKeys {
  readonly #dependencies: KeyRotationDependencies
  #closed = false

  constructor(dependencies: KeyRotationDependencies) {
    this.#dependencies = dependencies
  }

  close(): void {
    this.#closed = true
  }

  list(): readonly GossipKeyInfo[] {
    return this.#dependencies.keyRing.ring.list()
  }

  async install(key: string, options?: GossipKeyOptions): Promise<GossipKeyStep> {
    this.#check('gossipKeys.install(key, options)', options)
    const parsed = parseGossipKey(String(key), 'gossipKeys.install(key)')
    return await runAudited(this.#dependencies.audit, 'gossip_key.install', parsed.id, async () => {
      await this.#dependencies.keyRing.change((ring) => ring.installing(parsed))
      return await this.#publishStep('installed', parsed.id, options)
    })
  }

  async use(keyId: string, options?: GossipKeyOptions): Promise<GossipKeyStep> {
    this.#check('gossipKeys.use(keyId, options)', options)
    const { keyRing, audit } = this.#dependencies
    return await runAudited(audit, 'gossip_key.use', String(keyId), async () => {
      // If the key comes only from this node's options, install it cluster-wide first.
      await keyRing.change((ring) => {
        const key = ring.find(keyId)
        return key === undefined ? ring.using(keyId) : ring.installing(key)
      })
      await this.#confirm(keyId, options)
      await keyRing.change((ring) => ring.using(keyId))
      return await this.#publishStep('used', keyId, options)
    })
  }

  async remove(keyId: string, options?: GossipKeyOptions): Promise<GossipKeyStep> {
    this.#check('gossipKeys.remove(keyId, options)', options)
    const { keyRing, audit } = this.#dependencies
    return await runAudited(audit, 'gossip_key.remove', String(keyId), async () => {
      await keyRing.change((ring) => {
        ring.removing(keyId)
        return ring.using(ring.inUse.id)
      })
      await this.#confirm(keyId, options)
      await keyRing.change((ring) => ring.removing(keyId))
      return await this.#publishStep('removed', keyId, options)
    })
  }

  #check(call: string, options?: GossipKeyOptions): void {
    checkCallOptions(call, options, stepOptions)
    if (this.#closed) throw new NodosumError('ERR_NODOSUM_SHUT_DOWN', 'this node is closed')
    if (options?.signal?.aborted) {
      throw new NodosumError('ERR_NODOSUM_CANCELLED', `${call} was aborted`)
    }
    const { isFixed, access, self } = this.#dependencies
    if (isFixed) throw fixedKeysError()
    const denial = access.authorizeControl('changeKeys', { from: self, identity: null }, call)
    if (denial !== null) throw denial
  }

  /** Ensures that every present member has the current keys. */
  async #confirm(keyId: string, options?: GossipKeyOptions): Promise<void> {
    if (options?.force === true) return
    const missing = await this.#push(this.#present(), options)
    if (missing.length === 0) return
    const names = missing.map(({ nodeId, code }) => `${nodeId} (${code})`).join(', ')
    throw new NodosumError(
      'ERR_NODOSUM_GOSSIP_KEY_NOT_EVERYWHERE',
      `gossip key ${keyId}: ${names} did not confirm the previous step and would be cut off; ` +
        'nothing changed; try again when they respond or have left',
      { details: { keyId, missing: missing.map(({ nodeId }) => nodeId) } },
    )
  }

  async #publishStep(
    what: keyof typeof stepEvents,
    keyId: string,
    options?: GossipKeyOptions,
  ): Promise<GossipKeyStep> {
    const { self, members, logger } = this.#dependencies
    const present = this.#present()
    const failed = members().filter(
      ({ state, isGone, hasDataDirectory }) => state === 'failed' && (!isGone || hasDataDirectory),
    )
    const missing = [
      ...(await this.#push(present, options)),
      ...failed.map(({ nodeId }): Missing => ({ nodeId, code: 'ERR_NODOSUM_NOT_CONNECTED' })),
    ]
    const without = new Set(missing.map(({ nodeId }) => nodeId))
    const acknowledged = [self, ...present].filter((nodeId) => !without.has(nodeId)).sort()
    const fields = { event: stepEvents[what], key_id: keyId, missing: [...without].join(' ') }
    const count = acknowledged.length === 1 ? '1 member has' : `${acknowledged.length} members have`
    const message = `gossip key ${keyId} ${what}: ${count} confirmed`
    logger[missing.length === 0 ? 'info' : 'warn'](fields, message)
    return { keyId, acknowledged, missing }
  }

  #present(): NodeId[] {
    const { self, members } = this.#dependencies
    return members()
      .filter((member) => member.nodeId !== self && isPresent(member))
      .map(({ nodeId }) => nodeId)
  }

  async #push(peers: readonly NodeId[], options?: GossipKeyOptions): Promise<readonly Missing[]> {
    const { exchange } = this.#dependencies
    const settings = { timeoutMs: options?.timeoutMs ?? timeoutMsDefault, signal: options?.signal }
    const results = await Promise.allSettled(peers.map((peer) => exchange.push(peer, settings)))
    return results.flatMap((result, at): Missing[] => {
      if (result.status === 'fulfilled') return []
      const isDenied = isNodosumError(result.reason, 'ERR_NODOSUM_ACL_DENIED')
      if (isDenied && options?.force !== true) throw result.reason
      const code = isNodosumError(result.reason) ? result.reason.code : 'ERR_NODOSUM_REMOTE_ERROR'
      return [{ nodeId: peers[at] as NodeId, code }]
    })
  }
}
