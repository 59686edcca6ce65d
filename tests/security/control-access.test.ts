// @module-tag ci
import { join } from 'node:path'
import { readAuditLog } from '@nodosum/security/audit/internal'
import {
  adminHandler,
  contract,
  generateGossipKey,
  message,
  type Node,
  type NodeOptions,
} from 'nodosum'
import { expect, it, vi } from 'vitest'
import { z } from 'zod'
import { settled } from '../../tools/test-support/src/settled.ts'
import { certificateFor, rejection, scratch, startNode, until } from '../support/start-nodes.ts'

type Options = Omit<NodeOptions, 'cluster'>

const mail = contract('mail', { send: message({ payload: z.string() }) })

const onlyOps = (...names: string[]) => ({
  rules: names.map((name) => ({ application: `nodosum.${name}`, from: ['ops'] })),
})

async function expectDenial(operation: Promise<unknown>, by: string): Promise<void> {
  const message = expect.stringMatching(`access.rules\\[\\d\\] of ${by}`)
  await expect(operation).rejects.toMatchObject({ code: 'ERR_NODOSUM_ACL_DENIED', message })
}

const accessCheck = (node: Node) => node.health().checks.find(({ name }) => name === 'access')

function createCluster(shared: Options = {}) {
  const directory = scratch()
  const fileOf = (nodeId: string): string => join(directory, `${nodeId}.log`)
  const seeds: string[] = []
  const production = async (nodeId: string): Promise<Options> => ({
    identity: await certificateFor(nodeId, directory),
    listen: { host: '127.0.0.1', port: 0 },
    discovery: () => seeds.slice(0, 1),
    join: { alone: seeds.length === 0 },
  })
  const development = (nodeId: string): Options => ({
    profile: 'development',
    developmentDirectory: join(directory, 'shared'),
    dataDirectory: join(directory, nodeId),
  })
  return {
    async start(nodeId: string, options: Options = {}): Promise<Node> {
      const base = shared.gossipKeys ? await production(nodeId) : development(nodeId)
      const node = await startNode({
        nodeId,
        audit: { file: fileOf(nodeId) },
        ...base,
        ...shared,
        ...options,
      })
      seeds.push(`127.0.0.1:${node.address.port}`)
      return node
    },
    async closeAndReadAudit(node: Node): Promise<string[]> {
      await node.close()
      const lines: string[] = []
      for await (const { outcome, action, uri, what } of readAuditLog([fileOf(node.id)])) {
        lines.push(`${outcome} ${action} ${uri?.split('/').at(-1) ?? 'self'} ${what}`)
      }
      return lines
    },
  }
}

async function rotate({ gossipKeys }: Node, key = generateGossipKey()): Promise<unknown> {
  const old = gossipKeys.list()[0]?.id as string
  const { keyId } = await gossipKeys.install(key)
  await gossipKeys.use(keyId)
  expect((await gossipKeys.remove(old)).missing).toEqual([])
  return [{ id: keyId, inUse: true }]
}

it('denies control operations on the affected node and on the caller, and audits both', async () => {
  const { start, closeAndReadAudit } = createCluster({ voters: ['voter'] })
  const access = onlyOps('cluster', 'locks', 'registers', 'schedules', 'jobs')
  const received: string[] = []
  const applications = [mail.implement({ send: (text) => void received.push(text) })]
  const voter = await start('voter', { access, applications, admin: { port: 0 } })
  const [ops, web] = await Promise.all([start('ops', { access }), start('web')])
  await settled([voter, ops, web])
  const tick = vi.fn()
  web.schedule('report', { everyMs: 1_000, overlap: 'allow' }, tick)
  const job = await voter.send(mail.send, 'later', {
    to: 'voter',
    guarantee: 'at-least-once',
    notBefore: new Date(Date.now() + 600_000),
  })
  await ops.register('flags').compareAndSet(0, 'on')
  const operations = (node: Node) => [
    () => node.lock('invoices').then((lease) => lease.release()),
    () => node.register('flags').get(),
    () => node.register('flags').compareAndSet(0, 'off'),
    () => node.schedules.pause('report'),
    () => node.jobs.cancel(job),
    () => node.gossipKeys.install(generateGossipKey()),
    () => node.changeVoters([node.id]),
  ]
  const admin = adminHandler(web)
  const post = {
    method: 'POST',
    body: '{"all":true}',
    headers: { 'content-type': 'application/json' },
  }
  const purge = () => admin(new Request('http://localhost/api/v1/dead-letters/purge', post))

  for (const run of operations(web)) await expectDenial(run(), '(voter|ops)')
  expect(await (await purge()).json()).toMatchObject({
    silent: { voter: expect.stringContaining('ACL_DENIED') },
  })
  await web.reconfigure({ access })
  for (const run of operations(web)) await expectDenial(run(), 'web')
  await expectDenial(web.deadLetters.purge({}), 'web')
  await expectDenial(web.deadLetters.replay({}), 'web')
  expect((await purge()).status).toBe(403)
  expect(await web.jobs.get(job)).toMatchObject({ state: 'delayed' })

  tick.mockClear()
  await web.broadcastAtomic(mail.send, 'atomic')
  await until(() => tick.mock.calls.length > 0 && received.includes('atomic'))
  await expect.poll(() => ops.schedules.list()).toMatchObject([{ isPaused: false }])
  for (const run of operations(ops)) await run()
  expect(await ops.register('flags').get()).toMatchObject({ value: 'on' })
  expect(await ops.jobs.get(job)).toBeNull()
  // The key that web installed for itself has spread neither directly nor in its reply to ops.
  expect([web, ops, voter].map((node) => node.gossipKeys.list().length)).toEqual([3, 2, 2])

  const denials = (who: string) => [
    `deny call ${who} use locks: lock/invoices`,
    `deny call ${who} manage schedules: pause report`,
    `deny call ${who} manage jobs: cancel ${job}`,
    `deny voters.change ${who} web`,
  ]
  expect(await closeAndReadAudit(web)).toEqual(expect.arrayContaining(denials('self')))
  const lines = await closeAndReadAudit(voter)
  expect(lines).toEqual(expect.arrayContaining([...denials('web'), 'allow voters.change ops ops']))
  // The first call, and the count of the rest.
  expect(lines.filter((line) => line === 'allow call ops use registers')).toHaveLength(2)
})

it('stops a running singleton when its node loses the right, but not in a dry run', async () => {
  const node = await createCluster().start('web')
  const signal = await new Promise<{ aborted: boolean }>((resolve) => {
    node.singleton('leader', (context) => resolve(context.signal))
  })
  await node.reconfigure({ access: { ...onlyOps('locks'), dryRun: true } })
  expect(signal.aborted).toBe(false)
  expect(accessCheck(node)?.detail).toMatch(/^dry run: [1-9]/)
  await node.reconfigure({ access: { ...onlyOps('locks'), dryRun: false } })
  expect(signal.aborted).toBe(true)
  await expectDenial(node.tryLock('other'), 'web')
})

it('lets an absent node catch up on gossip keys from a member without the right to change them', async () => {
  const { start } = createCluster({ gossipKeys: [generateGossipKey()], access: onlyOps('admin') })
  const [web, ops] = [await start('web'), await start('ops')]
  await settled([web, ops])
  await expectDenial(rotate(web), 'web')
  const keys = await rotate(ops)
  await ops.close()
  expect((await start('late')).gossipKeys.list()).toEqual(keys)
})

it('rotates gossip keys from a new node, after a rotation that has no endorsement', async () => {
  const { start } = createCluster({ gossipKeys: [generateGossipKey()] })
  const [web, key, access] = [await start('web'), generateGossipKey(), onlyOps('admin')]
  await rotate(web, key)
  await web.reconfigure({ access })
  const ops = await start('ops', { access, gossipKeys: [key] })
  await settled([web, ops])
  const keys = await rotate(ops)
  expect(web.gossipKeys.list()).toEqual(keys)

  // One member's rules cannot stop a forced step.
  await web.reconfigure({ access: { rules: [{ application: 'nodosum.admin', from: [] }] } })
  const { missing } = await ops.gossipKeys.install(generateGossipKey(), { force: true })
  expect(missing).toEqual([{ nodeId: 'web', code: 'ERR_NODOSUM_ACL_DENIED' }])
})

it('degrades health until a misspelled rule is corrected', async () => {
  const rules = [
    { application: 'Mail', from: [] },
    { application: 'mail', methods: ['Send'], from: [] },
  ]
  const node = await createCluster().start('web', {
    access: { rules },
    applications: [mail.implement({ send: () => {} })],
  })
  expect(accessCheck(node)).toMatchObject({
    status: 'degraded',
    detail: expect.stringMatching(/"Mail" differs.*"Send" differs/),
  })
  await node.reconfigure({ access: { rules: [{ application: 'mail', from: [] }] } })
  expect(accessCheck(node)?.status).toBe('ok')
})

it.each([
  [{ application: 'nodosum.cluster', methods: ['changekeys'] }, 'has an unknown method'],
  [{ application: 'nodosum.locks', methods: ['invoices'] }, 'does not apply'],
  [{ application: 'nodosum.jobs', verbs: ['send'] }, 'does not apply'],
])('rejects the rule %j', async (rule, problem) => {
  const error = await rejection({
    profile: 'development',
    access: { rules: [{ ...rule, from: [] }] },
  })
  expect(error.message).toContain(problem)
})
