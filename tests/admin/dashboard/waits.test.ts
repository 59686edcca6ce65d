// @module-tag release
/** The dashboard says why jobs wait, and that the jobs of a killed worker no longer run. */

import { spawn } from 'node:child_process'
import { contract, job } from 'nodosum'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { quickMembership } from '../../../packages/nodosum/src/testing/test-cluster-options.ts'
import { postgresStore } from '../../../packages/store/src/index.ts'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'
import { scratch, startNode } from '../../support/start-nodes.ts'
import { oneBrowser } from './browser.ts'

const newPage = oneBrowser()
const server = onePostgres()
const patience = { timeout: patienceMs }
const tokens = { read: 'r'.repeat(32), payloads: 'p'.repeat(32) }
const queue = <Name extends string>(name: Name) =>
  contract(name, { run: job({ payload: z.string() }) })

async function start(cluster: string) {
  const shared = {
    cluster,
    profile: 'development',
    developmentDirectory: scratch(),
    layers: { membership: quickMembership },
  } as const
  const options = {
    ...shared,
    store: postgresStore((await server()).pool),
    admin: { port: 0, tokens },
  }
  const web = await startNode({ ...options, nodeId: 'web' })
  const page = await newPage({ extraHTTPHeaders: { authorization: `Bearer ${tokens.payloads}` } })
  const open = (hash: string) => page.goto(`${web.adminUrl}/${hash}`)
  const textOf = async (selector: string) =>
    (await page.locator(selector).allInnerTexts()).join('\n').replaceAll('\u00a0', ' ')
  const see = (selector: string, text: string) =>
    expect.poll(() => textOf(selector), patience).toContain(text)
  return { shared, options, web, page, open, textOf, see }
}

it('names each cause for which jobs wait, and no other', async () => {
  const { options, web, page, open, textOf, see } = await start('causes')
  const held = Promise.withResolvers<void>()
  const handlers = { run: () => held.promise }
  const limits = {
    tenants: { handlerConcurrencyMax: 60 },
    ordered: {},
    paused: {},
    plain: {},
    narrow: { handlerConcurrencyMax: 2 },
    capped: { clusterConcurrencyMax: 2 },
    paced: { clusterRate: { max: 2, perMs: 600_000 } },
  }
  const applications = Object.entries(limits).map(([name, own]) =>
    queue(name).implement(handlers, own),
  )
  await settled([web, await startNode({ ...options, nodeId: 'worker', applications })])
  onTestFinished(() => held.resolve())
  await web.jobs.pause(queue('paused'))
  const terms: Record<string, object> = {
    tenants: { group: 'acme', groupConcurrencyMax: 4 },
    ordered: { orderingKey: 'account-7' },
  }
  for (const name of [...Object.keys(limits), 'orphan'])
    for (let count = 0; count < 10; count++) await web.enqueue(queue(name).run, 'x', terms[name])

  const causes = {
    tenants: "6 jobs wait for their group's limit.",
    ordered: '9 jobs wait behind an earlier job with the same orderingKey.',
    paused: 'The queue is paused.',
    plain:
      'Its worker has no free slot. The limit is 5 jobs, unless you set handlerConcurrencyMax.',
    narrow: 'Its worker has no free slot. The limit is handlerConcurrencyMax.',
    capped: 'It is at its clusterConcurrencyMax.',
    paced: 'It is at its clusterRate.',
    orphan: 'No node accepts its jobs.',
  }
  for (const [name, cause] of Object.entries(causes)) {
    await open(`#jobs?application=${name}&state=waiting`)
    await expect.poll(() => textOf('.wait-causes li'), patience).toBe(`${name}: ${cause}`)
  }
  await open('#jobs?application=tenants&state=waiting')
  await see('#job-list .failing-groups', 'acme (6)')
  await open('#')
  await see('.findings', 'paused is paused')

  await page.setExtraHTTPHeaders({ authorization: `Bearer ${tokens.read}` })
  await open('#jobs?application=tenants&state=waiting')
  await page.reload()
  await see('.wait-causes', causes.tenants)
  await see('#job-list tbody', 'Waiting')
  expect(await textOf('body')).not.toContain('acme')
})

it('shows the jobs of a killed worker as interrupted, and those of a live one as running', async () => {
  const { shared, web, open, textOf, see } = await start('kill')
  const program = `
    import { contract, createNode, job } from 'nodosum'
    import pg from 'pg'
    import { z } from 'zod'
    import { postgresStore } from '../../../packages/store/src/index.ts'
    const [options, database] = JSON.parse(process.argv[1])
    const mail = contract('mail', { run: job({ payload: z.string() }) })
    await createNode({
      ...options,
      nodeId: 'doomed',
      store: postgresStore(new pg.Pool(database)),
      applications: [mail.implement({ run: () => new Promise(() => {}) })],
    })`
  const settings = JSON.stringify([shared, (await server()).config])
  const worker = spawn(
    process.execPath,
    [...packageFlags, '--input-type=module', '--eval', program, settings],
    { cwd: import.meta.dirname, stdio: ['ignore', 'ignore', 'inherit'] },
  )
  onTestFinished(() => void worker.kill('SIGKILL'))
  await web.enqueue(queue('mail').run, 'x')
  await open('#jobs?application=mail&state=running')
  await see('#job-list tbody', 'Running')
  await see('h1', '1 job running')

  worker.kill('SIGKILL')
  await see('h1', 'Jobs of mail were interrupted')
  await see('#job-list tbody', 'Interrupted')
  expect(await textOf('#job-list tbody')).not.toContain('Running')
  await open('#')
  await see('.findings', '1 interrupted')
})
