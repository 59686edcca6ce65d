/**
 * A record's extension, which nodes pass on unchanged. Its first byte holds flags that are independent of
 * the packet version. The process id and the host name may follow, and then the time of the start.
 */
import { ByteWriter } from '@nodosum/kernel'
import { ByteReader } from '@nodosum/kernel/internal'

/** Do not reuse 1 and 2, which nodes of 669b96c8 set. */
const diskBit = 4

/** The limit of a DNS label, and so of a pod's host name. */
const hostLengthMax = 63

/** Where a member runs. */
export interface ProcessLocation {
  readonly host: string
  readonly pid: number
}

/** What a node says about its own process. */
export interface ProcessFacts {
  readonly hasDisk?: boolean | undefined
  readonly process?: ProcessLocation | undefined
  /** Milliseconds since the Unix epoch. */
  readonly startedMs?: number | undefined
}

export function encodeExtension({ hasDisk, process: place, startedMs }: ProcessFacts): Uint8Array {
  const writer = new ByteWriter()
  writer.u8(hasDisk ? diskBit : 0)
  if (place !== undefined) {
    writer.varint(place.pid)
    writer.text(printable(place.host).slice(0, hostLengthMax))
  }
  if (startedMs !== undefined) writer.varint(Math.max(0, Math.floor(startedMs)))
  return writer.finish()
}

/** Whether a node has a data directory. */
export function declaresDisk([flags = 0]: Uint8Array): boolean {
  return (flags & diskBit) !== 0
}

export function declaredFacts(extension: Uint8Array): {
  readonly process?: ProcessLocation
  readonly startedMs?: number
} {
  if (extension.length < 2) return {}
  const reader = new ByteReader(extension, 1, extension.length)
  const first = reader.varint()
  if (reader.remaining === 0) return reader.failed ? {} : { startedMs: first }
  const place = { host: printable(reader.text(hostLengthMax)), pid: first }
  const start = reader.remaining > 0 && { startedMs: reader.varint() }
  return reader.failed ? {} : { process: place, ...start }
}

/** The name ends up in terminals and logs. */
function printable(host: string): string {
  return host.replace(/[^\w.-]/g, '_')
}
