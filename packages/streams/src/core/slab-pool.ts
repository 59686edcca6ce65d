export const slabBytes = 65_536

/** The first frames of a lane get less: many lanes never send more. */
export const firstSlabBytes = 4_096

/** A buffer that many frames are written into, one after another. */
export class Slab {
  readonly bytes: Uint8Array
  /** Unacknowledged segments that lie in it. */
  segments = 0
  /** No more frames are written into it. */
  isDone = false
  /** An old connection may still read it, so it is not used again. */
  isShared = false

  constructor(bytes: Uint8Array) {
    this.bytes = bytes
  }

  /** @deprecated Use `segments`. */
  get pieces(): number {
    return this.segments
  }
}

export type Allocate = (bytes: number) => Uint8Array

/** Uses slabs again once everything in them is acknowledged. */
export class SlabPool {
  readonly #allocate: Allocate
  readonly #free: Uint8Array[] = []
  readonly #freeMax: number

  /** @param freeMax how many unused buffers are kept */
  constructor(allocate: Allocate, freeMax: number) {
    this.#allocate = allocate
    this.#freeMax = freeMax
  }

  /** Number of unused buffers. */
  get free(): number {
    return this.#free.length
  }

  /** A buffer of at least so many bytes. Only those of `slabBytes` are used again. */
  take(bytesMin: number): Slab {
    const free = bytesMin > slabBytes ? undefined : this.#free.pop()
    const bytes = free ?? this.#allocate(bytesMin)
    return new Slab(bytes)
  }

  /** Takes a slab back, unless something in it is still needed. */
  giveBack(slab: Slab): void {
    if (!slab.isDone || slab.segments > 0 || slab.isShared) return
    if (slab.bytes.length !== slabBytes || this.#free.length >= this.#freeMax) return
    slab.isShared = true
    this.#free.push(slab.bytes)
  }
}
