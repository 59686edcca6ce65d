/**
 * A program: how many bytes of V8's heap a message of 128 bytes costs, both ends together:
 * `heap-allocations.ts <messaging|sessions|frames>`. Sampled, and with what was collected meanwhile.
 */
import { Session } from 'node:inspector/promises'
import { Arrivals } from './arrivals.ts'
import { framesInside, messagingInside, sessionInside } from './inside.ts'
import { runWork } from './run-work.ts'
import type { Subject } from './subject.ts'

const subjects: Readonly<Record<string, Subject>> = {
  messaging: messagingInside,
  sessions: sessionInside,
  frames: framesInside,
}

const work = { kind: 'oneway', ms: 1_000, bytes: 128 } as const
const samplingInterval = 4_096

interface Profile {
  readonly samples: readonly { readonly size: number }[]
}

const subject = subjects[process.argv[2] ?? '']
if (subject === undefined) throw new Error(`Name one of: ${Object.keys(subjects).join(', ')}`)
const arrivals = new Arrivals()
const client = await subject.connect('', null, arrivals.one)
let sentInAll = 0

/** @returns how many messages were sent, all of which have arrived */
async function round(): Promise<number> {
  const { count } = await runWork(client, work)
  sentInAll += count
  await arrivals.all(sentInAll)
  return count
}

// Compiles the paths and opens the windows.
await round()
const inspector = new Session()
inspector.connect()
await inspector.post('HeapProfiler.startSampling', {
  samplingInterval,
  includeObjectsCollectedByMajorGC: true,
  includeObjectsCollectedByMinorGC: true,
})
const count = await round()
// The types of Node lack the samples, which the protocol has.
const { profile } = await inspector.post('HeapProfiler.stopSampling')
const { samples } = profile as unknown as Profile
const bytes = samples.reduce((sum, { size }) => sum + size, 0)
process.stdout.write(`${(bytes / count).toFixed(1)}\n`)
process.exit()
