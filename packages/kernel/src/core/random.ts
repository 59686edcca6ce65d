import { mix } from './hash.ts'
import { invariant } from './invariant.ts'

/** A random number source, injected everywhere so that a seed reproduces a run. */
export interface Random {
  /** An integer from 0 to 2^32 - 1. */
  u32(): number
  /** A float in [0, 1) with 53 random bits. */
  float(): number
  /** A uniform integer from `min` to `maxInclusive`. Both must be safe integers. */
  integer(min: number, maxInclusive: number): number
  /** Newly allocated random bytes. */
  bytes(length: number): Uint8Array
  /** Picks one item uniformly, or returns undefined for an empty array. */
  pick<T>(items: readonly T[]): T | undefined
  /** Shuffles in place (Fisher-Yates) and returns the same array. */
  shuffle<T>(items: T[]): T[]
  /**
   * Derives an independent source from this one's seed and the name, so that drawing from one stream never
   * affects another. The same name restarts the same sequence.
   */
  stream(name: string): Random
}

/** A source of 32-bit words for `WordRandom`. */
export interface WordSource {
  /** A uniform integer from 0 to 2^32 - 1. */
  u32(): number
  /** See {@link Random.stream}. */
  stream(name: string): Random
}

const wordValues = 2 ** 32

/** Implements `Random` on top of a source of 32-bit words. */
export class WordRandom implements Random {
  readonly #source: WordSource

  constructor(source: WordSource) {
    this.#source = source
  }

  u32(): number {
    return this.#source.u32()
  }

  float(): number {
    const high = this.#source.u32() >>> 5
    const low = this.#source.u32() >>> 6
    return (high * 2 ** 26 + low) / 2 ** 53
  }

  integer(min: number, maxInclusive: number): number {
    invariant(
      Number.isSafeInteger(min) && Number.isSafeInteger(maxInclusive) && min <= maxInclusive,
      'random integer bounds must be safe integers with min <= max',
    )
    const span = maxInclusive - min + 1
    invariant(Number.isSafeInteger(span), 'a random integer range must span fewer than 2^53 values')
    return min + (span <= wordValues ? this.#below32(span) : this.#below53(span))
  }

  bytes(length: number): Uint8Array {
    const bytes = new Uint8Array(length)
    for (let at = 0; at < length;) {
      let word = this.#source.u32()
      for (let used = 0; used < 4 && at < length; used += 1) {
        bytes[at] = word & 0xff
        word >>>= 8
        at += 1
      }
    }
    return bytes
  }

  pick<T>(items: readonly T[]): T | undefined {
    return items.length === 0 ? undefined : items[this.#below32(items.length)]
  }

  shuffle<T>(items: T[]): T[] {
    for (let at = items.length - 1; at > 0; at -= 1) {
      const other = this.#below32(at + 1)
      const held = items[at] as T
      items[at] = items[other] as T
      items[other] = held
    }
    return items
  }

  stream(name: string): Random {
    return this.#source.stream(name)
  }

  // Rejection sampling avoids modulo bias. It takes fewer than two draws on average.
  #below32(span: number): number {
    const limit = wordValues - (wordValues % span)
    let word = this.#source.u32()
    while (word >= limit) word = this.#source.u32()
    return word % span
  }

  #below53(span: number): number {
    const limit = 2 ** 53 - (2 ** 53 % span)
    let value = this.#word53()
    while (value >= limit) value = this.#word53()
    return value % span
  }

  #word53(): number {
    return (this.#source.u32() >>> 11) * wordValues + this.#source.u32()
  }
}

/**
 * A fast, deterministic source (sfc32) for simulations, tests and jitter. Never use it for secrets.
 *
 * @param seed any number or string; 42 and '42' are the same seed
 */
export function seededRandom(seed: number | string): Random {
  return new WordRandom(new SeededWords(lengthPrefixed(String(seed))))
}

/**
 * The sfc32 generator: 96 bits of chaotic state plus a 32-bit counter, which guarantees a period of at least
 * 2^32.
 */
class SeededWords implements WordSource {
  readonly #key: string
  #a: number
  #b: number
  #c: number
  #counter = 1

  constructor(key: string) {
    this.#key = key
    this.#a = hash(key, 0x9e3779b9)
    this.#b = hash(key, 0x85ebca6b)
    this.#c = hash(key, 0xc2b2ae35)
    // Discard the first outputs, which still correlate with the seed.
    for (let round = 0; round < 16; round += 1) this.u32()
  }

  u32(): number {
    const result = (this.#a + this.#b + this.#counter) | 0
    this.#counter = (this.#counter + 1) | 0
    this.#a = this.#b ^ (this.#b >>> 9)
    this.#b = (this.#c + (this.#c << 3)) | 0
    this.#c = (((this.#c << 21) | (this.#c >>> 11)) + result) | 0
    return result >>> 0
  }

  stream(name: string): Random {
    return new WordRandom(new SeededWords(this.#key + lengthPrefixed(name)))
  }
}

// Prefixes the length, so that stream('a').stream('b') and stream('ab') get different seeds.
function lengthPrefixed(text: string): string {
  return `${text.length}:${text}`
}

/** FNV-1a over UTF-16 code units plus an avalanche step, so that similar strings get unrelated hashes. */
function hash(text: string, start: number): number {
  let value = start | 0
  for (let at = 0; at < text.length; at += 1) {
    value = Math.imul(value ^ text.charCodeAt(at), 0x01000193)
    value ^= value >>> 15
  }
  return mix(value) | 0
}
