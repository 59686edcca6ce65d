import type { HeapProfiler, Profiler } from 'node:inspector'
import { Session } from 'node:inspector/promises'
import { monitorEventLoopDelay, performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { Problem } from '../problem.ts'

/** Average number of bytes allocated between two samples. This is V8's default. */
const heapSamplingBytes = 32_768

let isRunning = false

interface EventLoopReport {
  readonly seconds: number
  /** Event loop utilization, from 0 to 1. */
  readonly busy: number
  /** Event loop delay in milliseconds. */
  readonly delayMs: Readonly<Record<'p50' | 'p90' | 'p99' | 'max', number>>
  /** Counts of the resources that keep the process alive, such as `Timeout` and `TCPSocketWrap`. */
  readonly resources: Readonly<Record<string, number>>
}

/**
 * Runs one profile at a time: each slows the process down, and two would distort each other.
 *
 * @throws Problem 409 while another profile is running
 */
async function runExclusively<Result>(run: (session: Session) => Promise<Result>): Promise<Result> {
  if (isRunning) {
    throw new Problem(409, 'A profile is already running', {
      code: 'ERR_NODOSUM_OVERLOAD',
      detail: 'Retry when it has finished.',
      headers: { 'Retry-After': '10' },
    })
  }
  isRunning = true
  const session = new Session()
  try {
    session.connect()
    return await run(session)
  } finally {
    session.disconnect()
    isRunning = false
  }
}

/** Records a CPU profile for the given duration. */
export function cpuProfile(seconds: number, signal: AbortSignal): Promise<Profiler.Profile> {
  return runExclusively(async (session) => {
    await session.post('Profiler.enable')
    await session.post('Profiler.start')
    // Stop the profiler even if the caller has disconnected.
    await sleep(seconds * 1_000, undefined, { signal }).catch(() => undefined)
    const { profile } = await session.post('Profiler.stop')
    return profile
  })
}

/** Samples allocations for the given duration and reports the ones still live. */
export function heapProfile(
  seconds: number,
  signal: AbortSignal,
): Promise<HeapProfiler.SamplingHeapProfile> {
  return runExclusively(async (session) => {
    await session.post('HeapProfiler.startSampling', { samplingInterval: heapSamplingBytes })
    await sleep(seconds * 1_000, undefined, { signal }).catch(() => undefined)
    const { profile } = await session.post('HeapProfiler.stopSampling')
    return profile
  })
}

/** Measures the event loop of this process for the given duration. */
export async function eventLoopReport(
  seconds: number,
  signal: AbortSignal,
): Promise<EventLoopReport> {
  const resolution = 1
  const delays = monitorEventLoopDelay({ resolution })
  const before = performance.eventLoopUtilization()
  delays.enable()
  await sleep(seconds * 1_000, undefined, { signal }).catch(() => undefined)
  delays.disable()
  const { utilization } = performance.eventLoopUtilization(before)
  const late = (nanoseconds: number): number =>
    Math.round(Math.max(0, nanoseconds / 1e6 - resolution) * 10) / 10
  const resources: Record<string, number> = {}
  for (const kind of process.getActiveResourcesInfo()) resources[kind] = (resources[kind] ?? 0) + 1
  return {
    seconds,
    busy: utilization,
    delayMs: {
      p50: late(delays.percentile(50)),
      p90: late(delays.percentile(90)),
      p99: late(delays.percentile(99)),
      max: late(delays.max),
    },
    resources,
  }
}
