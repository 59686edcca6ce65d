/** A node of the workspace or of a release, which journals what it enqueues and runs: `upgrade-process.ts <settings as JSON>`. */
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
  /** If set, the nodes find each other through the store's table of nodes, instead of seeds. */
  readonly secret?: string | undefined
  /** The interval of both kinds of schedule. */
  readonly everyMs: number
}

export interface UpgradeOrder {
  readonly order: 'load' | 'rest' | 'setSchedule' | 'pause' | 'resume' | 'stop'
}

/** A line of the file `journal`, which all processes share. */
export interface UpgradeEntry {
  readonly event: 'accepted' | 'ran'
  readonly kind: 'message' | 'job' | 'delayed job' | 'own id' | 'rated job' | 'tick' | 'stored tick'
  /** For a tick, its planned time. */
  readonly name: string
  readonly isUpgraded: boolean
}

const settings = JSON.parse(process.argv[2] ?? '{}') as UpgradeSettings
const { nodeId, directory, database, secret, everyMs } = settings
/** Such a job outlasts the restart of its sender, so another release runs it. */
const delayMs = 4_000
const isUpgraded = process.env.CHAOS_RELEASE === undefined

function write(event: UpgradeEntry['event'], kind: UpgradeEntry['kind'], name: string): void {
  appendFileSync(
    join(directory, 'journal'),
    `${JSON.stringify({ event, kind, name, isUpgraded })}\n`,
  )
}

async function run(kind: UpgradeEntry['kind'], name: string): Promise<string> {
  write('ran', kind, name)
  return await sleep(50, name)
}

const work = nodosum.contract('work', {
  message: nodosum.message({ payload: z.string(), guarantee: 'at-least-once' }),
  job: nodosum.job({ payload: z.string(), result: z.string() }),
})
const implementation = work.implement({
  message: async (name) => void (await run(name.startsWith('own') ? 'own id' : 'message', name)),
  job: (name, { schedule }) =>
    schedule
      ? run('stored tick', `${schedule.plannedAt.getTime()}`)
      : run((/^(delayed|rated) job/.exec(name)?.[0] ?? 'job') as UpgradeEntry['kind'], name),
})

const pool = new pg.Pool(database)
await createPostgresTables(pool)
const node = await nodosum.createNode({
  ...memberOptions(settings, directory, secret),
  ...(secret !== undefined && { discovery: undefined }),
  store: postgresStore(pool),
  applications: [implementation],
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

/** Nearly all of these wait for a worker that ignores their rate. */
async function acceptRated(): Promise<void> {
  const terms = { group: 'tenant', groupRate: { max: 2, perMs: 3_600_000 } }
  await accept('rated job', (name) => node.enqueue(work.job, name, terms)).catch((error: Error) => {
    if (!error.message.includes('014-rates.sql')) throw error
  })
}

async function send(): Promise<void> {
  for (; !isResting; await sleep(100)) {
    await accept('message', (name) => node.send(work.message, name))
    await accept('job', (name) => node.enqueue(work.job, name))
    await accept('delayed job', (name) => node.enqueue(work.job, name, { delayMs }))
    await accept('own id', (id) => node.enqueue(work.message, id, { id }))
    if (isUpgraded) await acceptRated()
  }
}

async function rest(): Promise<void> {
  isResting = true
  await sending
}

const does: Readonly<Record<UpgradeOrder['order'], () => Promise<unknown>>> = {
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
    await node.drain()
    await node.close()
  },
}
answerParent(({ order }: UpgradeOrder) => does[order]())
