import { type BootId, ByteWriter, type ClusterName, type NodeId } from '@nodosum/kernel'
import {
  ByteReader,
  bootIdFromBytes,
  bootIdToBytes,
  isClusterName,
  isNodeId,
} from '@nodosum/kernel/internal'

/** Supported versions of the session protocol. */
export const protocolVersions = { min: 1, max: 1 } as const

export const sessionIdBytes = 8

/**
 * The bits of the features that every peer must have: tunnels (1), topics (2) and the agreement on a drain (4).
 * The handshake refuses a peer that lacks one.
 */
export const requiredFeatures = 0b111

/** The largest message that a node accepts. */
export interface MessageLimit {
  /** The node's `messageBytesMax`. A sender applies the lower of this and its own. */
  readonly bytesMax: number
  /** Extra bytes that the node accepts for messages that wrap another message. Only internal applications use them. */
  readonly reserveBytes: number
}

/** The first frame that each end sends on a connection. */
export interface Hello {
  readonly versionMin: number
  readonly versionMax: number
  /** One bit for each feature of the session protocol; see {@link requiredFeatures}. */
  readonly features: number
  readonly cluster: ClusterName
  readonly nodeId: NodeId
  readonly bootId: BootId
  /** The node id that the dialer expects; empty if it only knows an address. */
  readonly expected: string
  /** Increases with each connection between the same two processes, and the acceptor repeats it; see `Attachment`. */
  readonly attachment: number
  /** Id of the session to resume or start, as 16 hexadecimal characters. */
  readonly session: string
  /** True if the session was confirmed before, so both ends must know it. */
  readonly resumes: boolean
  /** Bytes that may be sent on each lane before the first acknowledgement. */
  readonly windowBytes: number
  /** A HELLO without it decodes, so that the handshake can refuse it as incompatible. */
  readonly messageLimit?: MessageLimit | undefined
  /**
   * The 16-byte digest of the acceptor's gossip keys. The dialer compares keys by request only with its first peer,
   * and with those whose digest differs. A node that uses `secret`, or may not change keys, has none.
   */
  readonly keysDigest?: Uint8Array | undefined
}

/** The response to a rejected HELLO. */
export interface Reject {
  /** An error code, or `DUPLICATE` if another connection between the same nodes was kept. */
  readonly code: string
  readonly message: string
  /** The attachment number that the next dial must exceed. */
  readonly attachment: number
}

const nameBytesMax = 64
const resumesBit = 1
const messageLimitBit = 2
const keysDigestBit = 4
const keysDigestBytes = 16

export function encodeHello(hello: Hello): Uint8Array {
  const writer = new ByteWriter()
  writer.varint(hello.versionMin)
  writer.varint(hello.versionMax)
  writer.varint(hello.features)
  writer.text(hello.cluster)
  writer.text(hello.nodeId)
  writer.bytes(bootIdToBytes(hello.bootId))
  writer.text(hello.expected)
  writer.varint(hello.attachment)
  writer.bytes(Uint8Array.fromHex(hello.session))
  const limitBit = hello.messageLimit === undefined ? 0 : messageLimitBit
  const digestBit = hello.keysDigest === undefined ? 0 : keysDigestBit
  writer.varint((hello.resumes ? resumesBit : 0) | limitBit | digestBit)
  writer.varint(hello.windowBytes)
  if (hello.messageLimit !== undefined) {
    writer.varint(hello.messageLimit.bytesMax)
    writer.varint(hello.messageLimit.reserveBytes)
  }
  if (hello.keysDigest !== undefined) writer.bytes(hello.keysDigest)
  return writer.finish()
}

/** Returns null for malformed input. Trailing bytes are reserved for later versions. */
export function decodeHello(bytes: Uint8Array): Hello | null {
  const reader = new ByteReader(bytes)
  const versionMin = reader.varint()
  const versionMax = reader.varint()
  const features = reader.varint()
  const cluster = reader.text(nameBytesMax)
  const nodeId = reader.text(nameBytesMax)
  const bootBytes = reader.bytes(16)
  const expected = reader.text(nameBytesMax)
  const attachment = reader.varint()
  const session = reader.bytes(sessionIdBytes).toHex()
  const bits = reader.varint()
  const resumes = (bits & resumesBit) !== 0
  const windowBytes = reader.varint()
  const limit = (bits & messageLimitBit) !== 0 && {
    messageLimit: { bytesMax: reader.varint(), reserveBytes: reader.varint() },
  }
  // A copy, so that the connection does not retain the receive buffer.
  const digest = (bits & keysDigestBit) !== 0 && {
    keysDigest: new Uint8Array(reader.bytes(keysDigestBytes)),
  }
  if (reader.failed || !isClusterName(cluster) || !isNodeId(nodeId)) return null
  if (versionMin > versionMax || attachment < 1) return null
  if (expected !== '' && !isNodeId(expected)) return null
  const bootId = bootIdFromBytes(bootBytes)
  const names = { cluster, nodeId, bootId, expected, attachment }
  return {
    versionMin,
    versionMax,
    features,
    ...names,
    session,
    resumes,
    windowBytes,
    ...limit,
    ...digest,
  }
}

export function encodeReject(reject: Reject): Uint8Array {
  const writer = new ByteWriter()
  writer.text(reject.code)
  writer.text(reject.message)
  writer.varint(reject.attachment)
  return writer.finish()
}

export function decodeReject(bytes: Uint8Array): Reject | null {
  const reader = new ByteReader(bytes)
  const code = reader.text(nameBytesMax)
  const message = reader.text(1_024)
  const attachment = reader.varint()
  return reader.failed ? null : { code, message, attachment }
}

/** The reason that a peer gives for ending a session. */
export interface Goodbye {
  /** An error code; empty for an orderly end. */
  readonly code: string
  readonly message: string
}

export function encodeGoodbye(goodbye: Goodbye): Uint8Array {
  const writer = new ByteWriter()
  writer.text(goodbye.code)
  writer.text(goodbye.message.slice(0, 256).toWellFormed())
  return writer.finish()
}

export function decodeGoodbye(bytes: Uint8Array): Goodbye | null {
  const reader = new ByteReader(bytes)
  const code = reader.text(nameBytesMax)
  const message = reader.text(1_024)
  return reader.failed ? null : { code, message }
}
