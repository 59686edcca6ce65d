import { join } from 'node:path'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'
import type { Child } from '../child.ts'
import type { TransportKind } from '../conformance/transports.ts'
import { ProcessHarness } from '../process-harness.ts'
import { percentile, slopePerMinute } from '../statistics.ts'
import type { Memory, Order } from './stopped-reader-node.ts'

/** Options of a run. */
export interface StoppedReaderRun {
  readonly transport: TransportKind
  /** How long small messages are timed, first alone and then with bulk traffic. */
  readonly quietMs: number
  /** How long the writer sends at full rate to the stalled reader. */
  readonly stoppedMs: number
}

/** Round-trip times of small messages, in milliseconds. */
export interface Times {
  readonly count: number
  readonly p50: number
  readonly p99: number
}

/** Results of a run. */
export interface StoppedReader {
  readonly transport: TransportKind
  readonly quiet: Times
  readonly besideBulk: Times
  readonly bulkMBPerSecond: number
  readonly besideStopped: Times
  /**
   * Least-squares RSS growth while the reader is stalled, in MiB per minute. Sampled after garbage
   * collections, because RSS varies by tens of MiB between them.
   */
  readonly writerSlope: number
  readonly readerSlope: number
  /** Samples behind the slopes. */
  readonly writerMiBs: readonly number[]
  readonly readerMiBs: readonly number[]
  /** Peak resident memory, garbage included. */
  readonly writerMiB: number
  readonly readerMiB: number
  /** Peak bytes that the writer buffered and that the reader granted. */
  readonly bufferedBytesMax: number
  readonly grantedBytesMax: number
  /** Sends rejected while the reader was stalled. */
  readonly refused: number
  readonly acceptedByStopped: number
}

const sampleMs = 500
/** One sample in 20 follows a garbage collection, which takes about 20 ms. */
const collectedOneOf = 20
const mebibyte = 1_048_576
/**
 * V8 grows its young generation by 100 MiB during a process's first half hour. A fixed size ensures that any
 * growth is retained memory.
 */
const oneSize = ['--min-semi-space-size=16', '--max-semi-space-size=16']

/**
 * Times small messages between two processes: alone, with bulk traffic at full rate, and with a stalled
 * reader.
 */
export async function runStoppedReader(run: StoppedReaderRun): Promise<StoppedReader> {
  const program = join(import.meta.dirname, 'stopped-reader-node.ts')
  await using harness = new ProcessHarness<Order>(program)
  const { directory } = harness
  const flags = [...packageFlags, ...oneSize]
  const reader = await harness.start('reader', ['reader', directory, run.transport], { flags })
  const writer = await harness.start('writer', ['writer', directory, run.transport], { flags })
  await ping(writer, Math.min(run.quietMs, 2_000))
  const quiet = timesOf(await ping(writer, run.quietMs))

  await writer.ask({ order: 'write', application: 'flowing' })
  await ping(writer, Math.min(run.quietMs, 2_000))
  const [before, startedMs] = [await memoryOf(reader), performance.now()]
  const besideBulk = timesOf(await ping(writer, run.quietMs))
  const flowed = (await memoryOf(reader)).flowedBytes - before.flowedBytes
  const bulkMBPerSecond = flowed / 1_000 / (performance.now() - startedMs)
  await writer.ask({ order: 'rest' })

  const atStop = await memoryOf(writer)
  await writer.ask({ order: 'write', application: 'stopped' })
  const samples = sample([writer, reader], run.stoppedMs)
  const besideStopped = timesOf(await ping(writer, run.stoppedMs))
  const [ofWriter = [], ofReader = []] = await samples
  const last = await memoryOf(writer)
  await writer.ask({ order: 'rest' })
  return {
    transport: run.transport,
    quiet,
    besideBulk,
    bulkMBPerSecond: round(bulkMBPerSecond),
    besideStopped,
    writerSlope: growthOf(ofWriter),
    readerSlope: growthOf(ofReader),
    writerMiBs: collectedOf(ofWriter).map(([, mib]) => Math.round(mib)),
    readerMiBs: collectedOf(ofReader).map(([, mib]) => Math.round(mib)),
    writerMiB: mostOf(ofWriter),
    readerMiB: mostOf(ofReader),
    bufferedBytesMax: Math.max(...ofWriter.map(({ memory }) => memory.bufferedBytes)),
    grantedBytesMax: Math.max(...ofReader.map(({ memory }) => memory.grantedBytes)),
    refused: last.refused - atStop.refused,
    acceptedByStopped: last.accepted - atStop.accepted,
  }
}

interface Sample {
  readonly atMs: number
  readonly isCollected: boolean
  readonly memory: Memory
}

async function sample(children: readonly Child<Order>[], forMs: number): Promise<Sample[][]> {
  const all: Sample[][] = children.map(() => [])
  const endMs = performance.now() + forMs
  for (let number = 0; performance.now() < endMs; number += 1) {
    await new Promise((resolve) => setTimeout(resolve, sampleMs))
    const isCollected = number % collectedOneOf === 0
    for (const [index, child] of children.entries()) {
      const memory = await memoryOf(child, isCollected)
      all[index]?.push({ atMs: performance.now(), isCollected, memory })
    }
  }
  return all
}

function collectedOf(samples: readonly Sample[]): [atMs: number, mib: number][] {
  return samples
    .filter(({ isCollected }) => isCollected)
    .map(({ atMs, memory }) => [atMs, memory.residentBytes / mebibyte])
}

function growthOf(samples: readonly Sample[]): number {
  return round(slopePerMinute(collectedOf(samples)))
}

function mostOf(samples: readonly Sample[]): number {
  return round(Math.max(...samples.map(({ memory }) => memory.residentBytes)) / mebibyte)
}

function timesOf(tookMs: readonly number[]): Times {
  const [p50, p99] = [percentile(tookMs, 0.5), percentile(tookMs, 0.99)]
  return { count: tookMs.length, p50: round(p50), p99: round(p99) }
}

function round(value: number): number {
  return Math.round(value * 1_000) / 1_000
}

async function ping(child: Child<Order>, forMs: number): Promise<number[]> {
  return (await child.ask({ order: 'ping', forMs })) as number[]
}

async function memoryOf(child: Child<Order>, isCollected = false): Promise<Memory> {
  return (await child.ask({ order: 'memory', isCollected })) as Memory
}
