import { createReadStream } from 'node:fs'
import { type AuditLine, parseAuditLine } from '../core/audit-line.ts'
import { type AuditHead, type AuditKey, emptyHead, verifyLine } from './audit-chain.ts'
import { lineBreak, lineBytesMax } from './audit-file.ts'

/** Maximum number of listed faults. Further faults are only counted. */
const faultsMax = 100

/** A line that was modified or is missing. */
export interface AuditFault {
  readonly file: string
  /** The line number within this file, starting at 1. */
  readonly row: number
  readonly text: string
}

/** The result of verifying an audit log's hash chain. */
export interface AuditVerification {
  readonly lines: number
  readonly first: AuditHead | null
  readonly head: AuditHead | null
  readonly from: string | null
  readonly until: string | null
  /** Whether the last line records a clean shutdown. */
  readonly isClosed: boolean
  readonly faults: readonly AuditFault[]
  readonly faultCount: number
}

/** Yields the lines of a file as bytes, without line breaks. The last line may be incomplete. */
async function* readLines(file: string): AsyncGenerator<{ bytes: Buffer; isWhole: boolean }> {
  let rest: Buffer = Buffer.alloc(0)
  for await (const chunk of createReadStream(file)) {
    rest = Buffer.concat([rest, chunk as Buffer])
    let begin = 0
    for (let end = rest.indexOf(lineBreak); end >= 0; end = rest.indexOf(lineBreak, begin)) {
      yield { bytes: rest.subarray(begin, end), isWhole: true }
      begin = end + 1
    }
    rest = rest.subarray(begin)
    // No valid line is this long.
    if (rest.length > lineBytesMax) {
      yield { bytes: rest, isWhole: false }
      return
    }
  }
  if (rest.length > 0) yield { bytes: rest, isWhole: false }
}

/** Yields the lines of a log, oldest first, skipping malformed ones. */
export async function* readAuditLog(
  files: readonly string[],
): AsyncGenerator<AuditLine, void, undefined> {
  for (const file of await sortByFirstLine(files)) {
    for await (const { bytes } of readLines(file)) {
      const line = parseAuditLine(bytes.toString('utf8'))
      if (line !== null) yield line
    }
  }
}

/** Sorts the files by the number of their first line. Empty files are omitted. */
async function sortByFirstLine(files: readonly string[]): Promise<readonly string[]> {
  const known: { readonly file: string; readonly line: number }[] = []
  for (const file of new Set(files)) {
    for await (const { bytes } of readLines(file)) {
      known.push({ file, line: parseAuditLine(bytes.toString('utf8'))?.line ?? 0 })
      break
    }
  }
  return known.sort((a, b) => a.line - b.line).map(({ file }) => file)
}

/**
 * Verifies that the files of a log contain every line, unmodified and in order.
 *
 * @param options.keys if any are given, a chain without a key is rejected, because anyone can forge one
 * @param options.head a previously recorded line that the log must still contain
 */
export async function verifyAuditLog(
  files: readonly string[],
  options: { readonly keys?: readonly AuditKey[]; readonly head?: AuditHead | undefined } = {},
): Promise<AuditVerification> {
  const check = new ChainCheck(options.keys ?? [], options.head ?? null)
  for (const file of await sortByFirstLine(files)) {
    let row = 0
    for await (const { bytes, isWhole } of readLines(file)) {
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
  #position: Omit<AuditFault, 'text'> = { file: '', row: 0 }
  #firstPosition: Omit<AuditFault, 'text'> | null = null
  #hasKey = false
  #hasWanted = false
  /** The number of the last line deleted by retention, according to the `audit.remove` records. */
  #removed = 0

  constructor(keys: readonly AuditKey[], wanted: AuditHead | null) {
    this.#secrets = new Map(keys.map(({ id, secret }) => [id, secret]))
    this.#wanted = wanted
  }

  read(position: Omit<AuditFault, 'text'>, bytes: Buffer, isWhole: boolean): void {
    this.#position = position
    if (!isWhole) return this.#fault('is incomplete: the line break is missing')
    const { line, problem } = verifyLine(bytes, (id) => this.#secrets.get(id) ?? null)
    if (problem !== null) this.#fault(problem)
    if (line === null) return
    this.#lines += 1
    this.#checkKey(line)
    this.#checkOrder(line)
    this.#firstPosition ??= position
    this.#first ??= line
    this.#last = line
    if (problem !== null) return
    if (line.line === this.#wanted?.line) this.#hasWanted = line.hash === this.#wanted.hash
    const removed = line.action === 'audit.remove' ? /^lines 1 to (\d+)$/.exec(line.what) : null
    if (removed !== null) this.#removed = Math.max(this.#removed, Number(removed[1]))
  }

  end(): AuditVerification {
    const [first, last] = [this.#first, this.#last]
    if (first !== null && first.line > 1 && this.#removed < first.line - 1) {
      this.#position = this.#firstPosition ?? this.#position
      const missing = range(this.#removed + 1, first.line - 1)
      this.#fault(`${missing} missing before it, and the log does not record their deletion`)
    }
    if (this.#secrets.size > 0 && !this.#hasKey && first !== null) {
      this.#fault('the chain has no key, so anyone could have written it')
    }
    const wanted = this.#wanted
    if (wanted !== null && !this.#hasWanted) {
      this.#fault(`line ${wanted.line} with the hash ${wanted.hash} is no longer in the log`)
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
    else if (this.#hasKey) this.#fault('has no key, although earlier lines have one')
  }

  #checkOrder({ line, previous }: AuditLine): void {
    const { line: before, hash } = this.#last ?? emptyHead
    if (this.#last === null) {
      if (line === 1 && previous !== '')
        this.#fault('is the first line, but refers to a previous line')
      return
    }
    if (line > before + 1) this.#fault(`${range(before + 1, line - 1)} missing before it`)
    else if (line <= before) this.#fault(`is out of order: line ${line} follows line ${before}`)
    else if (previous !== hash) this.#fault(`does not match the hash of line ${before}`)
  }

  #fault(text: string): void {
    this.#faultCount += 1
    if (this.#faults.length < faultsMax) this.#faults.push({ ...this.#position, text })
  }
}

function headOf(line: AuditLine | null): AuditHead | null {
  return line === null ? null : { line: line.line, hash: line.hash }
}

function range(from: number, to: number): string {
  return from === to ? `line ${from} is` : `lines ${from} to ${to} are`
}
