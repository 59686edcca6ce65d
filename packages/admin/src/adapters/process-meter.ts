import { performance } from 'node:perf_hooks'
import { getHeapStatistics } from 'node:v8'
import type { ProcessStats } from '../ports.ts'
import { BlockMeter } from './block-meter.ts'

/** Below this utilization, the event loop counts as quiet. */
const quietRatio = 0.02

/** Measures the event loop and the memory of this process. */
export class ProcessMeter {
  readonly #blocks = new BlockMeter()
  #before = performance.eventLoopUtilization()

  /** Returns the measurements since the previous call. */
  read(): ProcessStats {
    const now = performance.eventLoopUtilization()
    const { utilization } = performance.eventLoopUtilization(now, this.#before)
    this.#before = now
    const { used_heap_size, heap_size_limit } = getHeapStatistics()
    return {
      busy: utilization,
      blockedMs: this.#blocks.read(utilization < quietRatio),
      heapBytes: used_heap_size,
      heapBytesMax: heap_size_limit,
      // Read on demand: it takes a file read, and only reports include it.
      get rssBytes() {
        return process.memoryUsage.rss()
      },
    }
  }

  close(): void {
    this.#blocks.close()
  }
}
