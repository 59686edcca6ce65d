/** A node that both enqueues and runs single jobs: `sparse-process.ts <subject>`. */
import { setTimeout as sleep } from 'node:timers/promises'
import { handleCommands } from '../child.ts'
import type { SparseJobsWork } from '../subject.ts'
import type { Handled } from './job-ledger.ts'
import { type Enqueue, type Job, paddingFor, type QueueSettings } from './job-queue.ts'
import { jobSubjectNamed } from './job-subjects.ts'

export type Command =
  | { readonly command: 'start'; readonly settings: QueueSettings }
  | { readonly command: 'enqueue'; readonly work: SparseJobsWork; readonly ids: readonly number[] }
  | { readonly command: 'collect' | 'usage' | 'close' }

export type Reply =
  | { readonly reply: 'done' }
  | ({ readonly reply: 'handled'; readonly latenciesMs: readonly number[] } & Handled)
  | { readonly reply: 'usage'; readonly cpuUs: number }

const queue = jobSubjectNamed(process.argv[2] ?? '').load()
let enqueue: Enqueue | undefined
const ids: number[] = []
const latenciesMs: number[] = []
let lastNs = 0n

async function enqueueAtRandom({ ms, bytes, hasIds }: SparseJobsWork, id: number): Promise<void> {
  if (enqueue === undefined) throw new Error('this queue cannot enqueue and work in one process')
  const { length } = paddingFor(bytes)
  await sleep(Math.random() * ms)
  // All processes of a machine share the monotonic clock.
  const text = String(process.hrtime.bigint()).padEnd(length)
  await enqueue({ id, text }, hasIds ? `job-${id}` : undefined)
}

async function handleJob({ id, text }: Job): Promise<void> {
  lastNs = process.hrtime.bigint()
  ids.push(id)
  latenciesMs.push(Number(lastNs - BigInt(text)) / 1e6)
}

handleCommands(async (command: Command): Promise<Reply> => {
  switch (command.command) {
    case 'start':
      enqueue = await (await queue).startNode?.(command.settings, handleJob)
      return { reply: 'done' }
    case 'enqueue':
      await Promise.all(command.ids.map((id) => enqueueAtRandom(command.work, id)))
      return { reply: 'done' }
    case 'collect':
      return { reply: 'handled', ids: ids.splice(0), latenciesMs: latenciesMs.splice(0), lastNs }
    case 'usage': {
      const { user, system } = process.cpuUsage()
      return { reply: 'usage', cpuUs: user + system }
    }
    case 'close':
      return process.exit()
  }
})
