/**
 * Repairs SQLite's write-ahead log (https://sqlite.org/fileformat2.html#walformat). SQLite silently stops
 * reading at the first frame with a bad checksum. That is correct after a power failure during the last
 * transaction, but one damaged sector would also discard every transaction committed after it.
 */
import { endianness } from 'node:os'

const headerBytes = 32
const frameHeaderBytes = 24
const pageBytes = 4_096
const frameBytes = frameHeaderBytes + pageBytes

/** Header fields: magic number for little-endian checksums, format version, page size, checkpoint count. */
const defaultHeader = [0x377f0682, 3_007_000, pageBytes, 0]

const isBigHere = endianness() === 'BE'

type Sum = readonly [number, number]

/**
 * Returns the log without its damaged frames, so that SQLite reads the rest. Returns null if no repair is
 * needed. A database with a repaired log may lack pages, so use it only as a source for copying rows.
 */
export function repairLog(log: Buffer): Buffer | null {
  const count = Math.floor((log.length - headerBytes) / frameBytes)
  if (count < 1) return null
  const frames = Array.from({ length: count }, (_, index) =>
    log.subarray(headerBytes + index * frameBytes, headerBytes + (index + 1) * frameBytes),
  )
  const isBig = log.readUInt32BE(0) === 0x377f0683
  const [first] = frames as [Buffer]
  const seed = checksum(log.subarray(0, 24), [0, 0], isBig)
  const isHeaderSound = isSame(seed, sumAt(log, 24))
  // Frames from before the last log reset have different salts.
  const salts = isHeaderSound ? log.subarray(16, 24) : first.subarray(8, 16)
  const last = frames.findLastIndex((frame) => frame.subarray(8, 16).equals(salts))
  const current = frames.slice(0, last + 1)
  let before = sumAt(log, 24)
  const sound = current.filter((frame, index) => {
    const isFirstOfLostHeader = index === 0 && !isHeaderSound
    const isSound = isFirstOfLostHeader || isSame(sumOf(frame, before, isBig), sumAt(frame, 16))
    before = sumAt(frame, 16)
    return isSound && frame.subarray(8, 16).equals(salts)
  })
  if (isHeaderSound && !isDamaged(current, new Set(sound))) return null
  return logOf(sound, log, salts)
}

/** Returns whether a bad frame precedes the last transaction, which a crash alone cannot cause. */
function isDamaged(frames: readonly Buffer[], sound: ReadonlySet<Buffer>): boolean {
  const firstBad = frames.findIndex((frame) => !sound.has(frame))
  if (firstBad === -1) return false
  const end = frames.findIndex((frame, index) => index >= firstBad && frame.readUInt32BE(4) !== 0)
  return end !== -1 && end < frames.length - 1
}

function logOf(frames: readonly Buffer[], old: Buffer, salts: Buffer): Buffer {
  const log = Buffer.alloc(headerBytes + frames.length * frameBytes)
  for (const [index, value] of defaultHeader.entries()) log.writeUInt32BE(value, index * 4)
  old.copy(log, 12, 12, 16)
  salts.copy(log, 16)
  let sum = checksum(log.subarray(0, 24), [0, 0], false)
  writeSum(log, 24, sum)
  for (const [index, frame] of frames.entries()) {
    const at = headerBytes + index * frameBytes
    frame.copy(log, at)
    sum = sumOf(frame, sum, false)
    writeSum(log, at + 16, sum)
  }
  return log
}

function sumOf(frame: Buffer, before: Sum, isBig: boolean): Sum {
  const sum = checksum(frame.subarray(0, 8), before, isBig)
  return checksum(frame.subarray(frameHeaderBytes), sum, isBig)
}

/** Computes SQLite's log checksum. Signed additions give the same bits as unsigned ones. */
function checksum(bytes: Buffer, [first, second]: Sum, isBig: boolean): Sum {
  const words = wordsOf(bytes, isBig)
  let one = first | 0
  let two = second | 0
  for (let at = 0; at < words.length; at += 2) {
    one = (one + (words[at] as number) + two) | 0
    two = (two + (words[at + 1] as number) + one) | 0
  }
  return [one >>> 0, two >>> 0]
}

/** Returns the bytes as native 32-bit words. The log may come from a machine with another byte order. */
function wordsOf(bytes: Buffer, isBig: boolean): Int32Array {
  const isReady = isBig === isBigHere && bytes.byteOffset % 4 === 0
  const words = isReady ? bytes : new Uint8Array(bytes)
  if (isBig !== isBigHere) Buffer.from(words.buffer).swap32()
  return new Int32Array(words.buffer, words.byteOffset, words.byteLength / 4)
}

function sumAt(bytes: Buffer, at: number): Sum {
  return [bytes.readUInt32BE(at), bytes.readUInt32BE(at + 4)]
}

function writeSum(bytes: Buffer, at: number, sum: Sum): void {
  bytes.writeUInt32BE(sum[0], at)
  bytes.writeUInt32BE(sum[1], at + 4)
}

function isSame(one: Sum, other: Sum): boolean {
  return one[0] === other[0] && one[1] === other[1]
}
