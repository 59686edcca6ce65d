import { hash } from 'node:crypto'
import { NodosumError } from '@nodosum/kernel'
import { configInvalid } from '../core/config-invalid.ts'
import { decodeSharedKeys, encodeSharedKeys, sharedKeysMax } from '../core/key-ring-codec.ts'
import {
  configuredState,
  gossipKeysMax,
  type KeyRingState,
  keysOf,
  mergeStates,
  withInUse,
  withKey,
  withoutKey,
} from '../core/key-ring-state.ts'
import { type GossipKey, gossipKeyOf } from './gossip-key.ts'

/** Describes a gossip key without revealing its secret. */
export interface GossipKeyInfo {
  /** First 4 bytes of the SHA-256 of the key, 8 hexadecimal characters. */
  readonly id: string
  /** Whether this is the active key, which seals new packets. */
  readonly inUse: boolean
}

/** The state of a ring after a change. Pass it to `replace` to apply the change. */
export type KeyRingChange = KeyRingState<GossipKey>

/**
 * The gossip keys of a node. The active key seals packets, and every key can open them. All of a node's
 * packet seals share one ring, so a change applies to the next packet of every kind.
 *
 * Rings are mergeable: after nodes exchange their changes in any order, they have the same keys and the same
 * active key. Keys that come only from a node's options are not replicated.
 */
export class GossipKeyRing {
  #state: KeyRingState<GossipKey>
  #keys = new Map<string, GossipKey>()
  #inUse: GossipKey

  /**
   * @param keys 1 to 8 keys; the first is the active key
   * @throws ERR_NODOSUM_CONFIG_INVALID for no keys, more than 8, or a duplicate
   */
  constructor(keys: readonly GossipKey[]) {
    const [first] = keys
    if (first === undefined) throw invalidKeys('is empty')
    if (keys.length > gossipKeysMax) throw invalidKeys(`has ${keys.length} keys`)
    const distinct = new Set(keys.map(({ id }) => id))
    if (distinct.size < keys.length) throw invalidKeys('has the same key twice')
    this.#state = configuredState(keys, first)
    this.#inUse = first
    this.replace(this.#state)
  }

  /** The active key, which seals outgoing packets. */
  get inUse(): GossipKey {
    return this.#inUse
  }

  /** Lists all keys: the active key first, then the others by id. */
  list(): readonly GossipKeyInfo[] {
    const others = [...this.#keys.keys()].filter((id) => id !== this.#inUse.id)
    return [this.#inUse.id, ...others].map((id, at) => ({ id, inUse: at === 0 }))
  }

  find(keyId: string): GossipKey | undefined {
    return this.#keys.get(keyId)
  }

  /** Returns whether applying the change would alter the ring. */
  differs(change: KeyRingChange): boolean {
    return change !== this.#state
  }

  /** Applies a change. It must be based on the current state of this ring. */
  replace(change: KeyRingChange): void {
    this.#state = change
    this.#keys = new Map(keysOf(change).map(({ id, key }) => [id, key as GossipKey]))
    this.#inUse = this.#keys.get(change.inUse.id) ?? this.#inUse
  }

  /**
   * Returns the change that installs a key. The key can then open packets, but does not seal them yet.
   *
   * @throws ERR_NODOSUM_LIMIT_GOSSIP_KEYS if the ring is full; ERR_NODOSUM_CONFIG_INVALID if another key has
   * the same id (a chance of one in four billion)
   */
  installing(key: GossipKey): KeyRingChange {
    const known = this.#keys.get(key.id)
    if (known !== undefined && !known.secret.equals(key.secret)) {
      throw configInvalid(
        `Another gossip key already has the id ${key.id}; create a new one with generateGossipKey().`,
      )
    }
    if (known === undefined && this.#keys.size >= gossipKeysMax)
      throw ringFullError([...this.#keys.keys()])
    return withKey(this.#state, key.id, known ?? key)
  }

  /**
   * Returns the change that activates an installed key.
   *
   * @throws ERR_NODOSUM_GOSSIP_KEY_UNKNOWN
   */
  using(keyId: string): KeyRingChange {
    if (!this.#keys.has(keyId)) {
      throw new NodosumError(
        'ERR_NODOSUM_GOSSIP_KEY_UNKNOWN',
        `Unknown gossip key ${keyId}; installed keys: ${[...this.#keys.keys()].join(', ')}.`,
      )
    }
    return withInUse(this.#state, keyId)
  }

  /**
   * Returns the change that removes a key. Packets sealed with it can then no longer be opened. An unknown
   * key is marked as removed too, because other nodes may have it.
   *
   * @throws ERR_NODOSUM_GOSSIP_KEY_IN_USE; ERR_NODOSUM_CONFIG_INVALID for an invalid id
   */
  removing(keyId: string): KeyRingChange {
    if (!/^[0-9a-f]{8}$/.test(keyId)) {
      throw configInvalid(
        'A gossip key id must be 8 lower-case hexadecimal characters, as shown in the key list.',
      )
    }
    if (this.#inUse.id === keyId) {
      throw new NodosumError(
        'ERR_NODOSUM_GOSSIP_KEY_IN_USE',
        `The gossip key ${keyId} is in use; switch to another key before removing it.`,
      )
    }
    return withoutKey(this.#state, keyId)
  }

  /**
   * Returns the change that merges another ring's replicated keys into this ring.
   *
   * @throws ERR_NODOSUM_DECODE_FAILED for malformed bytes; ERR_NODOSUM_LIMIT_GOSSIP_KEYS if the result would
   * have more than 16 keys
   */
  merging(shared: Uint8Array): KeyRingChange {
    const theirs = decodeSharedKeys(shared, Date.now())
    if (theirs === null) throw undecodable()
    const entries = theirs.entries.map(({ id, version, key }) => {
      const known = key === null ? null : gossipKeyOf(key)
      if (known !== null && known.id !== id) throw undecodable()
      return { id, version, key: known }
    })
    const inUse = theirs.inUse ?? { id: '', version: 0 }
    const state = mergeStates(this.#state, { entries, inUse })
    const ids = keysOf(state).map(({ id }) => id)
    if (ids.length > sharedKeysMax) throw ringFullError(ids)
    if (!ids.includes(state.inUse.id)) throw undecodable()
    return isSame(state, this.#state) ? this.#state : state
  }

  /** Encodes the replicated part of a state (default: the current one). The result contains secret keys. */
  shared(change: KeyRingChange = this.#state): Uint8Array {
    const entries = change.entries
      .filter(({ version }) => version > 0)
      .map(({ id, version, key }) => ({ id, version, key: key?.secret.export() ?? null }))
    return encodeSharedKeys({ entries, inUse: change.inUse.version > 0 ? change.inUse : null })
  }

  /** Returns a hash of the replicated keys. The hash is not secret. */
  digest(): Uint8Array {
    return hash('sha256', this.shared(), 'buffer').subarray(0, 16)
  }
}

function isSame(one: KeyRingChange, other: KeyRingChange): boolean {
  return (
    one.inUse.id === other.inUse.id &&
    one.inUse.version === other.inUse.version &&
    one.entries.length === other.entries.length &&
    one.entries.every((entry, at) => {
      const { id, version, key } = other.entries[at] as (typeof other.entries)[number]
      return entry.id === id && entry.version === version && (entry.key === null) === (key === null)
    })
  )
}

function invalidKeys(problem: string): NodosumError {
  const remedy = `provide 1 to ${gossipKeysMax} distinct keys, with the active key first`
  return configInvalid(`gossipKeys ${problem}; ${remedy}.`)
}

function ringFullError(ids: readonly string[]): NodosumError {
  return new NodosumError(
    'ERR_NODOSUM_LIMIT_GOSSIP_KEYS',
    `Too many gossip keys: ${ids.join(', ')}. Remove a key that is no longer used.`,
    { details: { keyIds: ids } },
  )
}

function undecodable(): NodosumError {
  return new NodosumError('ERR_NODOSUM_DECODE_FAILED', 'The received gossip keys are malformed.')
}
