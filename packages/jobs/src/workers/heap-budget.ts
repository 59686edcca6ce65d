import { getHeapStatistics } from 'node:v8'

/** The part of the heap for the payloads of running jobs. V8's figure includes its young generation. */
const heapShare = 1 / 6
/** An application may always use this much, so that another's large jobs do not stop its small ones. */
const ownBytes = 4_194_304
/** Smaller payloads are not counted, because the number of slots bounds them. */
const countedBytesMin = 16_384

interface Usage {
  held: number
  /** The size of the latest job, which stands for the next ones. */
  last: number
}

/** Bounds the heap that the decoded payloads of this node's running jobs take. */
export class HeapBudget {
  readonly #bytesMax: number
  /** By application, while it has large jobs running. */
  readonly #usage = new Map<string, Usage>()
  #held = 0

  constructor(bytesMax: number = getHeapStatistics().heap_size_limit * heapShare) {
    this.#bytesMax = bytesMax
  }

  /** Returns how many more jobs of the application may start. */
  room(application: string): number {
    const usage = this.#usage.get(application)
    if (usage === undefined) return Number.POSITIVE_INFINITY
    const free = Math.max(0, this.#bytesMax - this.#held, ownBytes - usage.held)
    return Math.ceil(free / usage.last)
  }

  /** Counts a job that starts. Returns the function to call when it has ended, if it needs one. */
  hold(application: string, payload: unknown): (() => void) | null {
    const bytes = heapBytesOf(payload)
    const usage = this.#usage.get(application) ?? { held: 0, last: 0 }
    usage.last = bytes
    if (bytes < countedBytesMin) return null
    this.#usage.set(application, usage)
    usage.held += bytes
    this.#held += bytes
    return () => {
      usage.held -= bytes
      this.#held -= bytes
      if (usage.held === 0) this.#usage.delete(application)
    }
  }
}

/** Estimates the size of plain data. Arrays and objects count twice, because a schema copies them. */
function heapBytesOf(value: unknown): number {
  if (typeof value === 'string') return 24 + value.length
  if (typeof value !== 'object' || value === null) return 16
  // The content of a buffer is outside the heap.
  if (ArrayBuffer.isView(value)) return 128
  let bytes = 128
  for (const item of Array.isArray(value) ? value : Object.values(value))
    bytes += 16 + heapBytesOf(item)
  return bytes
}
