// @module-tag ci
/** Events with an id and parents, with real processes, SIGKILL, a deploy from the last release and a crash of PostgreSQL. */
import { createPostgresTables } from '@nodosum/store'
import { expect, it } from 'vitest'
import { until } from '../../../tools/test-support/src/patience.ts'
import { judge } from '../../src/job-faults/judge.ts'
import { subscribers, type Task } from '../../src/job-faults/records.ts'
import { buildRelease, releaseOptions } from '../../src/releases.ts'
import { Site } from './site.ts'

it('each family is stored once, and each parent ends after its children', {
  timeout: 300_000,
}, async () => {
  const site = await Site.open(createPostgresTables)
  const [web, first, old] = await Promise.all([
    site.start(),
    site.start(undefined, subscribers),
    site.start(releaseOptions(buildRelease()), subscribers),
  ])
  const albums: Task[][] = []
  const startAlbum = async (
    by: string,
    size: number,
    more: Partial<Task> = {},
  ): Promise<string> => {
    const pages = Array.from({ length: size }, () => ({ name: site.newName('page'), runMs: 40 }))
    const odd = { name: site.newName('page'), ...more }
    albums.push([{ name: site.newName('album') }, odd, ...pages])
    await site.ask(by, { order: 'album', tasks: albums.at(-1) as Task[] })
    return odd.name
  }
  const events = ['order', 'order', 'cut-off'].map((kind) => ({
    name: site.newName(kind),
    hasId: true,
  }))
  const emit = (by: string, task: Task) =>
    site.ask(by, { order: 'emit', task, ending: 'no transaction' })
  const repeat = (by: string[], tasks: Task[]) =>
    Promise.all(by.flatMap((one) => tasks.map((task) => emit(one, task))))
  const at = (event: string, name: string) =>
    site.records.findLastIndex(
      (one) =>
        one.event === event && ('task' in one ? one.task.name : 'name' in one && one.name) === name,
    )

  // The last release runs some children, and is then replaced.
  await Promise.all([
    startAlbum(web, 100, { firstRun: 'fails' }),
    repeat([web, first], events.slice(0, 2)),
  ])
  await until(() =>
    site.records.some((one) => one.by === old && one.event === 'ended' && /page/.test(one.name)),
  )
  await Promise.all([site.start(undefined, subscribers), site.stop(old)])

  // The worker of a child is killed, and then the database crashes amid children and an emit that has no reply.
  await site.kill(await site.workerOf(await startAlbum(web, 30, { firstRun: 'hangs' })))
  const fresh = await site.start(undefined, subscribers)
  const page = await startAlbum(fresh, 150)
  const cutOff = emit(fresh, events[2] as Task).catch(() => undefined)
  await site.cutOff(1)
  await until(() => at('started', page) >= 0)
  await site.crashDatabase(300)
  await cutOff
  await until(() =>
    repeat([...site.workers], events).then(
      () => true,
      () => false,
    ),
  )

  await site.finish()
  const jobs = await site.jobs()
  const problems = judge(site.records, jobs)
  expect(problems, await site.evidenceFor(problems[0])).toEqual([])
  const names = jobs.map(({ name }) => name)
  expect(names).toHaveLength(albums.flat().length + events.length * subscribers.length)
  for (const [parent, ...pages] of albums)
    expect(
      pages.filter(({ name }) => at('ended', name) > at('started', parent?.name ?? '')),
    ).toEqual([])
})
