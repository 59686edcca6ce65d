// @module-tag ci
import { execFile } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type LogFields, type Logger, silentLogger } from '@nodosum/kernel'
import {
  anyNode,
  contract,
  generateGossipKey,
  generateSecret,
  message,
  type NodeOptions,
} from 'nodosum'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import { freePortRange } from '../../tools/test-support/src/free-ports.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'
import {
  certificateFor,
  cluster,
  rejection,
  scratch,
  startNode,
  until,
} from '../support/start-nodes.ts'

const mail = contract('mail', { welcome: message({ payload: z.string() }) })
const durably = { to: anyNode(), guarantee: 'at-least-once' } as const

async function setUp() {
  const directory = scratch()
  const temporary = scratch()
  vi.stubEnv('TMPDIR', temporary)
  onTestFinished(() => void vi.unstubAllEnvs())
  const port = await freePortRange(6)
  const events: unknown[] = []
  const record = ({ event }: LogFields): void => void events.push(event)
  const logger: Logger = { ...silentLogger, info: record, warn: record, child: () => logger }
  const options = {
    nodeId: 'web',
    secret: generateSecret(),
    listen: { host: '127.0.0.1', port },
    join: { alone: true },
    dataDirectory: join(directory, 'data'),
    layers: { membership: { joinRetryMs: 100 } },
    logger,
  }
  /** Starts a node in the environment that PM2 gives an instance. */
  const start = (instance: number, changes: Partial<NodeOptions> = {}) => {
    vi.stubEnv('pm_id', String(instance))
    return startNode({ ...options, ...changes })
  }
  const waiting = (count = 1) =>
    until(() => events.filter((event) => event === 'takeover.waiting').length >= count)
  return { directory, temporary, port, options, events, start, waiting }
}

describe('workers with one configuration', () => {
  it('get their own ids, ports and files, and find each other', async () => {
    const { directory, port, options, start } = await setUp()
    const more = { admin: { port: port + 1 }, audit: { file: join(directory, 'audit.log') } }
    const [first, second] = [await start(0, more), await start(1, more)]
    await settled([first, second])
    expect(
      [first, second].map(({ id, address, adminUrl }) => [id, address.port, adminUrl]),
    ).toEqual([
      ['web', port, `http://127.0.0.1:${port + 1}`],
      ['web-w1', port + 2, `http://127.0.0.1:${port + 3}`],
    ])
    const files = ['data/membership', 'data/worker-1/membership', 'worker-1/audit.log']
    await until(() => files.every((file) => existsSync(join(directory, file))))
    expect(await second.reconfigure({ ...options, ...more, tags: { a: 'b' } })).toEqual(['tags.a'])
  })

  it('keep the values that the program gives each of them', async () => {
    const { directory, port, start } = await setUp()
    const own = (index: number) => ({
      nodeId: `web-${index}`,
      listen: { host: '127.0.0.1', port: port + index },
      dataDirectory: join(directory, `own-${index}`),
      admin: { port: port + 2 },
    })
    await start(0, own(0))
    const { id, address, adminUrl } = await start(1, own(1))
    expect([id, address.port, adminUrl]).toEqual([
      'web-1',
      port + 1,
      `http://127.0.0.1:${port + 4}`,
    ])
    await until(() => existsSync(join(directory, 'own-1/membership')))
  })

  it('are replaced one at a time, and each successor gets the id and port of its predecessor', async () => {
    const { port, start, waiting } = await setUp()
    vi.stubEnv('kill_timeout', '600000')
    const [first, second] = [await start(0), await start(1)]
    const nextSecond = start(1)
    await waiting(1)
    const nextFirst = start(0)
    await waiting(2)
    const order: string[] = []
    const stop = async (node: typeof first): Promise<void> => {
      await node.drain({ deadlineMs: 600_000 })
      order.push(`${node.id} drained`)
      await node.close()
    }
    const started = ({ id, address }: typeof first) => order.push(`${id} at ${address.port}`)
    await Promise.all([
      stop(first),
      stop(second),
      nextFirst.then(started),
      nextSecond.then(started),
    ])
    expect(order).toEqual([
      'web-w1 drained',
      `web-w1 at ${port + 2}`,
      'web drained',
      `web at ${port}`,
    ])
  })

  it('take over the jobs of a worker that stops without a drain, and keep their delays', async () => {
    const { start, events } = await setUp()
    const handled: string[] = []
    const first = await start(0)
    await first.send(mail.welcome, 'now', durably)
    await first.send(mail.welcome, 'later', {
      ...durably,
      notBefore: new Date(Date.now() + 3_600_000),
    })
    const second = await start(1)
    await first.close()
    await until(() => events.includes('worker.adopted'))
    const applications = [mail.implement({ welcome: (text) => void handled.push(text) })]
    const third = await start(2, { applications })
    await until(() => handled.length > 0)
    await expect
      .poll(async () => (await second.jobs.list()).jobs)
      .toMatchObject([{ state: 'delayed', node: 'web-w1', attempts: 0 }])
    expect([third.id, handled]).toEqual(['web', ['now']])
  })

  it('share a certificate only if it does not name one node', async () => {
    const { directory, start } = await setUp()
    const identity = await certificateFor('web', directory)
    const own = {
      secret: undefined,
      nodeId: undefined,
      identity,
      gossipKeys: [generateGossipKey()],
    }
    const first = await start(0, own)
    await expect(start(1, own)).rejects.toMatchObject({
      code: 'ERR_NODOSUM_CONFIG_INVALID',
      message: expect.stringContaining('give each worker its own certificate'),
    })
    await first.close()
    const shared = { ...own, identity: { ...identity, match: 'cluster' } } as const
    await settled([await start(0, shared), await start(1, shared)])
  })

  it('report the conflicts that they cannot resolve', async () => {
    const { start } = await setUp()
    const nodeId = 'x'.repeat(64)
    await start(0, { nodeId })
    await expect(start(1, { nodeId })).rejects.toThrow('exceeds 64 characters')
    await expect(start(1, { voters: ['web'] })).rejects.toThrow(
      'share both nodeId and dataDirectory',
    )
    await expect(start(1, { workers: false, takeoverTimeoutMs: 0 })).rejects.toThrow('EADDRINUSE')
    await expect(start(0, { takeoverTimeoutMs: 100 })).rejects.toMatchObject({
      code: 'ERR_NODOSUM_NODE_ID_CONFLICT',
      message: expect.stringContaining(`process ${process.pid} still runs as worker 0`),
    })
  })

  it('ignore the record of an earlier process with the same PID, and start without a temporary directory', async () => {
    const { temporary, start, events } = await setUp()
    const first = await start(0)
    const file = readdirSync(temporary, { recursive: true }).at(-1) as string
    const record = readFileSync(join(temporary, file))
    await first.close()
    const stale = join(temporary, file.replace(/(\.\d+)\.\w+/, '$1.abc'))
    writeFileSync(stale, record)
    const second = await start(1)
    expect(second.id).toBe('web')
    await second.close()

    writeFileSync(stale, '')
    vi.stubEnv('TMPDIR', stale)
    expect((await start(0)).id).toBe('web')
    expect(events).toContain('worker.registry_failed')
  })

  it('start at once under node:cluster, each with its own admin port', async () => {
    const { logger: _, ...options } = (await setUp()).options
    const { stdout } = await promisify(execFile)(process.execPath, [
      ...[...packageFlags, join(import.meta.dirname, './cluster-workers.ts')],
      JSON.stringify({ ...options, cluster, admin: { port: 0 } }),
    ])
    const [one, other] = JSON.parse(stdout)
    expect([one.id, other.id].sort()).toEqual(['web', 'web-w1'])
    expect(one.adminUrl).not.toBe(other.adminUrl)
  })
})

describe('a node without a process manager', () => {
  it.each(['port', 'data directory'])(
    'waits for the %s of its predecessor, and runs its jobs',
    async (held) => {
      const { options: base, port, waiting } = await setUp()
      const options = { ...base, listen: { ...base.listen, port: held === 'port' ? port : 0 } }
      const first = await startNode(options)
      await first.send(mail.welcome, 'stored', durably)
      const handled = Promise.withResolvers<string>()
      const applications = [mail.implement({ welcome: handled.resolve })]
      const next = startNode({ ...options, applications, takeoverTimeoutMs: 100_000 })
      await waiting()
      await first.close()
      await next
      expect(await handled.promise).toBe('stored')
    },
  )

  it('stops waiting at the timeout or the signal', async () => {
    const { options } = await setUp()
    await startNode(options)
    const late = await rejection({ ...options, takeoverTimeoutMs: 100 })
    const aborted = await rejection({ ...options, signal: AbortSignal.timeout(100) })
    expect([late.code, aborted.code]).toEqual([
      'ERR_NODOSUM_LISTEN_FAILED',
      'ERR_NODOSUM_CANCELLED',
    ])
  })
})
