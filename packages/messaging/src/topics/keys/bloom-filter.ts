const probes = 3
const bytesMin = 256
const bytesMax = 262_144

/** At 16 bits for each, one in 200 other hashes matches too. */
export const filterHashesMax: number = bytesMax / 2

/** Returns a size that leaves room for hashes that are added later. */
export function filterBytesFor(hashes: number): number {
  return Math.min(bytesMax, Math.max(bytesMin, 2 ** (32 - Math.clz32(4 * hashes))))
}

export function isFilterSize(bytes: number): boolean {
  return bytes >= bytesMin && bytes <= bytesMax && (bytes & (bytes - 1)) === 0
}

/** A set of 32-bit hashes that may claim to hold others too. Its bits are a wire format. */
export class BloomFilter {
  readonly bits: Uint8Array
  readonly #mask: number

  /** @param bits their length is a power of two */
  constructor(bits: Uint8Array) {
    this.bits = bits
    this.#mask = 8 * bits.length - 1
  }

  add(hash: number): void {
    const step = stepOf(hash)
    for (let probe = 0; probe < probes; probe++) {
      const bit = (hash + probe * step) & this.#mask
      this.bits[bit >>> 3] = (this.bits[bit >>> 3] as number) | (1 << (bit & 7))
    }
  }

  has(hash: number): boolean {
    const step = stepOf(hash)
    for (let probe = 0; probe < probes; probe++) {
      const bit = (hash + probe * step) & this.#mask
      if (((this.bits[bit >>> 3] as number) & (1 << (bit & 7))) === 0) return false
    }
    return true
  }
}

function stepOf(hash: number): number {
  return (Math.imul(hash, 0x9e3779b1) >>> 8) | 1
}
