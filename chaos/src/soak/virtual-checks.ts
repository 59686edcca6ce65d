import type { Finding } from '../cluster/view-audit.ts'
import { finding } from '../load/scenario.ts'
import { percentile } from '../statistics.ts'

/** The resources of all nodes together, at the end of an hour. */
export interface VirtualSample {
  readonly heapKib: number
  readonly timers: number
  /** Entries by table. */
  readonly tables: Readonly<Record<string, number>>
}

/** One entry or timer for each killed process exceeds this. */
const countSlack = 4
/** The JIT's data and the caches that are still filling take about half of this. */
const heapSlackKib = 1_536
/** These caches evict only when they are full, which takes longer than the run. */
const caches = ['handled_messages', 'job_caches', 'packet_senders', 'round_trips', 'detours']

/** Compares the medians of the second and the last quarter of a run. The first quarter is the warm-up. */
export function checkVirtualGrowth(samples: readonly VirtualSample[]): Finding[] {
  const quarter = Math.floor(samples.length / 4)
  const growthOf = (read: (sample: VirtualSample) => number): number =>
    percentile(samples.slice(-quarter).map(read), 0.5) -
    percentile(samples.slice(quarter, 2 * quarter).map(read), 0.5)
  const heap = growthOf(({ heapKib }) => heapKib)
  const timers = growthOf((sample) => sample.timers)
  const growing = [...new Set(samples.flatMap(({ tables }) => Object.keys(tables)))].filter(
    (name) => !caches.includes(name) && growthOf(({ tables }) => tables[name] ?? 0) > countSlack,
  )
  return [
    finding('growth of the heap, in KiB', heap, `at most ${heapSlackKib}`, heap <= heapSlackKib),
    finding('growth of the timers', timers, `at most ${countSlack}`, timers <= countSlack),
    finding('tables that grow', growing.join(', ') || 'none', 'none', growing.length === 0),
  ]
}
