import { contract, job } from 'nodosum'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { sharedMemoryStore } from '../../../packages/store/src/memory/memory-store.ts'
import { startCluster } from './cluster.ts'
import { nodosum } from './in-process.ts'

test("lists, pauses, triggers and resumes another node's schedule, in development without a store", async () => {
  await using cluster = await startCluster(1)
  const run = (...argv: string[]) => nodosum(['schedules', ...argv, '--url', cluster.url])
  const listed = () => expect.poll(async () => (await run()).stdout)
  await listed().toBe('No schedules.\n')
  const node = await cluster.add('shop-2')
  const ran: string[] = []
  node.schedule('report', { cron: '0 9 29 2 *', timeZone: 'Asia/Tokyo' }, ({ messageId }) =>
    ran.push(messageId),
  )
  await listed().toMatch(/report +0 9 29 2 \* \(Asia\/Tokyo\) +\d+-02-29T00:00:00Z +0 +1/)

  await run('pause', 'report')
  const { stdout } = await run('trigger', 'report')
  await listed().toMatch(/paused .* succeeded/)
  expect(stdout).toBe(`Schedule report was triggered as job ${ran.join()}\n`)
  await run('resume', 'report')
  expect(await node.schedules.list()).toMatchObject([{ isPaused: false }])
  expect((await run('pause', 'other')).stderr).toContain('No live node declares the schedule other')

  // The store of the ticks is in memory, so it must not accept other jobs.
  const sent = node.application('mail').send('shop-1', 'hello', { guarantee: 'at-least-once' })
  await expect(sent).rejects.toThrow('requires a store')
})

test('runs a stored schedule and lists its outcome, but tells a reader only that it exists', async () => {
  const tokens = { read: 'r'.repeat(40), jobs: 'j'.repeat(40), payloads: 'p'.repeat(40) }
  const mail = contract('mail', { digest: job({ payload: z.string() }) })
  await using cluster = await startCluster(1, {
    admin: { port: 0, tokens },
    store: sharedMemoryStore(60_000)(() => false),
    applications: [mail.implement({ digest: () => undefined })],
  })
  const run = (token: string, ...argv: string[]) =>
    nodosum(['schedules', ...argv, '--url', cluster.url], { NODOSUM_TOKEN: token })
  expect(await run(tokens.read)).toMatchObject({ stdout: 'No schedules.\n', stderr: '' })
  await cluster.nodes[0]?.jobs.setSchedule(mail.digest, 'a', { id: 'acme', cron: '0 9 29 2 *' })
  expect(await run(tokens.read)).toMatchObject({
    code: 0,
    stdout: 'No schedules in code.\n',
    stderr: expect.stringContaining('There are stored schedules'),
  })
  const command = ['run', '--application', 'mail', '--method', 'digest', '--json']
  expect((await run(tokens.read, ...command, 'acme')).code).toBe(77)
  expect((await run(tokens.jobs, ...command, 'other')).code).toBe(1)
  const { messageId } = JSON.parse((await run(tokens.jobs, ...command, 'acme')).stdout)
  await expect
    .poll(async () => (await run(tokens.payloads)).stdout)
    .toMatch(/\nacme .* completed .* ms/)
  expect(JSON.parse((await run(tokens.payloads, '--json')).stdout)).toMatchObject({
    schedules: [],
    stored: { schedules: [{ lastRun: { messageId } }] },
  })

  const target = command.slice(1, -1)
  expect((await run(tokens.read, 'pause-stored', ...target, 'acme')).code).toBe(77)
  expect((await run(tokens.jobs, 'pause-stored', ...target, 'other')).code).toBe(1)
  expect((await run(tokens.jobs, 'pause-stored', ...target, 'acme')).stdout).toContain('is paused')
  expect((await run(tokens.payloads)).stdout).toMatch(/\nacme .* paused .* completed/)
  await run(tokens.jobs, 'resume-stored', ...target, 'acme')
  expect((await run(tokens.payloads)).stdout).toMatch(/\nacme .*-02-29T09:00:00Z .* completed/)

  cluster.nodes[0]?.schedule('report', { cron: '0 9 29 2 *' }, () => undefined)
  await cluster.nodes[0]?.jobs.pause({ application: 'schedule.report' })
  await expect
    .poll(async () => (await run(tokens.read)).stderr)
    .toContain('report cannot run, because its queue schedule.report is paused')
})

test('shows a read-only token that a tick is retrying, but not its error, and denies it a trigger', async () => {
  const tokens = { read: 'r'.repeat(40), operate: 'o'.repeat(40) }
  await using cluster = await startCluster(1, { admin: { port: 0, tokens } })
  const retry = { redeliveryMinMs: 600_000, redeliveryMaxMs: 600_000 }
  cluster.nodes[0]?.schedule('report', { cron: '* * * * * *', ...retry }, () => {
    throw new Error('card 4242 declined')
  })
  const headers = { authorization: `Bearer ${tokens.read}` }
  const call = (path: string, method: string) =>
    fetch(new URL(`/api/v1/schedules${path}`, cluster.url), { method, headers })
  const failures = [{ message: expect.stringMatching(/^\w+ \[needs the payloads scope]$/) }]
  await expect
    .poll(async () => (await call('', 'GET')).json())
    .toMatchObject({ schedules: [{ last: null, current: { state: 'retrying', failures } }] })
  expect((await call('/report/trigger', 'POST')).status).toBe(403)
})
