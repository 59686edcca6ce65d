import { createReadStream } from 'node:fs'
import { type AuditLine, parseAuditLine } from '../core/audit-line.ts'
import { type AuditHead, type AuditKey, checkedLine, emptyHead } from './audit-chain.ts'
import { lineBytesMax } from './audit-file.ts'

/** Faults that are listed; more are only counted. */
const faultsMax = 100

const lineBreak = 0x0a

/** A line that is not as its node wrote it, or is missing. */
export interface AuditFault {
  readonly file: string
  /** The row in the file, from 1. */
  readonly row: number
  readonly text: string
}

/** What the chain of an audit log proves. */
export interface AuditVerdict {
  readonly lines: number
  readonly first: AuditHead | null
  readonly head: AuditHead | null
  readonly from: string | null
  readonly until: string | null
  /** Whether the last line says that its process has ended in order. */
  readonly isClosed: boolean
  readonly faults: readonly AuditFault[]
  readonly faultCount: number
}

/** The lines of a file as bytes, without their line breaks; the last one may be torn. */
async function* linesIn(
  file: string,
): AsyncGenerator<{ readonly bytes: Buffer; readonly isWhole: boolean }, void, undefined> {
  let rest: Buffer = Buffer.alloc(0)
  for await (const chunk of createReadStream(file)) {
    rest = Buffer.concat([rest, chunk as Buffer])
    let begin = 0
    for (;;) {
      const end = rest.indexOf(lineBreak, begin)
      if (end < 0) break
      yield { bytes: rest.subarray(begin, end), isWhole: true }
      begin = end + 1
    }
    rest = rest.subarray(begin)
    // What has no end is no line of ours.
    if (rest.length > lineBytesMax) {
      yield { bytes: rest, isWhole: false }
      return
    }
  }
  if (rest.length > 0) yield { bytes: rest, isWhole: false }
}

/** The lines of a log, the oldest first, without what is none. */
export async function* readAuditLog(
  files: readonly string[],
): AsyncGenerator<AuditLine, void, undefined> {
  for (const file of await inOrder(files)) {
    for await (const { bytes } of linesIn(file)) {
      const line = parseAuditLine(bytes.toString('utf8'))
      if (line !== null) yield line
    }
  }
}

/** The files with the number of their first line, in its order. Empty files are left out. */
async function inOrder(files: readonly string[]): Promise<readonly string[]> {
  const known: { readonly file: string; readonly line: number }[] = []
  for (const file of new Set(files)) {
    for await (const { bytes } of linesIn(file)) {
      known.push({ file, line: parseAuditLine(bytes.toString('utf8'))?.line ?? 0 })
      break
    }
  }
  return known.sort((a, b) => a.line - b.line).map(({ file }) => file)
}

/**
 * Checks that the files of a log have every line, unchanged and in order.
 *
 * @param options.keys with one, a chain without a key is refused, because anybody can make one
 * @param options.head a line that the log must have, as somebody has noted it earlier
 */
export async function verifyAuditLog(
  files: readonly string[],
  options: { readonly keys?: readonly AuditKey[]; readonly head?: AuditHead | undefined } = {},
): Promise<AuditVerdict> {
  const check = new ChainCheck(options.keys ?? [], options.head ?? null)
  for (const file of await inOrder(files)) {
    let row = 0
    for await (const { bytes, isWhole } of linesIn(file)) {
      row += 1
      check.read({ file, row }, bytes, isWhole)
    }
  }
  return check.end()
}

class ChainCheck {
  readonly #secrets: ReadonlyMap<string, Buffer>
  readonly #wanted: AuditHead | null
  readonly #faults: AuditFault[] = []
  #faultCount = 0
  #lines = 0
  #first: AuditLine | null = null
  #last: AuditLine | null = null
  #place: Omit<AuditFault, 'text'> = { file: '', row: 0 }
  #firstPlace: Omit<AuditFault, 'text'> | null = null
  #hasKey = false
  #hasWanted = false
  /** The last line that was deleted because it was old, as the log itself says. */
  #removed = 0

  constructor(keys: readonly AuditKey[], wanted: AuditHead | null) {
    this.#secrets = new Map(keys.map(({ id, secret }) => [id, secret]))
    this.#wanted = wanted
  }

  read(place: Omit<AuditFault, 'text'>, bytes: Buffer, isWhole: boolean): void {
    this.#place = place
    if (!isWhole) return this.#fault('is torn: the line has no end')
    const { line, problem } = checkedLine(bytes, (id) => this.#secrets.get(id) ?? null)
    if (problem !== null) this.#fault(problem)
    if (line === null) return
    this.#lines += 1
    this.#checkKey(line)
    this.#checkOrder(line)
    this.#firstPlace ??= place
    this.#first ??= line
    this.#last = line
    if (problem !== null) return
    if (line.line === this.#wanted?.line) this.#hasWanted = line.hash === this.#wanted.hash
    const removed = line.action === 'audit.remove' ? /^lines 1 to (\d+)$/.exec(line.what) : null
    if (removed !== null) this.#removed = Math.max(this.#removed, Number(removed[1]))
  }

  end(): AuditVerdict {
    const [first, last] = [this.#first, this.#last]
    if (first !== null && first.line > 1 && this.#removed < first.line - 1) {
      this.#place = this.#firstPlace ?? this.#place
      const missing = range(this.#removed + 1, first.line - 1)
      this.#fault(`${missing} missing before it, and the log does not say that they were deleted`)
    }
    if (this.#secrets.size > 0 && !this.#hasKey && first !== null) {
      this.#fault('the chain has no key, so anybody can have made it')
    }
    const wanted = this.#wanted
    if (wanted !== null && !this.#hasWanted) {
      this.#fault(`line ${wanted.line} with the hash ${wanted.hash} is not in the log any more`)
    }
    return {
      lines: this.#lines,
      first: headOf(first),
      head: headOf(last),
      from: first?.time ?? null,
      until: last?.time ?? null,
      isClosed: last?.action === 'audit.close',
      faults: this.#faults,
      faultCount: this.#faultCount,
    }
  }

  #checkKey({ key }: AuditLine): void {
    if (key !== undefined) this.#hasKey = true
    else if (this.#hasKey) this.#fault('has no key, though lines before it have one')
  }

  #checkOrder({ line, previous }: AuditLine): void {
    const { line: before, hash } = this.#last ?? emptyHead
    if (this.#last === null) {
      if (line === 1 && previous !== '') this.#fault('is the first line, and names one before it')
      return
    }
    if (line > before + 1) this.#fault(`${range(before + 1, line - 1)} missing before it`)
    else if (line <= before) this.#fault(`is line ${line}, and follows line ${before}`)
    else if (previous !== hash) this.#fault(`does not follow line ${before} as it is now`)
  }

  #fault(text: string): void {
    this.#faultCount += 1
    if (this.#faults.length < faultsMax) this.#faults.push({ ...this.#place, text })
  }
}

function headOf(line: AuditLine | null): AuditHead | null {
  return line === null ? null : { line: line.line, hash: line.hash }
}

function range(from: number, to: number): string {
  return from === to ? `line ${from} is` : `lines ${from} to ${to} are`
}
