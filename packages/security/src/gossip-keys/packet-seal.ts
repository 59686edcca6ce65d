import {
  createCipheriv,
  createDecipheriv,
  createSecretKey,
  hash,
  hkdfSync,
  type KeyObject,
} from 'node:crypto'
import { type BootId, type ClusterName, NodosumError } from '@nodosum/kernel'
import { bootIdToBytes, type TableSizes } from '@nodosum/kernel/internal'
import {
  bootIdOffset,
  contentBytesMax,
  counterOffset,
  headerBytes,
  hexOf,
  keyIdOffset,
  nonceOf,
  packetKinds,
  readCounter,
  readRecipient,
  type SealPurpose,
  sealOverheadBytes,
  tagBytes,
  writeCounter,
  writeRecipient,
} from '../core/sealed-packet.ts'
import { type KnownSender, SenderCache } from '../core/sender-cache.ts'
import { securityOptions } from '../options.ts'
import type { GossipKey } from './gossip-key.ts'
import type { GossipKeyRing } from './gossip-key-ring.ts'

/** The keys and identifiers that a packet seal uses. */
export interface PacketSealOptions {
  readonly purpose: SealPurpose
  readonly ring: GossipKeyRing
  readonly cluster: ClusterName
  /** Usually the node id. The seal opens packets addressed to this name, to its boot id, or to any node. */
  readonly name: string
  /** The boot id. It must be unique for each start of each node; otherwise nonces repeat. */
  readonly bootId: BootId
  /** Maximum number of senders with a replay window. Default: the option `gossipSendersMax`. */
  readonly sendersMax?: number | undefined
}

/** Packet counters. All fields after `opened` count dropped packets. */
export interface PacketSealCounters {
  readonly sealed: number
  readonly opened: number
  /** Too short to be a sealed packet. */
  readonly tooShort: number
  /** The first byte indicates another purpose or an unknown version. */
  readonly unknownVersion: number
  /** Sealed with a key that this node lacks. */
  readonly unknownKey: number
  /** Sent by this node and reflected back to it. */
  readonly reflected: number
  /** Sealed for another node. */
  readonly misdirected: number
  /** The packet's counter was seen before, or is more than 1,024 below the sender's highest counter. */
  readonly replayed: number
  /** Failed authentication: modified in transit, or sealed without the key or for another cluster. */
  readonly forged: number
}

/** The reason why a packet was dropped, which is also the name of its counter. */
export type PacketRefusal = Exclude<keyof PacketSealCounters, 'sealed' | 'opened'>

/** Encrypts packets with the gossip key, and rejects forged, replayed and misdirected packets. */
export interface PacketSeal {
  /**
   * Seals up to 65,458 bytes, adding 49 bytes of overhead.
   *
   * @param recipient the name or boot id of the only node that may open the packet. If omitted, every node
   * accepts the packet once, even if an attacker recorded and resent it
   * @throws ERR_NODOSUM_MESSAGE_TOO_LARGE
   */
  seal(bytes: Uint8Array, recipient?: string): Uint8Array
  /** Returns the decrypted content, or undefined if the packet is dropped. `lastRefusal` then has the reason. */
  open(bytes: Uint8Array): Uint8Array | undefined
  /** The boot id of the sender of the last opened packet. Replies are sealed for it. */
  readonly lastSender: BootId | null
  /** The reason for the most recent drop, or null. */
  readonly lastRefusal: PacketRefusal | null
  readonly counters: PacketSealCounters
  /** Reports the sizes of the sender tables. */
  countTables(tables: TableSizes): void
}

/**
 * Seals packets with AES-256-GCM. At each boot a node derives one key per purpose from the gossip key and its
 * boot id, and it numbers its packets. As a result no nonce repeats, replays are rejected, and packets of
 * another cluster or purpose fail authentication.
 */
export function createPacketSeal(options: PacketSealOptions): PacketSeal {
  return new AesPacketSeal(options)
}

class AesPacketSeal implements PacketSeal {
  readonly counters: { -readonly [Name in keyof PacketSealCounters]: number } = {
    sealed: 0,
    opened: 0,
    tooShort: 0,
    unknownVersion: 0,
    unknownKey: 0,
    reflected: 0,
    misdirected: 0,
    replayed: 0,
    forged: 0,
  }
  lastSender: BootId | null = null
  lastRefusal: PacketRefusal | null = null
  readonly #ring: GossipKeyRing
  readonly #kind: number
  readonly #info: Buffer
  readonly #cluster: Buffer
  readonly #header = new Uint8Array(headerBytes)
  readonly #bootId: string
  readonly #recipients: ReadonlySet<number>
  readonly #senders: SenderCache<KeyObject>
  #own: { readonly from: GossipKey; readonly key: KeyObject } | null = null
  #counter = 0

  constructor({ purpose, ring, cluster, name, bootId, sendersMax }: PacketSealOptions) {
    const limits = securityOptions.parse({ gossipSendersMax: sendersMax })
    this.#ring = ring
    this.#kind = packetKinds[purpose]
    this.#info = Buffer.from(`nodosum ${purpose} ${this.#kind & 0x0f} ${cluster}`)
    this.#cluster = Buffer.from(cluster)
    this.#bootId = bootId
    this.#recipients = new Set([0, recipientOf(name), recipientOf(bootId)])
    this.#senders = new SenderCache(limits.gossipSendersMax)
    this.#header[0] = this.#kind
    this.#header.set(bootIdToBytes(bootId), bootIdOffset)
  }

  seal(bytes: Uint8Array, recipient?: string): Uint8Array {
    if (bytes.length > contentBytesMax) {
      throw new NodosumError(
        'ERR_NODOSUM_MESSAGE_TOO_LARGE',
        `A sealed packet carries at most ${contentBytesMax} bytes, got ${bytes.length}.`,
      )
    }
    const key = this.#ownKey()
    const packet = new Uint8Array(bytes.length + sealOverheadBytes)
    packet.set(this.#header)
    // All keys share one counter, so that reactivating an old key never repeats a nonce.
    this.#counter += 1
    writeCounter(packet, this.#counter)
    writeRecipient(packet, recipient === undefined ? 0 : recipientOf(recipient))
    const cipher = createCipheriv('aes-256-gcm', key, nonceOf(packet))
    cipher.setAAD(this.#associated(packet))
    packet.set(cipher.update(bytes), headerBytes)
    cipher.final()
    packet.set(cipher.getAuthTag(), headerBytes + bytes.length)
    this.counters.sealed += 1
    return packet
  }

  open(bytes: Uint8Array): Uint8Array | undefined {
    if (bytes.length < sealOverheadBytes) return this.#drop('tooShort')
    if (bytes[0] !== this.#kind) return this.#drop('unknownVersion')
    const gossipKey = this.#ring.find(hexOf(bytes, keyIdOffset, bootIdOffset))
    if (gossipKey === undefined) return this.#drop('unknownKey')
    const bootId = hexOf(bytes, bootIdOffset, counterOffset) as BootId
    if (bootId === this.#bootId) return this.#drop('reflected')
    if (!this.#recipients.has(readRecipient(bytes))) return this.#drop('misdirected')
    const counter = readCounter(bytes)
    if (counter === undefined) return this.#drop('forged')
    const sender = gossipKey.id + bootId
    const known = this.#senders.find(sender) ?? this.#newSender(sender, gossipKey, bytes)
    if (known.window.seen(counter)) return this.#drop('replayed')
    const content = this.#decrypt(known.key, bytes)
    if (content === undefined) return this.#drop('forged')
    // Only authenticated packets get here, so forged ones cannot change the replay state.
    known.window.mark(counter)
    this.#senders.touch(sender, known)
    this.counters.opened += 1
    this.lastSender = bootId
    return content
  }

  countTables(tables: TableSizes): void {
    this.#senders.countTables(tables)
  }

  #ownKey(): KeyObject {
    const from = this.#ring.inUse
    if (this.#own?.from !== from) {
      this.#header.set(Buffer.from(from.id, 'hex'), keyIdOffset)
      this.#own = { from, key: this.#derive(from, this.#header) }
    }
    return this.#own.key
  }

  #newSender(sender: string, key: GossipKey, packet: Uint8Array): KnownSender<KeyObject> {
    return { key: this.#derive(key, packet), window: this.#senders.newWindow(sender) }
  }

  #decrypt(key: KeyObject, packet: Uint8Array): Uint8Array | undefined {
    const end = packet.length - tagBytes
    const decipher = createDecipheriv('aes-256-gcm', key, nonceOf(packet), {
      authTagLength: tagBytes,
    })
    decipher.setAAD(this.#associated(packet))
    decipher.setAuthTag(packet.subarray(end))
    const content = decipher.update(packet.subarray(headerBytes, end))
    try {
      decipher.final()
      return content
    } catch {
      return undefined
    }
  }

  #derive(key: GossipKey, header: Uint8Array): KeyObject {
    const salt = header.subarray(bootIdOffset, counterOffset)
    const derived = Buffer.from(hkdfSync('sha256', key.secret, salt, this.#info, 32))
    const result = createSecretKey(derived)
    derived.fill(0)
    return result
  }

  #associated(packet: Uint8Array): Uint8Array {
    const associated = new Uint8Array(headerBytes + this.#cluster.length)
    associated.set(packet.subarray(0, headerBytes))
    associated.set(this.#cluster, headerBytes)
    return associated
  }

  #drop(reason: PacketRefusal): undefined {
    this.counters[reason] += 1
    this.lastRefusal = reason
    return undefined
  }
}

/** Hashes a recipient name. Never returns 0, because 0 addresses any node. */
function recipientOf(name: string): number {
  return hash('sha256', name, 'buffer').readUInt32LE(0) || 1
}
