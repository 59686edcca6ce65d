/** A node of any release with jobs, which journals what it enqueues and runs: `upgrade-process.ts <settings as JSON>`. */
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { createPostgresTables, postgresStore } from '@nodosum/store'
import * as nodosum from 'nodosum'
import pg from 'pg'
import { z } from 'zod'
import { answerParent } from '../child.ts'
import { memberOptions, type NodeEndpoint } from '../member-options.ts'

export interface UpgradeSettings extends NodeEndpoint {
  readonly directory: string
  readonly database: pg.PoolConfig
  /** The handlers of a stuck worker never finish. */
  readonly role: 'worker' | 'stuck worker' | 'SQLite sender'
  /** The interval of both kinds of schedule. */
  readonly everyMs: number
}

export interface UpgradeOrder {
  readonly order: 'load' | 'rest' | 'enqueue' | 'setSchedule' | 'pause' | 'resume' | 'stop'
}

/** A line of the file `journal`, which all processes share. */
export interface UpgradeEntry {
  readonly event: 'accepted' | 'ran' | 'stuck'
  readonly kind: 'message' | 'job' | 'own id' | 'tick' | 'stored tick'
  /** For a tick, its planned time. */
  readonly name: string
  readonly isUpgraded: boolean
}

const settings = JSON.parse(process.argv[2] ?? '{}') as UpgradeSettings
const { nodeId, directory, database, role, everyMs } = settings
const isUpgraded = process.env.CHAOS_RELEASE === undefined
const hasJobFeatures = Object.hasOwn(nodosum, 'job')

function write(event: UpgradeEntry['event'], kind: UpgradeEntry['kind'], name: string): void {
  appendFileSync(
    join(directory, 'journal'),
    `${JSON.stringify({ event, kind, name, isUpgraded })}\n`,
  )
}

async function run(kind: UpgradeEntry['kind'], name: string): Promise<string> {
  write(role === 'worker' ? 'ran' : 'stuck', kind, name)
  return await sleep(role === 'worker' ? 50 : 3_600_000, name)
}

const message = () => nodosum.message({ payload: z.string(), guarantee: 'at-least-once' })
const work = nodosum.contract('work', {
  message: message(),
  // A node without `job()` has this method too, so that only the product keeps it from these jobs.
  job: hasJobFeatures
    ? nodosum.job({ payload: z.string(), result: z.string() })
    : (message() as never),
})
const implementation = work.implement({
  message: async (name) => void (await run(name.startsWith('own') ? 'own id' : 'message', name)),
  job: (name, { schedule }) =>
    schedule ? run('stored tick', `${schedule.plannedAt.getTime()}`) : run('job', name),
})

const pool = new pg.Pool(database)
if (role !== 'SQLite sender') await createPostgresTables(pool)
const node = await nodosum.createNode({
  ...memberOptions(settings, directory),
  ...(role === 'SQLite sender'
    ? { dataDirectory: join(directory, nodeId) }
    : { store: postgresStore(pool), applications: [implementation] }),
  join: { expect: 2, timeoutMs: 60_000 },
  layers: { messaging: { drainNoticeMs: 50 } },
})

let count = 0
let isResting = false
let sending = Promise.resolve()

async function accept(kind: UpgradeEntry['kind'], store: (name: string) => Promise<unknown>) {
  const name = `${kind} ${nodeId} ${process.pid} ${++count}`
  await store(name)
  write('accepted', kind, name)
}

async function enqueue(): Promise<void> {
  await accept('job', (name) => node.enqueue(work.job, name))
  if (role !== 'SQLite sender')
    await accept('own id', (id) => node.enqueue(work.message, id, { id }))
}

async function send(): Promise<void> {
  for (; !isResting; await sleep(50)) {
    await accept('message', (name) => node.send(work.message, name))
    if (hasJobFeatures) await enqueue()
  }
}

async function rest(): Promise<void> {
  isResting = true
  await sending
}

const does: Readonly<Record<UpgradeOrder['order'], () => Promise<unknown>>> = {
  enqueue,
  rest,
  load: async () => {
    node.schedule('tick', { everyMs, missed: 'all' }, async ({ plannedAt }) => {
      await run('tick', `${plannedAt.getTime()}`)
    })
    sending = send()
  },
  setSchedule: () => node.jobs.setSchedule(work.job, 'scheduled', { id: 'tenant', everyMs }),
  pause: () => node.jobs.pause(work),
  resume: () => node.jobs.resume(work),
  stop: async () => {
    await rest()
    // No node without `job()` can take a sender's jobs to an end, so its drain may last until the deadline.
    await node.drain(role === 'SQLite sender' ? { deadlineMs: 3_000 } : {})
    await node.close()
  },
}
answerParent(({ order }: UpgradeOrder) => does[order]())
