/** The producer or a worker of a jobs case: `job-process.ts <subject>`. */
import { setTimeout as sleep } from 'node:timers/promises'
import { handleCommands } from '../child.ts'
import { saveProfile, startProfile } from '../profile.ts'
import type { JobsWork } from '../subject.ts'
import { type Handled, lostAfterMs } from './job-ledger.ts'
import { type Job, type Producer, paddingFor, type QueueSettings } from './job-queue.ts'
import { jobSubjectNamed } from './job-subjects.ts'

export type Command =
  | { readonly command: 'start-producer' | 'start-worker'; readonly settings: QueueSettings }
  | {
      readonly command: 'enqueue'
      readonly work: JobsWork
      readonly firstId: number
      readonly count: number
    }
  | { readonly command: 'collect' | 'check-result' | 'usage' | 'profile' | 'close' }
  | { readonly command: 'save-profile'; readonly file: string }

export type Reply =
  | { readonly reply: 'done' }
  | { readonly reply: 'enqueued'; readonly startedNs: bigint; readonly endedNs: bigint }
  | ({ readonly reply: 'handled' } & Handled)
  | { readonly reply: 'usage'; readonly cpuUs: number }

const { load, keepsResults, subscribers = 1 } = jobSubjectNamed(process.argv[2] ?? '')
const queue = load()
let producer: Producer | undefined
let lastJob: { readonly id: number; readonly enqueued: unknown } | undefined
const handledIds: number[] = []
let lastNs = 0n

async function handleJob({ id }: Job): Promise<void> {
  handledIds.push(id)
  lastNs = process.hrtime.bigint()
}

async function enqueue(
  { bytes, inFlight, isBulk }: JobsWork,
  firstId: number,
  count: number,
): Promise<void> {
  if (producer === undefined) throw new Error('this process is not the producer')
  const { enqueue: enqueueOne, enqueueBulk } = producer
  const text = paddingFor(bytes)
  let taken = 0
  const nextJob = (): Job => ({ id: firstId + subscribers * taken++, text })
  if (isBulk) {
    if (enqueueBulk === undefined) throw new Error('this queue has no bulk call')
    while (taken < count) {
      await enqueueBulk(Array.from({ length: Math.min(inFlight, count - taken) }, nextJob))
    }
    return
  }
  const runCaller = async (): Promise<void> => {
    while (taken < count) {
      const job = nextJob()
      lastJob = { id: job.id, enqueued: await enqueueOne(job) }
    }
  }
  await Promise.all(Array.from({ length: inFlight }, runCaller))
}

/** A queue that dropped its results would look faster than it is. */
async function checkResult(): Promise<void> {
  if (lastJob === undefined) throw new Error('no job was enqueued')
  const { id, enqueued } = lastJob
  const endMs = performance.now() + lostAfterMs
  while ((await producer?.resultOf?.(enqueued as { id: string })) !== id) {
    if (performance.now() > endMs) throw new Error(`the result of job ${id} was not kept`)
    await sleep(50)
  }
}

handleCommands(async (command: Command): Promise<Reply> => {
  switch (command.command) {
    case 'start-producer':
      producer = await (await queue).startProducer(command.settings)
      return { reply: 'done' }
    case 'start-worker':
      await (await queue).startWorker(command.settings, handleJob)
      return { reply: 'done' }
    case 'enqueue': {
      const startedNs = process.hrtime.bigint()
      await enqueue(command.work, command.firstId, command.count)
      return { reply: 'enqueued', startedNs, endedNs: process.hrtime.bigint() }
    }
    case 'collect':
      return { reply: 'handled', ids: handledIds.splice(0), lastNs }
    case 'check-result':
      if (keepsResults) await checkResult()
      return { reply: 'done' }
    case 'usage': {
      const { user, system } = process.cpuUsage()
      return { reply: 'usage', cpuUs: user + system }
    }
    case 'profile':
      await startProfile()
      return { reply: 'done' }
    case 'save-profile':
      await saveProfile(command.file)
      return { reply: 'done' }
    case 'close':
      return process.exit()
  }
})
