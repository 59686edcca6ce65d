// @module-tag ci

import { anyNode } from 'nodosum'
import type { TestCluster } from 'nodosum/testing'
import { describe, expect, it } from 'vitest'
import { jobCluster, numbered } from './job-cluster.ts'

const nodes = ['web', 'worker']

function problemsOf(cluster: TestCluster, check: string): string {
  return cluster
    .node('web')
    .health()
    .checks.flatMap(({ name, problems = [] }) => (name === check ? problems : []))
    .map(({ title, detail }) => `${title}: ${detail}`)
    .join('\n')
}

describe('a crash loop', () => {
  async function crashing(deliveriesMax: number) {
    const jobs = await jobCluster({ nodes })
    const { cluster, running, send } = jobs
    const [poison = ''] = await send(['held poison'], { deliveriesMax })
    const crashWith = async (count: number): Promise<void> => {
      await cluster.until('the jobs run', () => running().length === count, { withinMs: 200_000 })
      await cluster.restart('worker')
    }
    const reported = async (): Promise<string> => {
      await cluster.advance(10_000)
      return problemsOf(cluster, 'jobs')
    }
    return { ...jobs, poison, crashWith, reported }
  }

  it('names its job, and not one that ran beside it, even after the cause is gone', async () => {
    const { cluster, send, running, poison, crashWith, reported } = await crashing(25)
    await crashWith(1)
    const [bystander = ''] = await send(['held bystander'])
    await crashWith(2)
    expect(await reported()).toBe('')
    await crashWith(2)
    await crashWith(2)
    const text = await reported()
    expect(text).toContain(`Job ${poison} of work/run crashes its workers`)
    expect(text).not.toContain(bystander)
    const run = () => running().find(({ name }) => name === 'held poison')
    await cluster.until('it runs', () => run() !== undefined, { withinMs: 200_000 })
    run()?.finish()
    expect(await reported()).toBe('')
  })

  it('singles out none of the jobs that were in every crash', async () => {
    const { send, crashWith, reported } = await crashing(25)
    await send(['held bystander'])
    for (let crash = 0; crash < 3; crash++) await crashWith(2)
    expect(await reported()).toMatch(/^Workers crash .* any of them may be the cause$/)
  })

  it('names a dead-lettered job until it is purged', async () => {
    const { cluster, poison, crashWith, reported } = await crashing(3)
    for (let crash = 0; crash < 3; crash++) await crashWith(1)
    expect(await reported()).toMatch(new RegExp(`${poison} of work/run .* dead-lettered`))
    await cluster.run(cluster.node('web').deadLetters.purge({ application: 'work' }))
    expect(await reported()).toBe('')
  })

  it('names a job that has no worker left', async () => {
    const { cluster, started, poison, crashWith, reported } = await crashing(25)
    for (let crash = 0; crash < 2; crash++) await crashWith(1)
    await started(3)
    await cluster.kill('worker')
    await cluster.advance(60_000)
    expect(await reported()).toMatch(new RegExp(`${poison} of work/run .* is waiting`))
  })
})

it.each([
  ['request', 100, 1],
  ['send', 1, 3],
] as const)('names an application that no node runs, for a %s', async (verb, calls, rounds) => {
  const { cluster } = await jobCluster({ nodes })
  const tenants = cluster.node('web').application('tenants')
  for (let round = 0; round < rounds; round++) {
    const call = async (name: string) => await tenants[verb](anyNode(), name)
    await cluster.run(Promise.allSettled(numbered('call', calls).map(call)))
    await cluster.advance(6_000)
  }
  expect(problemsOf(cluster, 'messaging')).toMatch(/^No node runs the application tenants: .*$/)
  cluster
    .node('worker')
    .application('tenants')
    .onRequest(() => 1)
  await cluster.advance(3_000)
  expect(problemsOf(cluster, 'messaging')).not.toContain('No node runs')
})

it.each([{}, { backlogToleratedMs: 300_000 }])(
  'reports a shrinking backlog only if a limit is set, and a stalled one always: %o',
  async (messaging) => {
    let runMs = 10_000
    const jobs = await jobCluster({
      nodes,
      limits: { handlerConcurrencyMax: 1 },
      options: { layers: { messaging } },
      handle: (): unknown => jobs.sleep(runMs),
    })
    const isReportedAfter = async (ms: number): Promise<boolean> => {
      await jobs.cluster.advance(ms)
      return problemsOf(jobs.cluster, 'jobs').includes('waiting too long')
    }
    await jobs.send(numbered('job', 60))
    expect(await isReportedAfter(320_000)).toBe('backlogToleratedMs' in messaging)
    runMs = 200_000
    expect(await isReportedAfter(150_000)).toBe(true)
  },
)
