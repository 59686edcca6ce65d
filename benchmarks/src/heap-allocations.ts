/**
 * `heap-allocations.ts SUBJECT`: prints the V8 heap bytes allocated per 128-byte message,
 * at both ends together. The sampled total includes collected objects.
 */
import { Session } from 'node:inspector/promises'
import { Arrivals } from './arrivals.ts'
import { framesInside, messagingInside, sessionInside } from './in-process.ts'
import type { Subject } from './subject.ts'
import { typedCalls } from './typed-calls.ts'

/** Resolves with a function that sends one message, and may return a promise to wait for. */
type Open = (onArrival: () => void) => Promise<() => Promise<unknown> | undefined>

function bytesThrough(subject: Subject): Open {
  return async (onArrival) => {
    const client = await subject.connect('', null, onArrival)
    return () => client.send?.(payload)
  }
}

const subjects: Readonly<Record<string, Open>> = {
  messaging: bytesThrough(messagingInside),
  sessions: bytesThrough(sessionInside),
  frames: bytesThrough(framesInside),
  'typed-send': (onArrival) => typedCalls('send', onArrival),
  'typed-request': (onArrival) => typedCalls('request', onArrival),
}

/**
 * Rounds have a size, not a duration. V8 optimizes a function after a number of calls, and unoptimized code
 * allocates more, so a timed round would measure the speed of the machine.
 */
const messagesPerRound = 200_000
const warmUpRounds = 4
const payload = Buffer.alloc(128, 1)
const samplingInterval = 1_024

interface Profile {
  readonly samples: readonly { readonly size: number }[]
}

const subject = subjects[process.argv[2] ?? '']
if (subject === undefined) throw new Error(`Name one of: ${Object.keys(subjects).join(', ')}`)
const arrivals = new Arrivals()
const send = await subject(arrivals.one)
let sentInAll = 0

/** Resolves once all messages have arrived. */
async function round(): Promise<void> {
  for (let sent = 0; sent < messagesPerRound; sent++) {
    const wait = send()
    if (wait !== undefined) await wait
  }
  sentInAll += messagesPerRound
  await arrivals.all(sentInAll)
}

// Warm up the JIT and the flow-control windows.
for (let done = 0; done < warmUpRounds; done++) await round()
const inspector = new Session()
inspector.connect()
await inspector.post('HeapProfiler.startSampling', {
  samplingInterval,
  includeObjectsCollectedByMajorGC: true,
  includeObjectsCollectedByMinorGC: true,
})
await round()
// The Node.js types lack the `samples` field of the inspector protocol.
const { profile } = await inspector.post('HeapProfiler.stopSampling')
const { samples } = profile as unknown as Profile
const bytes = samples.reduce((sum, { size }) => sum + size, 0)
process.stdout.write(`${(bytes / messagesPerRound).toFixed(1)}\n`)
process.exit()
