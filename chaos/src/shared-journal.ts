import { closeSync, openSync, readSync, writeSync } from 'node:fs'

const chunkBytes = 262_144

export type Recorded<Fact> = Fact & { readonly atMs: number; readonly by: string }

/** One file to which all processes append their records, so that a cause always precedes its effect. */
export class SharedJournal<Fact extends object> {
  readonly #descriptor: number
  #position = 0

  constructor(file: string) {
    this.#descriptor = openSync(file, 'a+')
  }

  /** It is synchronous, so that the record survives the end of the process. */
  append(by: string, fact: Fact): void {
    writeSync(this.#descriptor, `${JSON.stringify({ atMs: Date.now(), by, ...fact })}\n`)
  }

  /** Yields the records that were completed since the last call. */
  *readNew(): Generator<Recorded<Fact>> {
    const buffer = Buffer.allocUnsafe(chunkBytes)
    for (;;) {
      const length = readSync(this.#descriptor, buffer, 0, chunkBytes, this.#position)
      const end = buffer.subarray(0, length).lastIndexOf('\n')
      if (end === -1) return
      this.#position += end + 1
      for (const line of buffer.toString('utf8', 0, end).split('\n'))
        yield JSON.parse(line) as Recorded<Fact>
    }
  }

  [Symbol.dispose](): void {
    closeSync(this.#descriptor)
  }
}
