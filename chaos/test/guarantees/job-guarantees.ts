/** The guarantees of `job()`, `enqueue` and `node.jobs`. */
import { createJobClient, type Jobs } from 'nodosum'
import { expect } from 'vitest'
import { timeoutSignal, until } from './clock.ts'
import { each } from './each.ts'
import { type Guarantee, needsStore, type Rejection } from './guarantee.ts'
import { tasks } from './job-application.ts'
import { workspaceLibrary } from './libraries.ts'
import type { Scene } from './scene.ts'
import type { Setup } from './setups.ts'

const hourMs = 3_600_000
export const hasDatabase = ({ store }: Setup): boolean => store === 'PostgreSQL'
export const needsDatabase = (setup: Setup): Rejection | null =>
  hasDatabase(setup) ? null : { code: 'ERR_NODOSUM_CONFIG_INVALID' }

export const jobGuarantees = [
  {
    name: 'a job starts after its delay, and its result reaches a waiter, also a restarted one',
    rejection: needsStore,
    async check(scene) {
      const { node, cluster } = scene
      const dueMs = Date.now() + 100
      const payload = cluster.tasks.payloadFor(({ jobId }) => [jobId, Date.now() >= dueMs])
      const job = await scene.attemptFrom(
        scene.sender,
        node.enqueue(tasks.run, payload, { delayMs: 100 }),
      )
      if (job === undefined) return
      let result: unknown
      await until('the result has arrived', async () => {
        result = await scene.attempt(resultOf(cluster.sender.node, job.id))
        return result !== undefined
      })
      expect(result).toEqual([job.id, true])
    },
  },
  {
    name: 'every node sees the worker, the progress and the result of a job',
    rejection: needsStore,
    needsSameNodes: true,
    async check(scene) {
      const { node, cluster } = scene
      const nodes = nodesOf(scene)
      const informed = new Set<string>()
      const payload = cluster.tasks.payloadFor(async ({ progress, jobId }, worker) => {
        progress(50)
        await until('all have the progress', () => informed.size === nodes.length)
        return { worker, status: await node.jobs.get(tasks.run, jobId) }
      })
      const { id } = await node.enqueue(tasks.run, payload, { to: scene.to })
      await each(nodes, async (waiter) => {
        const result = await resultOf(
          waiter,
          id,
          (value) => value === 50 && informed.add(waiter.id),
        )
        const { worker, status } = result as { worker: string; status: unknown }
        expect(status).toMatchObject({ state: 'running', worker, startedMs: expect.any(Number) })
        expect(await waiter.jobs.get(tasks.run, id)).toMatchObject({ state: 'completed', result })
      })
    },
  },
  {
    name: 'each failed attempt keeps its type, stack and cause, and postponing uses no attempt',
    rejection: needsStore,
    needsSameNodes: true,
    async check(scene) {
      const { node, cluster } = scene
      const wasLast: boolean[] = []
      const payload = cluster.tasks.payloadFor(({ isLastAttempt, postpone }) => {
        if (wasLast.push(isLastAttempt) === 1) postpone(10)
        if (!isLastAttempt) throw new TypeError('planned', { cause: new Error('the root cause') })
      })
      const { id } = await node.enqueue(tasks.run, payload, { to: scene.to, attempts: 3 })
      await resultOf(node, id)
      expect(wasLast).toEqual([false, false, false, true])
      const failure = {
        name: 'TypeError',
        stack: expect.stringMatching(/job-guarantees.*the root cause/s),
      }
      expect(await node.jobs.get(tasks.run, id)).toMatchObject({ failures: [failure, failure] })
    },
  },
  {
    name: 'an own id keeps or replaces its job, and a replacement of a running job runs after it',
    rejection: needsDatabase,
    needsSameNodes: true,
    async check(scene) {
      const { node, cluster } = scene
      const id = scene.newId()
      const events: string[] = []
      const gate = Promise.withResolvers<void>()
      const enqueue = async (name: string, options = {}) => {
        const payload = cluster.tasks.payloadFor(async () => {
          events.push(`${name} starts`)
          await gate.promise
          events.push(`${name} ends`)
          return name
        })
        return (await node.enqueue(tasks.run, payload, { id, ...options })).status
      }
      expect(await enqueue('cancelled', { delayMs: hourMs })).toBe('added')
      expect(await node.jobs.cancel(tasks.run, id)).toBe(true)
      expect(await enqueue('replaced', { delayMs: hourMs })).toBe('added')
      expect(await enqueue('first', { delayMs: hourMs, replace: true })).toBe('replaced')
      expect(await enqueue('dropped')).toBe('kept')
      expect(await node.jobs.reschedule(tasks.run, id, new Date())).toBe(true)
      await until('the job runs', () => events.length > 0)
      await enqueue('second', { replace: true })
      await runLaterJob(scene)
      gate.resolve()
      expect(await resultOf(node, id)).toBe('second')
      scene.audit(() =>
        expect(events).toEqual(['first starts', 'first ends', 'second starts', 'second ends']),
      )
    },
  },
  {
    name: 'a retry skips the finished steps, and repeats one whose transaction was rolled back',
    appliesTo: hasDatabase,
    async check(scene) {
      const { node, cluster } = scene
      const ran: string[] = []
      const ends = ['ROLLBACK', 'COMMIT']
      let results: unknown
      const payload = cluster.tasks.payloadFor(async ({ step }) => {
        const plain = await step('plain', () => ran.push('plain'))
        const transaction = await databaseOf(scene).connect()
        try {
          await transaction.query('BEGIN')
          const written = await step('write', () => ran.push('write'), { transaction })
          const end = ends.shift()
          await transaction.query(end ?? 'COMMIT')
          if (end !== undefined) throw new Error('planned failure')
          results = [plain, written]
        } finally {
          await transaction.query('ROLLBACK')
          transaction.release()
        }
      })
      if (!(await scene.attemptFrom(scene.sender, node.enqueue(tasks.run, payload)))) return
      await until('the job has finished', () => results !== undefined)
      expect(results).toEqual([1, 3])
      scene.audit(() => expect(ran).toEqual(['plain', 'write', 'write']))
    },
  },
  {
    name: 'a parent gets the results of its children in order, and each of them runs once',
    // A worker of the last release has no `children`. `../job-faults` runs children on such workers.
    appliesTo: (setup) => hasDatabase(setup) && setup.history !== 'mixed releases',
    async check(scene) {
      const { node, cluster } = scene
      const ran: number[] = []
      let results: unknown
      const payloads = [0, 1, 2].map((at) => cluster.tasks.payloadFor(() => ran.push(at) && at))
      const payload = cluster.tasks.payloadFor(async ({ children }) => {
        results = await children('all', tasks.run, () => payloads)
      })
      if (!(await scene.attemptFrom(scene.sender, node.enqueue(tasks.run, payload)))) return
      await until('the parent has finished', () => results !== undefined)
      expect(results).toEqual([0, 1, 2])
      scene.audit(() => expect(ran.sort()).toEqual([0, 1, 2]))
    },
  },
  {
    name: 'a stored schedule that every node sets has one job for each tick, until it is removed',
    rejection: needsDatabase,
    needsSameNodes: true,
    async check(scene) {
      const { node, cluster } = scene
      const [id, everyMs] = [scene.newId(), 1_000]
      const ticks: number[] = []
      const payload = cluster.tasks.payloadFor(({ schedule }) =>
        ticks.push(Number(schedule?.plannedAt)),
      )
      await each(nodesOf(scene), ({ jobs }) =>
        jobs.setSchedule(tasks.run, payload, { id, everyMs }),
      )
      await until('a tick has run', () => ticks.length > 0)
      expect(await node.jobs.removeSchedule(tasks.run, id)).toBe(true)
      const removedMs = Date.now()
      scene.audit(() => {
        expect(ticks.toSorted()).toEqual(
          ticks.map((_, index) => Math.min(...ticks) + index * everyMs),
        )
        expect(Math.max(...ticks)).toBeLessThanOrEqual(removedMs)
      })
    },
  },
  {
    name: 'a paused method starts no job on any node, and its jobs can be cancelled and run in bulk',
    rejection: needsDatabase,
    needsSameNodes: true,
    async check(scene) {
      const { node, cluster } = scene
      const nodes = nodesOf(scene)
      const ran: string[] = []
      const payload = cluster.tasks.payloadFor(({ jobId }) => ran.push(jobId))
      expect(await node.jobs.pause(tasks.controlled)).toMatchObject({ unconfirmed: [] })
      await each(nodes, (one) => one.enqueue(tasks.controlled, payload))
      const { id } = await node.enqueue(tasks.controlled, payload, { delayMs: hourMs })
      await runLaterJob(scene)
      expect(await node.jobs.cancelAll(tasks.controlled, { state: 'waiting' })).toBe(nodes.length)
      expect(await node.jobs.retryAll(tasks.controlled, { state: 'delayed' })).toBe(1)
      await runLaterJob(scene)
      expect(ran).toEqual([])
      expect(await node.jobs.resume(tasks.controlled)).toBe(true)
      await until('the remaining job has run', () => ran.length > 0)
      scene.audit(() => expect(ran).toEqual([id]))
    },
  },
  {
    name: 'stopping a job aborts its handler and fails its waiters, and it is not retried',
    rejection: needsStore,
    needsSameNodes: true,
    async check(scene) {
      const { node, cluster } = scene
      const signals: { readonly aborted: boolean }[] = []
      const payload = cluster.tasks.payloadFor(async ({ signal }) => {
        signals.push(signal)
        await until('the job is stopped', () => signal.aborted)
        signal.throwIfAborted()
      })
      const { id } = await node.enqueue(tasks.run, payload, { to: scene.to })
      await until('the job runs', () => signals.length > 0)
      expect(await node.jobs.stop(tasks.run, id)).toBe(true)
      expect(signals[0]?.aborted).toBe(true)
      await expect(resultOf(node, id)).rejects.toMatchObject({ code: 'ERR_NODOSUM_JOB_CANCELLED' })
      scene.audit(() => expect(signals).toHaveLength(1))
    },
  },
  {
    name: 'a client that has only the database enqueues a job and gets its result',
    appliesTo: hasDatabase,
    async check(scene) {
      const { cluster } = scene
      const store = workspaceLibrary.store.postgresStore(databaseOf(scene))
      const client = createJobClient({ cluster: 'chaos', store, ...cluster.payloadKeysOption })
      const id = scene.newId()
      await client.enqueue(
        tasks.run,
        cluster.tasks.payloadFor(({ jobId }) => jobId),
        { id },
      )
      expect(await resultOf(client, id)).toBe(id)
    },
  },
] as const satisfies readonly Guarantee[]

export function resultOf(
  { jobs }: { readonly jobs: Pick<Jobs, 'result'> },
  id: string,
  onProgress?: (progress: number) => unknown,
): Promise<unknown> {
  return jobs.result(tasks.run, id, { signal: timeoutSignal(30_000), onProgress })
}

/** Jobs start oldest first, so an earlier job that has not started by then is being held back. */
async function runLaterJob({ node, cluster }: Scene): Promise<void> {
  const { id } = await node.enqueue(
    tasks.run,
    cluster.tasks.payloadFor(() => null),
  )
  await resultOf(node, id)
}

export function nodesOf({ processes }: Scene) {
  return processes.map(({ node }) => node)
}

export function databaseOf({ cluster: { database } }: Scene) {
  return database as NonNullable<typeof database>
}
