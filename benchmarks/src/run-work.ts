/** Runs one round of a workload in the sending process. */
import { createHistogram, type Histogram } from 'node:perf_hooks'
import { setTimeout as sleep, setImmediate as turn } from 'node:timers/promises'
import type { Client, Work } from './subject.ts'

/** The result of a round, as measured by the sender. */
export interface Sent {
  readonly startedNs: bigint
  readonly endedNs: bigint
  /** The number of messages or requests. */
  readonly count: number
  /** Request latency percentiles, or the subject's custom measurements. */
  readonly more: Readonly<Record<string, number>>
  /** The result in the case's unit, if that is neither a time nor a rate. */
  readonly value?: number
}

/** The number of messages sent between two clock reads. */
const messagesPerClockRead = 64
const alonePeriodMs = 1

export async function runWork(client: Client, work: Work): Promise<Sent> {
  if (
    work.kind === 'cluster' ||
    work.kind === 'idle' ||
    work.kind === 'idle-store' ||
    work.kind === 'start' ||
    work.kind === 'jobs' ||
    work.kind === 'sparse-jobs' ||
    work.kind === 'schedules' ||
    work.kind === 'job-page' ||
    work.kind === 'job-calls' ||
    work.kind === 'tenants' ||
    work.kind === 'lanes' ||
    work.kind === 'web' ||
    work.kind === 'subscriptions'
  ) {
    throw new Error(`the workload "${work.kind}" does not run in a pair`)
  }
  if (work.kind === 'oneway') return sendMessages(client, work.ms, work.bytes)
  if (work.kind === 'own') {
    const startedNs = process.hrtime.bigint()
    const { value, more } = await offered(client, 'own')(work.count)
    return { startedNs, endedNs: process.hrtime.bigint(), count: work.count, value, more }
  }
  if (work.kind === 'contract' || work.kind === 'object') {
    const call = offered(client, work.kind === 'contract' ? 'call' : 'requestObject')
    return keepInFlight(work, () => call(work.bytes))
  }
  if (work.kind === 'orders') return keepInFlight(work, offered(client, 'orderCall')(work))
  if (work.kind === 'busy') {
    const startedNs = process.hrtime.bigint()
    const result = await offered(client, 'busy')(work)
    return { ...result, startedNs, endedNs: process.hrtime.bigint(), more: {} }
  }
  if (work.kind === 'lock') {
    const lock = offered(client, 'lock')
    return keepInFlight(work, (caller) => lock(`lock-${caller}`))
  }
  const payload = Buffer.alloc(work.bytes, 1)
  if (work.kind === 'stored') {
    const store = offered(client, 'store')
    return keepInFlight(work, () => store(payload))
  }
  if (work.kind === 'alone') {
    const give = offered(client, work.isRequest ? 'request' : 'send')
    return sendOneAtATime(work.ms, () => give(payload))
  }
  const request = offered(client, 'request')
  return work.kind === 'request'
    ? keepInFlight(work, () => request(payload))
    : sendOpenLoop(work, () => request(payload))
}

async function sendMessages(client: Client, ms: number, bytes: number): Promise<Sent> {
  const send = offered(client, 'send')
  const payload = Buffer.alloc(bytes, 1)
  const startedNs = process.hrtime.bigint()
  const endMs = performance.now() + ms
  let count = 0
  while (performance.now() < endMs) {
    for (let sent = 0; sent < messagesPerClockRead; sent++) {
      const wait = send(payload)
      if (wait !== undefined) await wait
    }
    count += messagesPerClockRead
  }
  return { startedNs, endedNs: process.hrtime.bigint(), count, more: {} }
}

/** Sleeps between calls, like a lightly loaded process. */
async function sendOneAtATime(ms: number, give: () => unknown): Promise<Sent> {
  const given: unknown[] = []
  const startedNs = process.hrtime.bigint()
  const endMs = performance.now() + ms
  let count = 0
  while (performance.now() < endMs) {
    given.push(give())
    count += 1
    await sleep(alonePeriodMs)
  }
  await Promise.all(given)
  return { startedNs, endedNs: process.hrtime.bigint(), count, more: {} }
}

/** Sends the next request as soon as a reply arrives. */
async function keepInFlight(
  { ms, inFlight }: { readonly ms: number; readonly inFlight: number },
  request: (caller: number) => Promise<unknown>,
): Promise<Sent> {
  const latenciesMs: number[] = []
  const startedNs = process.hrtime.bigint()
  const endMs = performance.now() + ms
  const one = async (caller: number): Promise<void> => {
    let nowMs = performance.now()
    while (nowMs < endMs) {
      const beganMs = nowMs
      await request(caller)
      nowMs = performance.now()
      latenciesMs.push(nowMs - beganMs)
    }
  }
  await Promise.all(Array.from({ length: inFlight }, (_, caller) => one(caller)))
  const endedNs = process.hrtime.bigint()
  const histogram = createHistogram()
  for (const latencyMs of latenciesMs) histogram.record(Math.max(1, Math.round(latencyMs * 1e6)))
  return { startedNs, endedNs, count: latenciesMs.length, more: percentilesMs(histogram) }
}

/**
 * Open-loop load, by default at half of the maximum rate. Latency counts from the scheduled send time, which
 * avoids coordinated omission.
 */
async function sendOpenLoop(
  { ms, perSecond }: { readonly ms: number; readonly perSecond?: number },
  request: () => Promise<unknown>,
): Promise<Sent> {
  const periodMs = 1_000 / (perSecond ?? (await maximumRate(ms / 10, request)) / 2)
  const count = Math.ceil(ms / periodMs)
  const histogram = createHistogram()
  const allReplied = Promise.withResolvers<void>()
  let started = 0
  let replied = 0
  const startedNs = process.hrtime.bigint()
  const startedMs = performance.now()
  const one = async (dueMs: number): Promise<void> => {
    await request()
    histogram.record(Math.max(1, Math.round((performance.now() - dueMs) * 1e6)))
    replied += 1
    if (replied === count) allReplied.resolve()
  }
  while (started < count) {
    const due = Math.min(count, Math.ceil((performance.now() - startedMs) / periodMs))
    for (; started < due; started += 1) {
      one(startedMs + started * periodMs).catch(allReplied.reject)
    }
    // At a moderate rate, spinning would take a core from the other process.
    await (perSecond === undefined ? turn() : sleep(1))
  }
  await allReplied.promise
  const percentiles = percentilesMs(histogram)
  return {
    startedNs,
    endedNs: process.hrtime.bigint(),
    count,
    value: percentiles.p99Ms,
    more: { ...percentiles, perSecond: 1_000 / periodMs },
  }
}

async function maximumRate(ms: number, request: () => Promise<unknown>): Promise<number> {
  const { count, startedNs, endedNs } = await keepInFlight({ ms, inFlight: 64 }, request)
  return count / (Number(endedNs - startedNs) / 1e9)
}

function percentilesMs(histogram: Histogram) {
  const at = (share: number): number => histogram.percentile(share) / 1e6
  return { p50Ms: at(50), p90Ms: at(90), p99Ms: at(99), p999Ms: at(99.9) }
}

function offered<Name extends Exclude<keyof Client, 'close'>>(
  client: Client,
  name: Name,
): NonNullable<Client[Name]> {
  const method = client[name]
  if (method === undefined) throw new Error(`this subject has no "${name}"`)
  return method.bind(client) as NonNullable<Client[Name]>
}
