/**
 * The layout of the updates that follow the body of a gossip packet:
 *
 *     update     u8 kind | state << 3, text nodeId, then      states: alive suspect failed left draining
 *                                                             0x40, failed only: it receives no packets
 *      0 record       16 boot id, varint epoch, varint counter, u8 min, u8 max,
 *                     u8 addresses (text host, u16 udp, u16 tcp), varint metadata version,
 *                     varint to, entries, varint length, extension (passed on unchanged)
 *      1 state        u32 boot, varint epoch, varint counter, varint metadata version;
 *                     of a suspect u8 accusers, u32 hash of the id each
 *      2 metadata     u32 boot, varint from, varint to, entries
 *      3 event        u32 boot, varint sequence, text name, varint length, payload
 *      4 need         varint: 0 the record, else 1 + the metadata version that is known
 *     extension  u8 (4: has a disk), optionally varint pid and text host, optionally varint start time
 *     entries    varint count, each u8 (1: application, 0x80: removed), varint version after the one
 *                before, text key, text value of a tag
 */
import { ByteWriter, type NodeId } from '@nodosum/kernel'
import { type ByteReader, bootIdToBytes, isNodeId, unreachable } from '@nodosum/kernel/internal'
import type { MemberAddress, MemberState } from '../core/member.ts'
import { readBootId, readInternedText } from './interned-text.ts'
import { packetBytesMax, wireLimits } from './limits.ts'
import type {
  EventUpdate,
  MetadataEntry,
  MetadataRun,
  MetadataUpdate,
  NeedUpdate,
  RecordUpdate,
  StateUpdate,
  Update,
} from './update.ts'

const kinds = ['record', 'state', 'metadata', 'event', 'need'] as const
const states: readonly MemberState[] = ['alive', 'suspect', 'failed', 'left', 'draining']
const deafBit = 0x40
const removedBit = 0x80
/** Maximum size of one part of a metadata update, leaving space for the packet's header and body. */
const partBytesMax = 900

const scratch = new ByteWriter({ initialBytes: packetBytesMax })

/** Encodes an update into a new buffer. */
export function encodeUpdate(update: Update): Uint8Array {
  return encodeUpdateShared(update).slice()
}

/** Encodes an update into a shared buffer, which is valid until the next call. */
export function encodeUpdateShared(update: Update): Uint8Array {
  const writer = scratch
  writer.reset()
  const state = 'state' in update ? states.indexOf(update.state) : 0
  const deaf = update.kind === 'state' && update.isDeaf ? deafBit : 0
  writer.u8(kinds.indexOf(update.kind) | (state << 3) | deaf)
  writer.text(update.nodeId)
  switch (update.kind) {
    case 'record':
      writeRecord(writer, update)
      break
    case 'state':
      writer.u32(update.bootTag)
      writer.varint(update.epoch)
      writer.varint(update.counter)
      writer.varint(update.metadataVersion)
      if (update.state === 'suspect') {
        writer.u8(update.accusers.length)
        for (const accuser of update.accusers) writer.u32(accuser)
      }
      break
    case 'metadata':
      writer.u32(update.bootTag)
      writer.varint(update.from)
      writer.varint(update.to)
      writeEntries(writer, update)
      break
    case 'event':
      writer.u32(update.bootTag)
      writer.varint(update.sequence)
      writer.text(update.name)
      writer.varint(update.payload.length)
      writer.bytes(update.payload)
      break
    case 'need':
      writer.varint(update.metadataAfter === null ? 0 : update.metadataAfter + 1)
      break
    default:
      unreachable(update)
  }
  return writer.view()
}

/** Truncates a run of metadata changes to the oldest ones that fit into `bytesMax`. */
export function cutRun(run: MetadataRun, bytesMax: number): MetadataRun {
  const entries: MetadataEntry[] = []
  let bytes = 0
  for (const entry of run.entries) {
    // Use an upper bound on the entry's size: a character takes at most three bytes in UTF-8.
    bytes += 12 + utf8Bound(entry.key) + utf8Bound(entry.value ?? '')
    if (bytes > bytesMax) {
      return { from: run.from, to: entries.at(-1)?.version ?? run.from, entries }
    }
    entries.push(entry)
  }
  return run
}

/** Splits a run of metadata changes into parts that each fit into a packet. */
export function splitRun(run: MetadataRun): MetadataRun[] {
  const parts: MetadataRun[] = []
  let rest = run
  for (;;) {
    const part = cutRun(rest, partBytesMax)
    parts.push(part)
    if (part === rest) return parts
    const entries = rest.entries.slice(part.entries.length)
    rest = { from: part.to, to: run.to, entries }
  }
}

function utf8Bound(text: string): number {
  return text.length <= 64 && /^[\x20-\x7e]*$/.test(text)
    ? text.length
    : Math.min(256, text.length * 3)
}

/** Decodes one update. Returns undefined if it is malformed. */
export function decodeUpdate(reader: ByteReader): Update | undefined {
  const tag = reader.u8()
  const kind = kinds[tag & 0x07]
  const isDeaf = (tag & deafBit) !== 0
  const state = states[(tag & ~deafBit) >> 3]
  const nodeId = readInternedText(reader, 64)
  if (!isNodeId(nodeId) || state === undefined || kind === undefined) return undefined
  // In updates without a member state, the state bits must be zero, so each update has only one encoding.
  if (!isStateful(kind) && tag >> 3 !== 0) return undefined
  if (isDeaf && (kind !== 'state' || state !== 'failed')) return undefined
  const update = decodeKind(reader, kind, nodeId, state, isDeaf)
  return reader.failed ? undefined : update
}

function isStateful(kind: Update['kind']): boolean {
  return kind === 'record' || kind === 'state'
}

function decodeKind(
  reader: ByteReader,
  kind: Update['kind'],
  nodeId: NodeId,
  state: MemberState,
  isDeaf: boolean,
): Update | undefined {
  switch (kind) {
    case 'record':
      return readRecord(reader, nodeId, state)
    case 'state':
      return readState(reader, nodeId, state, isDeaf)
    case 'metadata':
      return readMetadata(reader, nodeId)
    case 'event':
      return readEvent(reader, nodeId)
    case 'need':
      return readNeed(reader, nodeId)
    default:
      return unreachable(kind)
  }
}

function writeRecord(writer: ByteWriter, record: RecordUpdate): void {
  writer.bytes(bootIdToBytes(record.bootId))
  writer.varint(record.epoch)
  writer.varint(record.counter)
  writer.u8(record.protocol.min)
  writer.u8(record.protocol.max)
  writer.u8(record.addresses.length)
  for (const address of record.addresses) {
    writer.text(address.host)
    writer.u16(address.udpPort)
    writer.u16(address.tcpPort)
  }
  writer.varint(record.metadataVersion)
  writer.varint(record.metadata.to)
  writeEntries(writer, record.metadata)
  writer.varint(record.extension.length)
  writer.bytes(record.extension)
}

function writeEntries(writer: ByteWriter, run: MetadataRun): void {
  writer.varint(run.entries.length)
  let before = run.from
  for (const { kind, key, value, version } of run.entries) {
    writer.u8((kind === 'tag' ? 0 : 1) | (value === null ? removedBit : 0))
    writer.varint(version - before)
    writer.text(key)
    if (kind === 'tag' && value !== null) writer.text(value)
    before = version
  }
}

function readRecord(
  reader: ByteReader,
  nodeId: NodeId,
  state: MemberState,
): RecordUpdate | undefined {
  const bootId = readBootId(reader)
  const epoch = reader.varint()
  const counter = reader.varint()
  const protocol = { min: reader.u8(), max: reader.u8() }
  const count = reader.u8()
  if (bootId === '' || reader.failed) return undefined
  if (count > wireLimits.addresses || protocol.min > protocol.max) return undefined
  if (epoch > wireLimits.incarnation || counter > wireLimits.incarnation) return undefined
  const addresses: MemberAddress[] = []
  for (let at = 0; at < count; at += 1) {
    const host = readInternedText(reader, wireLimits.hostBytes)
    addresses.push({ host, udpPort: reader.u16(), tcpPort: reader.u16() })
  }
  const metadataVersion = reader.varint()
  const metadata = readRun(reader, 0)
  const extensionBytes = reader.varint()
  if (metadata === undefined || metadata.to > metadataVersion) return undefined
  if (extensionBytes > wireLimits.extensionBytes) return undefined
  const extension = extensionBytes === 0 ? nothing : reader.copy(extensionBytes)
  if (reader.failed) return undefined
  return {
    kind: 'record',
    nodeId,
    bootId,
    epoch,
    counter,
    state,
    protocol,
    addresses,
    metadataVersion,
    metadata,
    extension,
  }
}

const nothing = new Uint8Array(0)
const noEntries: readonly MetadataEntry[] = []
const noAccusers: readonly number[] = []

/** Reads a run of metadata changes. Entry versions must ascend and lie between `from` and `to`. */
function readRun(reader: ByteReader, from: number): MetadataRun | undefined {
  const to = reader.varint()
  const count = reader.varint()
  if (count > wireLimits.metadataEntries || to < from) return undefined
  if (count === 0) return { from, to, entries: noEntries }
  const entries: MetadataEntry[] = []
  let version = from
  for (let at = 0; at < count; at += 1) {
    const bits = reader.u8()
    const step = reader.varint()
    version += step
    if (reader.failed || step === 0 || version > to || (bits & ~removedBit) > 1) return undefined
    const kind = (bits & 1) === 0 ? 'tag' : 'application'
    const key = readInternedText(reader, wireLimits.textBytes)
    const isRemoved = (bits & removedBit) !== 0
    const value = isRemoved ? null : kind === 'tag' ? reader.text(wireLimits.textBytes) : ''
    entries.push({ kind, key, value, version })
  }
  return { from, to, entries }
}

function readState(
  reader: ByteReader,
  nodeId: NodeId,
  state: MemberState,
  isDeaf: boolean,
): StateUpdate | undefined {
  const bootTag = reader.u32()
  const epoch = reader.varint()
  const counter = reader.varint()
  const metadataVersion = reader.varint()
  if (epoch > wireLimits.incarnation || counter > wireLimits.incarnation) return undefined
  let accusers = noAccusers
  if (state === 'suspect') {
    const count = reader.u8()
    if (count > wireLimits.accusers) return undefined
    accusers = Array.from({ length: count }, () => reader.u32())
  }
  const status = { bootTag, epoch, counter, state }
  return { kind: 'state', nodeId, ...status, metadataVersion, accusers, isDeaf }
}

function readMetadata(reader: ByteReader, nodeId: NodeId): MetadataUpdate | undefined {
  const bootTag = reader.u32()
  const from = reader.varint()
  const run = readRun(reader, from)
  return run === undefined ? undefined : { kind: 'metadata', nodeId, bootTag, ...run }
}

function readEvent(reader: ByteReader, nodeId: NodeId): EventUpdate | undefined {
  const bootTag = reader.u32()
  const sequence = reader.varint()
  const name = reader.text(wireLimits.eventNameBytes)
  const length = reader.varint()
  if (length > wireLimits.eventPayloadBytes || sequence === 0) return undefined
  const payload = reader.copy(length)
  return { kind: 'event', nodeId, bootTag, sequence, name, payload }
}

function readNeed(reader: ByteReader, nodeId: NodeId): NeedUpdate {
  const after = reader.varint()
  return { kind: 'need', nodeId, metadataAfter: after === 0 ? null : after - 1 }
}
