/** Takes a backlog through its life, and times each call of Nodosum on the way. */
import { deepStrictEqual, strictEqual } from 'node:assert'
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Node } from 'nodosum'
import pg from 'pg'
import { z } from 'zod'
import type { JobCallsWork } from '../subject.ts'
import type { JobCall } from './call-cases.ts'
import {
  type CallMeter,
  type CallScript,
  countsOf,
  HandledJobs,
  largeBytes,
  pageSize,
  statementsOf,
} from './call-meter.ts'
import {
  type Job,
  jobsOf,
  keepMs,
  paddingFor,
  postgresUrl,
  type QueueSettings,
} from './job-queue.ts'
import { runChildren } from './nodosum-children.ts'
import { load, payload, prepareNode, type StoreKind } from './nodosum-queue.ts'
import { runRated } from './nodosum-rates.ts'

const application = 'backlog'
const groups = 10
const groupOf = (index: number): string => `tenant-${index % groups}`
const cli = join(import.meta.dirname, '../../../apps/cli/src/main.ts')

interface Listed {
  readonly jobs: readonly { readonly state: string }[]
}
interface Counted {
  readonly applications: readonly { readonly waiting: number }[]
}

const isPage = ({ jobs }: Listed, state: string): boolean =>
  jobs.length === pageSize && jobs.every((one) => one.state === state)

async function admin<Answer>(node: Node, path: string, body?: object): Promise<Answer> {
  const headers = { 'content-type': 'application/json' }
  const post = body && { method: 'POST', headers, body: JSON.stringify(body) }
  const response = await fetch(`${node.adminUrl}/api/v1/${path}`, post)
  if (!response.ok) throw new Error(`${path}: ${await response.text()}`)
  return (await response.json()) as Answer
}

async function command<Answer>(node: Node, ...words: readonly string[]): Promise<Answer> {
  const args = ['-C', 'nodosum-source', cli, 'jobs', ...words, '--json', `--url=${node.adminUrl}`]
  return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout)
}

export async function nodosumCalls(
  store: StoreKind,
  settings: QueueSettings,
  release: string | undefined,
): Promise<CallScript> {
  const { contract, createNode, job, PermanentError } = await load<typeof import('nodosum')>(
    'nodosum',
    release,
  )
  const options = await prepareNode(store, settings, release)
  const database = store === 'postgres' ? new pg.Client(postgresUrl(settings.port)) : null
  await database?.connect()
  const backlog = contract(application, { run: job({ payload }) })
  const busy = contract('busy', {
    plain: job({ payload }),
    steps: job({ payload }),
    kept: job({ payload, keepMs }),
    result: job({ payload, result: z.string(), keepMs }),
  })
  const limited = contract('limited', { run: job({ payload, groupConcurrencyMax: 4 }) })
  const long = contract('long', { run: job({ payload: z.number(), result: z.number() }) })
  const handled = new HandledJobs()
  const handle = ({ id }: Job): void => handled.add(id)
  const text = paddingFor(128)
  const largeText = paddingFor(largeBytes)

  /** A new node has no worker, so jobs wait again. */
  async function withNode(use: (node: Node) => Promise<void>): Promise<void> {
    // Each dead letter would be logged as an error.
    const node = await createNode({ ...options, logLevel: 'silent', admin: { port: 0 } })
    try {
      await use(node)
    } finally {
      await node.close()
    }
  }

  /** Otherwise the server would do this work during some call. */
  const vacuum = async (): Promise<unknown> => database?.query('VACUUM ANALYZE')

  const finished = (node: Node, name: string, count: number): Promise<number> =>
    handled.take(
      count,
      async () => (await node.jobs.list({ application: name, limit: 1 })).jobs.length === 0,
    )

  async function fill(node: Node, size: number, meter: CallMeter): Promise<void> {
    const payloads = jobsOf(size, text)
    const each = (_: unknown, index: number) => ({ group: groupOf(index) })
    await meter.perJob(
      'enqueue-many',
      size,
      async () => (await node.enqueueMany(backlog.run, payloads, { each })).length,
    )
    await vacuum()
  }

  async function die(node: Node, size: number, meter: CallMeter): Promise<void> {
    const run = (one: Job): never => {
      handle(one)
      throw new PermanentError('the benchmark needs a dead letter')
    }
    await meter.perJob('die', size, () => {
      node.implement(backlog.implement({ run }))
      return finished(node, application, size)
    })
    await vacuum()
  }

  async function singleCalls(node: Node, calls: number, meter: CallMeter): Promise<void> {
    const { jobs } = node
    const { run } = backlog
    const later = new Date(Date.now() + keepMs)
    const ids: string[] = []
    const idAt = (at: number): string => ids[at] ?? ''
    await meter.perCall('enqueue', 2 * calls, async (at) => {
      ids.push((await node.enqueue(run, { id: at, text })).id)
      return true
    })
    await meter.perCall(
      'get',
      2 * calls,
      async (at) => (await jobs.get(run, idAt(at)))?.state === 'waiting',
    )
    await meter.perCall('reschedule', calls, (at) => jobs.reschedule(run, idAt(at), later))
    await meter.perCall('run-now', calls, (at) => jobs.runNow(run, idAt(at)))
    await meter.perCall('cancel', calls, (at) => jobs.cancel(run, idAt(at)))
    await meter.perCall('stop', calls, (at) => jobs.stop(run, idAt(calls + at)))
  }

  async function readWaiting(node: Node, work: JobCallsWork, meter: CallMeter): Promise<void> {
    const { size } = work
    const { calls } = countsOf(work)
    const list = (call: JobCall, filter: object): Promise<void> =>
      meter.perCall(call, calls, async () =>
        isPage(await node.jobs.list({ application, limit: pageSize, ...filter }), 'waiting'),
      )
    await list('list', {})
    await list('list-newest', { newestFirst: true })
    await list('list-group', { group: groupOf(0) })
    await meter.perCall('admin-list', calls, async () =>
      isPage(await admin(node, `jobs?application=${application}&limit=${pageSize}`), 'waiting'),
    )
    const count = async (filter: object): Promise<number | undefined> =>
      (await node.jobs.count({ application, ...filter }))[0]?.waiting
    const waitingOf = ({ applications }: Counted): number | undefined => applications[0]?.waiting
    await meter.perJob('count', size, () => count({}))
    await meter.perJob('count-group', size / groups, () => count({ group: groupOf(0) }))
    await meter.perJob('admin-count', size, () =>
      admin<Counted>(node, 'job-counts').then(waitingOf),
    )
    await meter.perJob('cli-count', size, () => command<Counted>(node, 'count').then(waitingOf))
  }

  async function readDead(node: Node, work: JobCallsWork, meter: CallMeter): Promise<void> {
    const { calls } = countsOf(work)
    // The longest call comes first, so that the new node's background work does not decide a short one.
    await meter.perJob('count-groups', work.size, async () => {
      const found = await node.jobs.countGroups({ application })
      return found.groups.reduce((sum, { count }) => sum + count, 0)
    })
    await meter.perCall('list-dead', calls, async () =>
      isPage(await node.jobs.list({ application, state: 'dead', limit: pageSize }), 'dead'),
    )
    await meter.perCall('admin-dead', calls, async () => {
      const path = `dead-letters?application=${application}&limit=${pageSize}`
      return (await admin<{ letters: unknown[] }>(node, path)).letters.length === pageSize
    })
  }

  /** From the enqueue until the store has recorded the outcome, beside the backlog. */
  async function runJobs(node: Node, work: JobCallsWork, meter: CallMeter): Promise<void> {
    const { jobs, largeJobs } = countsOf(work)
    node.implement(
      busy.implement({
        plain: handle,
        kept: handle,
        async steps(one, { step }) {
          for (const name of ['first', 'second', 'third']) await step(name, () => one.id)
          handle(one)
        },
        result(one) {
          handle(one)
          return largeText
        },
      }),
    )
    const run = (call: JobCall, count: number, enqueue: () => Promise<unknown>): Promise<void> =>
      meter.perJob(call, count, async () => {
        await enqueue()
        return finished(node, call === 'run-group' ? limited.id : busy.id, count)
      })
    const small = jobsOf(jobs, text)
    const keyed = (_: unknown, index: number) => ({ orderingKey: `key-${index % 100}` })
    const grouped = (_: unknown, index: number) => ({ group: groupOf(index) })
    await run('run', jobs, () => node.enqueueMany(busy.plain, small))
    if (store === 'postgres') {
      node.implement(limited.implement({ run: handle }))
      await run('run-key', jobs, () => node.enqueueMany(busy.plain, small, { each: keyed }))
      await run('run-group', jobs, () => node.enqueueMany(limited.run, small, { each: grouped }))
      await run('run-steps', jobs, () => node.enqueueMany(busy.steps, small))
    }
    await run('run-payload', largeJobs, () =>
      node.enqueueMany(busy.plain, jobsOf(largeJobs, largeText)),
    )
    let lastId = ''
    await run('run-result', largeJobs, async () => {
      lastId = (await node.enqueueMany(busy.result, jobsOf(largeJobs, text))).at(-1)?.id ?? ''
    })
    strictEqual(await node.jobs.result(busy.result, lastId), largeText)
    strictEqual(await node.jobs.purge(busy), largeJobs)
    const kept = work.size / groups
    await node.enqueueMany(busy.kept, jobsOf(kept, text))
    await finished(node, busy.id, kept)
    await meter.perJob('purge-completed', kept, () => node.jobs.purge(busy))
  }

  /** The API takes the groups that the other calls leave. */
  async function changeAll(node: Node, size: number, meter: CallMeter): Promise<void> {
    const { jobs } = node
    const share = size / groups
    const countOf = ({ count }: { count: number }): number => count
    const fromOutside = async (verb: 'retry-all' | 'cancel-all', ...flags: string[]) => {
      await meter.perJob(`admin-${verb}`, share, async () =>
        countOf(await admin(node, `queues/${application}/${verb}`, { group: groupOf(0) })),
      )
      await meter.perJob(`cli-${verb}`, share, async () =>
        countOf(await command(node, verb, application, `--group=${groupOf(1)}`, ...flags)),
      )
    }
    await meter.perJob('purge-dead', share, () =>
      jobs.purge(backlog, { state: 'dead', group: groupOf(2) }),
    )
    await fromOutside('retry-all')
    await meter.perJob('retry-refresh', share, () =>
      jobs.retryAll(backlog, { state: 'dead', group: groupOf(3), refreshOptions: true }),
    )
    await meter.perJob('retry-all', size - 4 * share, () => jobs.retryAll(backlog))
    await fromOutside('cancel-all', '--yes')
    await meter.perJob('cancel-all', size - 3 * share, () => jobs.cancelAll(backlog))
  }

  async function runSteps(node: Node, { script, size }: JobCallsWork): Promise<void> {
    let ran = 0
    node.implement(
      long.implement({
        async run(count, { step, postpone }) {
          const pauseAt = script === 'postponed-steps' ? ran + 10 : count
          let sum = 0
          for (let at = 0; at < count; at++) {
            if (ran === pauseAt) postpone(1)
            sum += await step(`step ${at}`, () => ++ran)
          }
          return sum
        },
      }),
    )
    const { id } = await node.enqueue(long.run, size)
    deepStrictEqual([await node.jobs.result(long.run, id), ran], [(size * (size + 1)) / 2, size])
  }

  return async (work, meter) => {
    const { script, size } = work
    if (script === 'rate') return runRated(options, size, meter)
    if (script === 'children') return withNode((node) => runChildren(node, size, meter))
    if (script === 'steps' || script === 'postponed-steps') {
      return withNode(async (node) => {
        meter.more.statements = await statementsOf(() => runSteps(node, work))
      })
    }
    await withNode(async (node) => {
      await fill(node, size, meter)
      if (script === 'calls') {
        await readWaiting(node, work, meter)
        await singleCalls(node, countsOf(work).calls, meter)
        await runJobs(node, work, meter)
      }
      await die(node, size, meter)
    })
    await withNode(async (node) => {
      if (script === 'calls') {
        await readDead(node, work, meter)
        await changeAll(node, size, meter)
      } else {
        await meter.perJob('retry-all', size, () => node.jobs.retryAll(backlog))
        strictEqual(await node.jobs.cancelAll(backlog), size)
      }
      deepStrictEqual(await node.jobs.count(), [])
    })
    await vacuum()
  }
}
