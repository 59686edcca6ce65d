/** Checks what the tables of docs/recipes/replacing-bullmq.md say about Nodosum. */
import { contract, job, PermanentError, RetryAfterError } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it } from 'vitest'
import { z } from 'zod'

it("has equivalents of BullMQ's results, retries and failures", async () => {
  const reports = contract('reports', {
    export: job({
      payload: z.string(),
      result: z.string(),
      progress: z.number(),
      keepMs: 3_600_000,
    }),
  })
  const service = { isBusy: true, isBroken: true, queries: 0, completed: 0 }
  const worker = reports.implement({
    export: async (month, { attempt, postpone, progress, step }) => {
      const rows = await step('query', () => ++service.queries)
      if (service.isBusy) {
        service.isBusy = false
        postpone(50)
      }
      if (attempt === 1) throw new RetryAfterError(50)
      if (service.isBroken) throw new PermanentError('no template')
      progress(100)
      return `${month}: ${rows} row`
    },
  })
  await using cluster = await createTestCluster({
    nodes: ['a'],
    applications: [worker],
    options: {
      middleware: [
        async (_, next) => {
          const result = await next() // throws if the attempt fails
          service.completed += 1
          return result
        },
      ],
    },
  })
  const node = cluster.node('a')

  const { id } = await node.enqueue(reports.export, 'May', { attempts: 5, redeliveryMinMs: 1_000 })
  await expect(node.jobs.result(reports.export, id)).rejects.toMatchObject({
    code: 'ERR_NODOSUM_JOB_FAILED',
  })
  const status = await node.jobs.get(reports.export, id)
  expect([status?.state, status?.attempts]).toEqual(['dead', 2])
  expect(status?.failures.at(-1)?.stack ?? '').toMatch(/no template/)
  expect((await node.deadLetters.list()).length).toBe(1)

  service.isBroken = false
  await node.jobs.retryAll(reports)
  const seen: number[] = []
  expect(
    await node.jobs.result(reports.export, id, { onProgress: (percent) => seen.push(percent) }),
  ).toBe('May: 1 row')
  expect([seen, service.completed]).toEqual([[100], 1])
})

it("has equivalents of BullMQ's ids, delays and schedulers", async () => {
  const mail = contract('mail', { remind: job({ payload: z.string(), result: z.string() }) })
  const ticked = Promise.withResolvers<string>()
  const worker = mail.implement({
    remind: (text, { schedule }) => {
      if (schedule !== null) ticked.resolve(text)
      return text
    },
  })
  await using cluster = await createTestCluster({ nodes: ['a'], applications: [worker] })
  const node = cluster.node('a')
  const later = { id: 'ticket-7', delayMs: 3_600_000 }

  await node.enqueue(mail.remind, 'first', later)
  expect((await node.enqueue(mail.remind, 'second', later)).status).toBe('kept')
  await node.enqueue(mail.remind, 'third', { ...later, replace: true })
  expect(await node.jobs.reschedule(mail.remind, later.id, new Date(Date.now() + 7_200_000))).toBe(
    true,
  )
  await node.jobs.runNow(mail.remind, later.id)
  expect(await node.jobs.result(mail.remind, later.id)).toBe('third')

  expect((await node.enqueue(mail.remind, 'fourth', later)).status).toBe('added')
  expect(await node.jobs.cancel(mail.remind, later.id)).toBe(true)

  await node.jobs.setSchedule(mail.remind, 'digest', {
    id: 'acme',
    cron: '0 8 * * *',
    timeZone: 'Asia/Tokyo',
  })
  await node.jobs.setSchedule(mail.remind, 'digest', { id: 'acme', everyMs: 1_000 })
  expect(await ticked.promise).toBe('digest')
  expect((await node.jobs.listSchedules()).schedules.length).toBe(1)
  expect(await node.jobs.removeSchedule(mail.remind, 'acme')).toBe(true)
})

it("has equivalents of BullMQ's limits and controls of a queue", async () => {
  const videos = contract('videos', { encode: job({ payload: z.string() }) })
  const [started, stopped] = [Promise.withResolvers<string>(), Promise.withResolvers<void>()]
  const worker = videos.implement(
    {
      encode: async (name, { signal }) => {
        signal.addEventListener('abort', () => stopped.resolve())
        started.resolve(name)
        await stopped.promise
      },
    },
    { handlerConcurrencyMax: 1, clusterConcurrencyMax: 1, clusterRate: { max: 10, perMs: 1_000 } },
  )
  await using cluster = await createTestCluster({ nodes: ['a'], applications: [worker] })
  const node = cluster.node('a')

  await node.jobs.pause(videos)
  expect(await node.jobs.paused()).toEqual([{ application: 'videos' }])
  await Promise.all(['intro', 'outro'].map((name) => node.enqueue(videos.encode, name)))
  const { id } = await node.enqueue(videos.encode, 'news', { priority: 10 })
  expect((await node.jobs.count())[0]?.waiting).toBe(3)

  await node.jobs.resume(videos)
  expect(await started.promise).toBe('news')
  expect(await node.jobs.cancelAll(videos)).toBe(2)
  expect(await node.jobs.stop(videos.encode, id)).toBe(true)
  await stopped.promise
  expect((await node.jobs.list()).jobs).toEqual([])
  await node.drain()
})
