import { join } from 'node:path'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'
import type { Child } from '../child.ts'
import { residentMib, watchPeak } from '../process-facts.ts'
import { ProcessHarness } from '../process-harness.ts'
import type { MemoryOrder, Outcomes } from './memory-node.ts'

/** Outcomes of requests to and from a memory-constrained node. */
export interface LittleMemory {
  /** Incoming requests beyond the node's capacity. */
  readonly asked: Outcomes
  /** Outgoing requests beyond the peer's capacity. */
  readonly asking: Outcomes
  /** Light load in both directions, after the overload. */
  readonly afterwards: readonly [Outcomes, Outcomes]
  /** Peak RSS of the constrained node. */
  readonly peakMib: number
}

/** Heap limits suited to a 256 MiB process. By default V8 would retain more garbage. */
const heapFlags = ['--max-old-space-size=128', '--max-semi-space-size=2']
/** Each request carries 256 KiB and takes a second; a handler has capacity for 256. */
const tooMany = 1_000
const few = 20

/**
 * Overloads a node with several times its capacity, then has it overload a peer. Rejects if a process exits.
 */
export async function littleMemory(transport: 'h2' | 'quic', forMs: number): Promise<LittleMemory> {
  const program = join(import.meta.dirname, 'memory-node.ts')
  await using harness = new ProcessHarness<MemoryOrder>(program)
  const { directory } = harness
  const start = (
    id: string,
    flags: readonly string[],
    cluster = 'measured',
  ): Promise<Child<MemoryOrder>> => {
    const options = {
      flags: [...packageFlags, ...flags],
      env: { NODE_COMPILE_CACHE: join(directory, 'compile-cache') },
    }
    return harness.start(id, [id, join(directory, cluster), transport], options)
  }
  // Stripping types takes about 20 MiB that a built service does not need, so fill the compile cache first.
  await (await start('small', heapFlags, 'warm-up')).kill()
  const small = await start('small', heapFlags)
  const large = await start('large', [])
  const memory = watchPeak(() => residentMib(small.pid))
  try {
    const asked = await offer(large, 'small', tooMany, forMs)
    const asking = await offer(small, 'large', tooMany, forMs)
    const afterwards = [
      await offer(large, 'small', few, 1_000),
      await offer(small, 'large', few, 1_000),
    ] as const
    return { asked, asking, afterwards, peakMib: Math.round(memory.stop()) }
  } finally {
    memory.stop()
  }
}

async function offer(
  from: Child<MemoryOrder>,
  to: string,
  perSecond: number,
  forMs: number,
): Promise<Outcomes> {
  return (await from.ask({ order: 'offer', to, perSecond, forMs })) as Outcomes
}
