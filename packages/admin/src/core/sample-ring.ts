/** How long a node retains samples, in seconds. */
export const retainedS = 900

/** Samples encoded for transfer to another node. */
export interface PackedSamples {
  /** The second of the first row. Each following row is one second later. */
  readonly first: number
  readonly columns: number
  /** Little-endian 32-bit floats. A row that starts with NaN marks a second without a sample. */
  readonly rows: Uint8Array
}

/** A ring buffer with one row of numbers per second. */
export class SampleRing {
  readonly columns: number
  readonly #values: Float32Array
  /** The second that each row belongs to, so that gaps can be detected. */
  readonly #seconds: Float64Array

  constructor(columns: number) {
    this.columns = columns
    this.#values = new Float32Array(retainedS * columns)
    this.#seconds = new Float64Array(retainedS).fill(-1)
  }

  set(second: number, values: ArrayLike<number>): void {
    const row = second % retainedS
    this.#seconds[row] = second
    this.#values.set(values, row * this.columns)
  }

  /** Returns the row for a second, if any. The row is not a copy and is later overwritten. */
  at(second: number): Float32Array | undefined {
    const row = second % retainedS
    if (this.#seconds[row] !== second) return undefined
    return this.#values.subarray(row * this.columns, (row + 1) * this.columns)
  }
}

/** Packs the samples between the seconds `after` (exclusive) and `last` (inclusive). */
export function packSamples(ring: SampleRing, after: number, last: number): PackedSamples {
  const first = Math.max(after + 1, last - retainedS + 1)
  const { columns } = ring
  const rows = new Uint8Array(Math.max(0, last - first + 1) * columns * 4)
  const view = new DataView(rows.buffer)
  for (let second = first; second <= last; second += 1) {
    const begin = (second - first) * columns * 4
    const row = ring.at(second)
    if (row === undefined) view.setFloat32(begin, Number.NaN, true)
    else for (const [at, value] of row.entries()) view.setFloat32(begin + at * 4, value, true)
  }
  return { first, columns, rows }
}

/** Yields each second that has a sample, with its row. */
export function* unpackSamples(
  packed: PackedSamples,
): Generator<readonly [second: number, row: Float32Array]> {
  const { first, columns, rows } = packed
  const view = new DataView(rows.buffer, rows.byteOffset, rows.byteLength)
  const count = columns > 0 ? Math.floor(rows.byteLength / 4 / columns) : 0
  for (let index = 0; index < Math.min(count, retainedS); index += 1) {
    const row = new Float32Array(columns)
    for (let at = 0; at < columns; at += 1)
      row[at] = view.getFloat32((index * columns + at) * 4, true)
    if (!Number.isNaN(row[0])) yield [first + index, row]
  }
}
