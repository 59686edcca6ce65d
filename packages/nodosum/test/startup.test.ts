// @module-tag ci
import { join } from 'node:path'
import { type LogFields, type Logger, silentLogger } from '@nodosum/kernel'
import { openSqliteStore } from '@nodosum/store'
import { describe, expect, it, onTestFinished } from 'vitest'
import {
  certificateFor,
  cluster,
  rejection,
  scratch,
  startNode,
  until,
} from '../../../tests/support/start-nodes.ts'
import { freePorts } from '../../../tools/test-support/src/free-ports.ts'
import { statusIgnoringLoad } from '../../../tools/test-support/src/machine-load.ts'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { createNode, generateGossipKey, type NodeOptions } from '../src/index.ts'

/** Founders that know each other's addresses. */
async function founderOptions(count: number, expected: number): Promise<NodeOptions[]> {
  const directory = scratch()
  const gossipKeys = [generateGossipKey()]
  const ports = await freePorts(count)
  const seeds = ports.map((port) => `127.0.0.1:${port}`)
  return await Promise.all(
    ports.map(async (port, index) => ({
      cluster,
      logger: silentLogger,
      nodeId: `shop-${index + 1}`,
      listen: { host: '127.0.0.1', port },
      identity: await certificateFor(`shop-${index + 1}`, directory),
      gossipKeys,
      discovery: { seeds },
      join: { expect: expected },
      dataDirectory: join(directory, `data-${index}`),
      layers: { membership: { joinRetryMs: 100 } },
    })),
  )
}

it('a node that is dialed while opening its store responds over that session', async () => {
  const [one, two] = (await founderOptions(2, 2)) as [NodeOptions, NodeOptions]
  const isDialed = Promise.withResolvers<void>()
  const hear = ({ event }: LogFields): void => {
    if (event === 'session.opened') isDialed.resolve()
  }
  const logger: Logger = { ...silentLogger, debug: hear, info: hear, child: () => logger }
  const open = async () => {
    // The other founder gets no gossip from this one yet, and tries TCP.
    await isDialed.promise
    return await openSqliteStore(join(scratch(), 'messages.db'))
  }
  const nodes = await Promise.all([startNode(one), startNode({ ...two, logger, store: { open } })])
  await settled(nodes)
  const [first, second] = nodes
  second.application('echo').onRequest((text) => text)
  expect(await first.application('echo').request(second.id, 'tea')).toBe('tea')
})

describe('a node that waits for founders', () => {
  it('reports health immediately, listing present and unresponsive nodes', async () => {
    const [one, two] = (await founderOptions(2, 2)) as [NodeOptions, NodeOptions]
    const first = createNode(one)
    onTestFinished(async () => (await first).close())
    expect(first.health()).toMatchObject({ status: 'starting' })
    const missing = `127.0.0.1:${two.listen?.port}`
    const words = `1 of 2 expected nodes present (shop-1), no response from ${missing}: start the others`
    const joining = (): string =>
      first
        .health()
        .checks.map(({ detail }) => detail)
        .join('; ')
    await until(() => joining().includes(words))
    expect(first.health().status).toBe('starting')
    const second = await startNode(two)
    await settled([await first, second])
    expect(first.health()).toEqual((await first).health())
    expect(statusIgnoringLoad(first)).toBe('ok')
  })

  it('reports the wait in the log and in the error', async () => {
    const lines: [LogFields, string][] = []
    const logger: Logger = {
      ...silentLogger,
      warn: (fields, message) => void lines.push([fields, message]),
      child: () => logger,
    }
    const [one] = await founderOptions(1, 3)
    const error = await rejection({ ...one, logger, join: { expect: 3, timeoutMs: 6_000 } })
    expect(error.code).toBe('ERR_NODOSUM_JOIN_TIMEOUT')
    expect(error.message).toContain('1 of 3 expected nodes present (shop-1): start the others')
    const waiting = lines.filter(([{ event }]) => event === 'join.waiting')
    expect(waiting.map(([, message]) => message)).toEqual([
      expect.stringContaining('no cluster yet: 1 of 3 expected nodes present (shop-1)'),
    ])
  })

  it('reports failing health when createNode rejects', async () => {
    const starting = createNode({ cluster: 'not a name' } as unknown as NodeOptions)
    const error = await starting.catch((reason: Error) => reason)
    expect(starting.health()).toEqual({
      status: 'fail',
      checks: [{ name: 'node', status: 'fail', detail: (error as Error).message }],
    })
  })
})

describe('a restart of all nodes while one machine is missing', () => {
  it('re-forms the cluster from the state in the data directories', async () => {
    const plans = await founderOptions(3, 3)
    const nodes = await Promise.all(plans.map(startNode))
    await settled(nodes)
    for (const node of nodes) await node.close()
    const again = await Promise.all(plans.slice(1).map(startNode))
    await settled(again)
    const last = await startNode(plans[0] as NodeOptions)
    await settled([...again, last])
  })
})
