// @module-tag ci
/** Group limits, wake-ups and claimed inserts, with real processes, SIGKILL and crashes of PostgreSQL. */
import { createPostgresTables } from '@nodosum/store'
import { expect, it } from 'vitest'
import { until } from '../../../tools/test-support/src/patience.ts'
import { sized } from '../../../tools/test-support/src/test-mode.ts'
import { judge, peaks } from '../../src/job-faults/judge.ts'
import { type JobRecord, methodLimit } from '../../src/job-faults/records.ts'
import { Site } from './site.ts'
import { Traffic } from './traffic.ts'

const seeds =
  process.env.TEST_SEEDS?.split(',').map(Number) ?? sized({ short: [1], long: [1, 2, 3, 4, 5] })

/** Kills a worker that has the whole share of two tenants. The job of one runs again, and that of the other dies. */
async function killHolder(site: Site, traffic: Traffic): Promise<void> {
  const hanging = () =>
    ({
      name: site.newName('hanging'),
      group: site.newName('t'),
      limit: 1,
      firstRun: 'hangs',
    }) as const
  const [repeated, dying] = [hanging(), hanging()]
  await site.enqueue(traffic.worker(), 'page', repeated)
  const victim = await site.workerOf(repeated.name)
  await site.enqueue(victim, 'page', dying, { to: victim, attempts: 1 })
  await site.workerOf(dying.name)
  await Promise.all([repeated, dying].map(({ group }) => traffic.tenant(4, 1, group)))
  await Promise.all([traffic.tenant(30), traffic.tenant(8, 2)])
  await traffic.during(site.kill(victim).then(() => site.start()))
}

/** Three inserts commit, but their senders never learn it: one is killed, and then the database crashes. */
async function cutOffInserts(site: Site, traffic: Traffic): Promise<string[]> {
  const victim = await traffic.hangAfterWebhook()
  await Promise.all([traffic.tenant(30), traffic.tenant(8, 1)])
  const workers = [...new Set([victim, ...site.workers])]
  const names = workers.map(() => site.newName('cut-off'))
  const enqueues = workers.map((worker, index) =>
    site
      .enqueue(worker, 'mail', { name: names[index] as string }, index === 2 ? { attempts: 1 } : {})
      .catch(() => undefined),
  )
  await site.cutOff(workers.length)
  await site.kill(victim)
  await traffic.during(site.crashDatabase(300))
  await Promise.all(enqueues)
  return names
}

/** Whether a webhook has come, and `runNow` has answered false, during an attempt that then postponed its job. */
function hasRace(records: readonly JobRecord[], inTransaction: boolean): boolean {
  return records.some(
    (woken, index) =>
      woken.event === 'woken' &&
      !woken.answer &&
      woken.inTransaction === inTransaction &&
      records
        .slice(index)
        .some(
          (one) => one.event === 'ended' && one.name === woken.name && one.outcome === 'postponed',
        ),
  )
}

it.for(seeds)(
  'limits hold, no wake-up or job is lost, and no tenant stalls, through kills and a crash of the database (seed %i)',
  { timeout: 300_000 },
  async (seed) => {
    const site = await Site.open(createPostgresTables)
    const traffic = new Traffic(site, seed)
    await Promise.all([site.start(), site.start(), site.start()])

    const raced = until(() => hasRace(site.records, true) && hasRace(site.records, false))
    await Promise.all([traffic.tenant(40), traffic.tenant(6, 1), traffic.during(raced)])
    await killHolder(site, traffic)
    const cutOff = await cutOffInserts(site, traffic)
    // An insert claims its job only if the worker is idle at that moment.
    const hasClaimed = async (): Promise<boolean> =>
      (await site.jobs()).some((job) => job.wasInsertedAsClaimed && cutOff.includes(job.name))
    while (!(await hasClaimed())) {
      await site.start()
      cutOff.push(...(await cutOffInserts(site, traffic)))
    }

    await site.finish()
    const jobs = await site.jobs()
    const problems = judge(site.records, jobs)
    expect(problems, await site.evidenceFor(problems[0])).toEqual([])
    expect([...peaks(site.records).values()], 'the limit was reached').toContain(methodLimit)
    expect(jobs.map(({ name }) => name)).toEqual(expect.arrayContaining(cutOff))
  },
)
