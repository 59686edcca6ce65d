/**
 * The layout of a gossip packet:
 *
 *     header     u8 version, u8 kind (0x80: the sender belongs to a cluster), u64 hash of the cluster's
 *                name, text nodeId, u32 start of the boot id
 *     body       by kind; then updates to the end
 *
 *      0 ping         varint probe, text target, u32 root       root: hash of the sender's whole view
 *      1 ack          varint probe, u32 root, coordinate        u8 0, or u8 8, 8 zigzag, height, error
 *      2 nack         varint probe
 *      3 pingRequest  varint probe, text target, text host, u16 port
 *      4 indirectAck  varint probe, text target, u32 boot     boot 0: its host refuses connections
 *                                                               probe 0: unrequested, the target is sending
 *      5 gossip
 *      6 join         u8 min, u8 max                            6 to 8 have this form in every version
 *      7 welcome      u8 min, u8 max, u32 root
 *      8 refusal      u8 code, u8 min, u8 max, text reason      version, admission, full
 *      9 digest       u32 root, u8 log2 of buckets, u32 each
 *     10 summary      u8 log2 of buckets, u8 count - 1, u8 each rising; a state for each member in them
 *     11 repair
 *     12 heldBack     varint ms left, text reason
 *
 * No probe has the number 0, so a node that does not know its meaning ignores an `indirectAck` with it.
 */
import { ByteWriter } from '@nodosum/kernel'
import { ByteReader, isNodeId, unreachable } from '@nodosum/kernel/internal'
import { readCoordinate, writeCoordinate } from './coordinate-codec.ts'
import { readInternedText } from './interned-text.ts'
import { packetBytesMax, wireLimits } from './limits.ts'
import type {
  Packet,
  PacketBody,
  PacketHeader,
  PacketKind,
  PacketProblem,
  RefusalCode,
} from './packet.ts'
import type { Update } from './update.ts'
import { decodeUpdate, encodeUpdateShared } from './update-codec.ts'

const kinds: readonly PacketKind[] = [
  'ping',
  'ack',
  'nack',
  'pingRequest',
  'indirectAck',
  'gossip',
  'join',
  'welcome',
  'refusal',
  'digest',
  'summary',
  'repair',
  'heldBack',
]
/** These packet kinds have the same layout in every version, so that nodes can negotiate a version. */
const versionlessKinds: ReadonlySet<PacketKind> = new Set(['join', 'welcome', 'refusal'])
const refusals: readonly RefusalCode[] = ['version', 'admission', 'full']
const formedBit = 0x80
const bucketsLog2Max = 8

/** Encodes packets into one reused buffer. */
export class PacketWriter {
  readonly #writer = new ByteWriter({ initialBytes: packetBytesMax })

  /** Starts a packet. Append updates with `add` until it returns false. */
  start(header: PacketHeader, body: PacketBody): void {
    const writer = this.#writer
    writer.reset()
    writer.u8(header.version)
    writer.u8(kinds.indexOf(body.kind) | (header.formed ? formedBit : 0))
    writer.u32(header.clusterHigh)
    writer.u32(header.clusterLow)
    writer.text(header.from)
    writer.u32(header.fromBootTag)
    writeBody(writer, body)
  }

  /** Bytes left for updates. */
  get bytesLeft(): number {
    return packetBytesMax - this.#writer.length
  }

  /** Returns false if the update does not fit. */
  add(update: Update | Uint8Array): boolean {
    const bytes = update instanceof Uint8Array ? update : encodeUpdateShared(update)
    if (bytes.length > this.bytesLeft) return false
    this.#writer.bytes(bytes)
    return true
  }

  finish(): Uint8Array {
    return this.#writer.finish()
  }
}

function writeBody(writer: ByteWriter, body: PacketBody): void {
  switch (body.kind) {
    case 'ping':
      writer.varint(body.probe)
      writer.text(body.target)
      return writer.u32(body.root)
    case 'ack':
      writer.varint(body.probe)
      writer.u32(body.root)
      return writeCoordinate(writer, body.coordinate)
    case 'nack':
      return writer.varint(body.probe)
    case 'pingRequest':
      writer.varint(body.probe)
      writer.text(body.target)
      writer.text(body.host)
      return writer.u16(body.port)
    case 'indirectAck':
      writer.varint(body.probe)
      writer.text(body.target)
      return writer.u32(body.bootTag)
    case 'heldBack':
      writer.varint(body.leftMs)
      return writer.text(body.reason)
    case 'gossip':
    case 'repair':
      return
    case 'join':
      writer.u8(body.protocol.min)
      return writer.u8(body.protocol.max)
    case 'welcome':
      writer.u8(body.protocol.min)
      writer.u8(body.protocol.max)
      return writer.u32(body.root)
    case 'refusal':
      writer.u8(refusals.indexOf(body.code))
      writer.u8(body.protocol.min)
      writer.u8(body.protocol.max)
      return writer.text(body.reason)
    case 'digest':
      writer.u32(body.root)
      writer.u8(Math.log2(body.buckets.length))
      for (const bucket of body.buckets) writer.u32(bucket)
      return
    case 'summary':
      writer.u8(Math.log2(body.bucketCount))
      writer.u8(body.buckets.length - 1)
      for (const bucket of body.buckets) writer.u8(bucket)
      return
    default:
      unreachable(body)
  }
}

/**
 * Decodes a packet, or returns the reason why it is invalid. Never throws.
 *
 * @param supported the versions to accept. For others, only `join`, `welcome` and `refusal` are decoded
 */
export function decodePacket(
  bytes: Uint8Array,
  supported: { readonly min: number; readonly max: number },
): Packet | PacketProblem {
  if (bytes.length > packetBytesMax) return malformed('size')
  const reader = new ByteReader(bytes)
  const version = reader.u8()
  const kindBits = reader.u8()
  const kind = kinds[kindBits & ~formedBit]
  if (reader.failed) return malformed('header')
  if (version < supported.min || version > supported.max) {
    const isVersionless = kind !== undefined && versionlessKinds.has(kind) && version > 0
    if (!isVersionless) return { problem: 'version', where: String(version) }
  }
  if (kind === undefined) return malformed('kind')
  const clusterHigh = reader.u32()
  const clusterLow = reader.u32()
  const from = readInternedText(reader, 64)
  const fromBootTag = reader.u32()
  if (reader.failed || !isNodeId(from)) return malformed('header')
  const formed = (kindBits & formedBit) !== 0
  const header = { version, clusterHigh, clusterLow, from, fromBootTag, formed }
  const body = readBody(reader, kind)
  if (body === undefined || reader.failed) return malformed(kind)
  const updates: Update[] = []
  while (reader.remaining > 0) {
    const update = decodeUpdate(reader)
    if (update === undefined || updates.length >= wireLimits.updates) {
      return malformed('update')
    }
    updates.push(update)
  }
  return { header, body, updates }
}

function malformed(where: string): PacketProblem {
  return { problem: 'malformed', where }
}

function readBody(reader: ByteReader, kind: PacketKind): PacketBody | undefined {
  switch (kind) {
    case 'ping':
      return {
        kind,
        probe: reader.varint(),
        target: readInternedText(reader, 64),
        root: reader.u32(),
      }
    case 'ack': {
      const [probe, root] = [reader.varint(), reader.u32()]
      const coordinate = readCoordinate(reader)
      return coordinate === undefined ? undefined : { kind, probe, root, coordinate }
    }
    case 'nack':
      return { kind, probe: reader.varint() }
    case 'pingRequest': {
      const [probe, target] = [reader.varint(), readInternedText(reader, 64)]
      return { kind, probe, target, host: reader.text(wireLimits.hostBytes), port: reader.u16() }
    }
    case 'indirectAck':
      return {
        kind,
        probe: reader.varint(),
        target: readInternedText(reader, 64),
        bootTag: reader.u32(),
      }
    case 'heldBack':
      return { kind, leftMs: reader.varint(), reason: reader.text(wireLimits.reasonBytes) }
    case 'gossip':
    case 'repair':
      return { kind }
    case 'join':
      return withProtocol(reader, (protocol) => ({ kind, protocol }))
    case 'welcome':
      return withProtocol(reader, (protocol) => ({ kind, protocol, root: reader.u32() }))
    case 'refusal': {
      const code = refusals[reader.u8()]
      if (code === undefined) return undefined
      return withProtocol(reader, (protocol) => {
        return { kind, code, protocol, reason: reader.text(wireLimits.reasonBytes) }
      })
    }
    case 'digest':
      return readDigest(reader)
    case 'summary':
      return readSummary(reader)
    default:
      return unreachable(kind)
  }
}

function withProtocol(
  reader: ByteReader,
  make: (protocol: { min: number; max: number }) => PacketBody,
): PacketBody | undefined {
  const [min, max] = [reader.u8(), reader.u8()]
  return min > max ? undefined : make({ min, max })
}

function readDigest(reader: ByteReader): PacketBody | undefined {
  const root = reader.u32()
  const log2 = reader.u8()
  if (log2 > bucketsLog2Max || reader.remaining < 4 * 2 ** log2) return undefined
  const buckets = new Uint32Array(2 ** log2)
  for (let at = 0; at < buckets.length; at += 1) buckets[at] = reader.u32()
  return { kind: 'digest', root, buckets }
}

function readSummary(reader: ByteReader): PacketBody | undefined {
  const log2 = reader.u8()
  const count = reader.u8() + 1
  if (log2 > bucketsLog2Max || count > 2 ** log2) return undefined
  const buckets: number[] = []
  for (let at = 0; at < count; at += 1) {
    const bucket = reader.u8()
    // Buckets must be strictly ascending, which rules out duplicates.
    if (bucket >= 2 ** log2 || bucket <= (buckets.at(-1) ?? -1)) return undefined
    buckets.push(bucket)
  }
  return { kind: 'summary', bucketCount: 2 ** log2, buckets }
}
