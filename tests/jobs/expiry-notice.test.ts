import type { Node } from 'nodosum'
import { expect, it } from 'vitest'
import { jobCluster, numbered, work } from './job-cluster.ts'

const hourMs = 3_600_000
const dayMs = 24 * hourMs
const nodes = ['web', 'worker']

const problemsOf = (node: Node) =>
  node.health().checks.flatMap(({ name, problems = [] }) => (name === 'jobs' ? problems : []))

async function shop(setup: Partial<Parameters<typeof jobCluster>[0]> = {}) {
  const made = await jobCluster({ nodes, sharedStore: true, ...setup })
  const { cluster } = made
  const web = cluster.node('web')
  const after = async (ms: number) => {
    if (ms > 0) await cluster.skip(ms)
    await cluster.advance(30_000)
    return problemsOf(web)
  }
  return { ...made, web, after }
}

it.each([
  [work, '"nodosum jobs resume work"'],
  [work.run, '"nodosum jobs resume work --method run"'],
])('a pause gives two days of notice, and resuming saves its jobs: %#', async (queue, command) => {
  const { cluster, web, send, after, names, settled } = await shop()
  await cluster.run(web.jobs.pause(queue))
  await send(['a', 'b'])
  expect(await after(0)).toEqual([])
  expect(await after(5 * dayMs - hourMs)).toEqual([])
  expect(await after(2 * hourMs)).toMatchObject([
    {
      title: 'Jobs of work will expire',
      detail: expect.stringMatching(/paused.* in 47 h/),
      remedy: expect.stringContaining(command),
      subject: { kind: 'queue', name: 'work' },
    },
  ])
  await cluster.run(web.jobs.resume(queue))
  expect(await settled()).toEqual([])
  expect(names()).toEqual(['a', 'b'])
  expect(await after(0)).toEqual([])
})

it('the jobs of a longer pause still expire, and retrying them gives them another week', async () => {
  const { cluster, web, send, after, names, settled } = await shop()
  await cluster.run(web.jobs.pause(work))
  await send(['a'])
  const [notice] = await after(6 * dayMs)
  expect(notice?.remedy).toContain('"nodosum jobs retry-all work"')
  expect(await after(dayMs + hourMs)).toEqual([])
  expect(await cluster.run(web.jobs.retryAll(work))).toBe(1)
  expect(await after(0)).toEqual([])
  expect(await after(6 * dayMs)).toMatchObject([{ title: 'Jobs of work will expire' }])
  await cluster.run(web.jobs.resume(work))
  expect(await settled()).toEqual([])
  expect(names()).toEqual(['a'])
})

it('a rate limit gives notice too, and a higher rate saves the jobs', async () => {
  const limits = { clusterRate: { max: 1, perMs: dayMs } }
  const { cluster, send, after, names, settled } = await shop({ limits, sharedStore: false })
  await send(numbered('mail', 20))
  expect(await after(4 * dayMs)).toEqual([])
  expect(await after(dayMs + hourMs)).toMatchObject([
    { title: 'Jobs of work will expire', remedy: expect.stringContaining('clusterRate') },
  ])
  limits.clusterRate = { max: 100, perMs: dayMs }
  await cluster.restart('worker')
  expect(await settled()).toEqual([])
  expect(names()).toHaveLength(20)
  expect(await after(0)).toEqual([])
})

it('jobs that are delayed, or have their own expiry, raise no alarm', async () => {
  const { cluster, web, send, after } = await shop()
  await cluster.run(web.jobs.pause(work))
  const inDays = (days: number) => new Date(cluster.scheduler.wallMs() + days * dayMs)
  for (const options of [
    { expiresInMs: hourMs },
    { expiresInMs: 3 * dayMs },
    { expiresInMs: 6 * dayMs },
    { expiresInMs: 8 * dayMs },
    { expiresInMs: 30 * dayMs },
    { notBefore: inDays(4) },
    { notBefore: inDays(30) },
    { notBefore: inDays(6), expiresInMs: 2 * dayMs },
    { notBefore: inDays(6), expiresInMs: dayMs },
  ])
    await send([JSON.stringify(options)], options)
  expect(await after(0)).toEqual([])
  for (let day = 0; day < 8; day++) expect(await after(dayMs)).toEqual([])
  // The week of a delayed job begins when it is due.
  expect(await after(1.5 * dayMs)).toMatchObject([{ title: 'Jobs of work will expire' }])
})
