// @module-tag ci
/** The guarantees of events, with real processes, SIGKILL, a deploy from the last release and a crash of PostgreSQL. */
import { setTimeout as sleep } from 'node:timers/promises'
import { createPostgresTables } from '@nodosum/store'
import { expect, it } from 'vitest'
import { until } from '../../../tools/test-support/src/patience.ts'
import { judge } from '../../src/job-faults/judge.ts'
import { type Ending, jobOf, subscribers, type Task } from '../../src/job-faults/records.ts'
import { buildRelease, releaseOptions } from '../../src/releases.ts'
import { Site } from './site.ts'

/** Emits events. One named `<undone…>` or `<refused…>` must reach no subscriber. */
class Orders {
  readonly #site: Site

  constructor(site: Site) {
    this.#site = site
  }

  async emit(by: string, kind: string, ending: Ending, more?: Partial<Task>): Promise<string> {
    const name = this.#site.newName(kind)
    await this.#site.ask(by, { order: 'emit', task: { name, ...more }, ending })
    return name
  }

  /** Emits one event of each kind at once. Resolves with whether each call has succeeded. */
  async emitAll(by: string): Promise<boolean[]> {
    const results = await Promise.allSettled([
      this.emit(by, 'order', 'no transaction', { orderingKey: by }),
      this.emit(by, 'order', 'COMMIT', { firstRun: 'fails' }),
      this.emit(by, 'undone', 'ROLLBACK'),
      this.emit(by, 'refused', 'no transaction'),
    ])
    return results.map(({ status }) => status === 'fulfilled')
  }

  /** Emits until `work` has ended. @param check gets the results of each round */
  async during<Result>(by: string, work: Promise<Result>, check: (results: boolean[]) => void) {
    let isOver = false
    const emitting = async () => {
      for (; !isOver; await sleep(100)) check(await this.emitAll(by))
    }
    const ended = work.finally(() => {
      isOver = true
    })
    return (await Promise.all([ended, emitting()]))[0]
  }
}

const onlyRefusedFails = (results: boolean[]) => expect(results).toEqual([true, true, true, false])

it('each subscriber handles every committed event and no other, through kills, a deploy and a crash of the database', {
  timeout: 300_000,
}, async () => {
  const released = releaseOptions(buildRelease())
  const site = await Site.open(createPostgresTables)
  const orders = new Orders(site)
  const hasDone = (worker: string) =>
    site.records.some((one) => one.by === worker && one.event === 'ended' && one.outcome === 'done')
  // No worker of `search` has ever run.
  const [web, ...old] = await Promise.all([
    site.start(),
    site.start(released, ['billing']),
    site.start(released, ['billing']),
  ])

  // A worker of the last release is killed amid a job, and the other is replaced.
  const name = await orders.emit(web, 'order', 'COMMIT', { firstRun: 'hangs' })
  const victim = await site.workerOf(jobOf({ name }, 'billing').name)
  const survivor = victim === old[0] ? old[1] : old[0]
  const deploy = async () => {
    await site.kill(victim)
    await until(() => hasDone(survivor))
    const upgraded = await site.start(undefined, subscribers)
    await site.stop(survivor)
    return upgraded
  }
  const worker = await orders.during(web, deploy(), onlyRefusedFails)

  // Each emitter has an open transaction, and a commit without a reply. One is killed, and then the database crashes.
  await Promise.all([web, worker].map((by) => orders.emit(by, 'undone', 'stays open')))
  const cutOff = Promise.allSettled([
    orders.emit(web, 'cut-off', 'no transaction'),
    orders.emit(worker, 'cut-off', 'COMMIT'),
  ])
  await site.cutOff(2)
  await site.kill(web)
  await orders.during(worker, site.crashDatabase(300), () => undefined)
  await cutOff
  await until(async () => (await orders.emitAll(worker))[0])

  await site.finish()
  const jobs = await site.jobs()
  const problems = judge(site.records, jobs)
  expect(problems, await site.evidenceFor(problems[0])).toEqual([])
  const stored = jobs.map((job) => job.name).sort()
  const events = [...new Set(stored.map((job) => job.split(' ')[0] as string))]
  expect(stored, 'all jobs of an event or none').toEqual(
    events.flatMap((event) => subscribers.map((one) => jobOf({ name: event }, one).name)),
  )
  const started = site.records.flatMap((one) => (one.event === 'started' ? one.task.name : []))
  expect([...stored, ...started].filter((job) => /^<(undone|refused)/.test(job))).toEqual([])
  expect(events.filter((event) => event.startsWith('<cut-off'))).toHaveLength(2)
})
