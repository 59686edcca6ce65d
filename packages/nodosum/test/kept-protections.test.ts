import { once } from 'node:events'
import { rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { silentLogger } from '@nodosum/kernel'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { certificateFor, cluster, scratch } from '../../../tests/support/start-nodes.ts'
import {
  contract,
  createNode,
  type Environment,
  generateGossipKey,
  type Node,
  type NodeOptions,
  request,
} from '../src/index.ts'

type Options = Partial<NodeOptions>

const payments = contract('payments', {
  refund: request({ input: z.number(), output: z.number() }),
})
const rules = [{ application: 'payments', from: [] }]

async function start(options: Options, env: Environment = {}): Promise<Node> {
  const base = {
    cluster,
    listen: { host: '127.0.0.1', port: 0 },
    join: { alone: true },
    identity: await certificateFor('a', scratch()),
    gossipKeys: [generateGossipKey()],
    logger: silentLogger,
    applications: [payments.implement({ refund: (cents) => cents })],
  }
  const node = await createNode({ ...base, ...options }, { env })
  onTestFinished(() => node.close())
  return node
}

const refund = (node: Node): Promise<string> =>
  node.request(payments.refund, 1).then(
    () => 'handled',
    (error) => error.code,
  )
const denied = 'ERR_NODOSUM_ACL_DENIED'

describe('a relaxation that a reload omits', () => {
  it('ends with new rules, which leave join and cli as they are', async () => {
    const node = await start({ access: { rules, dryRun: true, join: ['a'], cli: false } })
    expect(await refund(node)).toBe('handled')
    expect(await node.reconfigure({ access: { rules } })).toEqual(['access.dryRun'])
    expect(await refund(node)).toBe(denied)
  })

  it('stays while the call repeats it, or changes something else', async () => {
    const node = await start({ access: { rules, dryRun: true } })
    await node.reconfigure({ access: { rules: [...rules, ...rules], dryRun: true } })
    await node.reconfigure({ access: { join: ['a'] } })
    await node.reconfigure({ access: {}, tags: { version: '2' } })
    expect(await refund(node)).toBe('handled')
  })

  it('stays if a variable asks for it, but does not return once it has ended', async () => {
    const node = await start({}, { NODOSUM_ACCESS__DRY_RUN: 'true' })
    await node.reconfigure({ access: { rules } })
    expect(await refund(node)).toBe('handled')
    await node.reconfigure({ access: { dryRun: false } })
    await node.reconfigure({ access: { rules } })
    expect(await refund(node)).toBe(denied)
  })

  it('ends with a list of CRLs, but a stricter setting stays', async () => {
    const node = await start({ revoked: { crlRequired: false, crlEveryMs: 3_600_000 } })
    expect(await node.reconfigure({ revoked: { nodeIds: ['b'] } })).toEqual(['revoked.nodeIds'])
    expect(await node.reconfigure({ revoked: { crl: [] } })).toEqual([
      'revoked.crl',
      'revoked.crlEveryMs',
      'revoked.crlRequired',
    ])
    await node.reconfigure({ revoked: { crlEveryMs: 1_000 } })
    expect(await node.reconfigure({ revoked: { crl: [] } })).toEqual([])
  })

  it('ends with a whole identity', async () => {
    const identity = await certificateFor('a', scratch())
    const node = await start({ identity: { ...identity, watch: false } } as Options)
    expect(await node.reconfigure({ identity: { ca: identity.ca } })).toEqual([])
    expect(await node.reconfigure({ identity })).toEqual(['identity.watch'])
  })

  it('does not return with a certificate that was loading meanwhile', async () => {
    const identity = await certificateFor('a', scratch())
    const node = await start({ identity, access: { rules, dryRun: true } })
    const [asked, key] = [Promise.withResolvers<void>(), Promise.withResolvers<string>()]
    const read = (): Promise<string> => {
      asked.resolve()
      return key.promise
    }
    const loading = node.reconfigure({ identity: { key: { read } } })
    await asked.promise
    await node.reconfigure({ access: { dryRun: false } })
    key.resolve(identity.key)
    await loading
    await node.reconfigure({ access: { join: ['a'] } })
    expect(await refund(node)).toBe(denied)
  })
})

describe('a protection that a variable sets', () => {
  it.each<[string, string, Options]>([
    ['ACCESS__DRY_RUN', 'false', { access: { dryRun: true } }],
    ['ACCESS', JSON.stringify({ rules }), { access: { dryRun: true } }],
    ['ACCESS__CLI', 'false', { access: { cli: true } }],
    ['ACCESS__JOIN', 'a', { access: { join: ['*'] } }],
    ['ACCESS__RULES', JSON.stringify(rules), { access: { rules: [] } }],
    ['REVOKED__NODE_IDS', 'b', { revoked: { nodeIds: ['c'] } }],
    ['REVOKED__CRL_REQUIRED', 'true', { revoked: { crlRequired: false } }],
    ['REVOKED__CRL_EVERY_MS', '1000', { revoked: { crlEveryMs: 2_000 } }],
  ])('is not weakened: NODOSUM_%s=%s', async (name, text, changes) => {
    const node = await start({}, { [`NODOSUM_${name}`]: text })
    await expect(node.reconfigure({ ...changes, tags: { a: 'b' } })).rejects.toMatchObject({
      code: 'ERR_NODOSUM_CONFIG_INVALID',
      message: expect.stringContaining(`may protect less than NODOSUM_${name},`),
    })
    expect(node.members()[0]?.tags).toEqual({})
  })

  it('can be tightened and restored, and other options can be changed freely', async () => {
    const env = {
      NODOSUM_ACCESS__JOIN: 'a,b',
      NODOSUM_REVOKED__NODE_IDS: 'c',
      NODOSUM_CONFIG_VERSION: '1',
    }
    const node = await start({}, env)
    const tighter = { access: { join: ['a'] }, revoked: { nodeIds: ['c', 'd'] } }
    expect(await node.reconfigure(tighter)).toHaveLength(2)
    const restored = { access: { join: ['a', 'b'] }, revoked: { nodeIds: ['c'] } }
    expect(await node.reconfigure(restored)).toHaveLength(2)
    const others = { configVersion: '2', access: { rules, dryRun: true } }
    expect(await node.reconfigure(others)).toHaveLength(3)
  })

  it('follows its file, and stays while that file is gone', async () => {
    const file = join(scratch(), 'rules.json')
    writeFileSync(file, JSON.stringify(rules))
    const node = await start({}, { NODOSUM_ACCESS__RULES_FILE: file })
    const open = { access: { rules: [{ application: 'payments', from: ['a'] }] } }
    await expect(node.reconfigure(open)).rejects.toThrow('NODOSUM_ACCESS__RULES_FILE')
    rmSync(file)
    await expect(node.reconfigure(open)).rejects.toThrow('cannot be read')
    await node.reconfigure({ revoked: { nodeIds: ['b'] } })
    expect(await refund(node)).toBe(denied)
    writeFileSync(file, JSON.stringify(open.access.rules))
    await node.reconfigure(open)
    expect(await refund(node)).toBe('handled')
  })

  it('lets the known CRLs be discarded, but not by the reload of other options', async () => {
    await using server = createServer((_, response) => response.writeHead(503).end())
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const env = {
      NODOSUM_REVOKED__CRL: `http://127.0.0.1:${(server.address() as AddressInfo).port}/a.crl`,
      NODOSUM_REVOKED__CRL_REQUIRED: 'false',
    }
    const node = await start({}, env)
    const revoked = { crl: [] }
    await expect(node.reconfigure({ cluster, revoked })).rejects.toThrow('NODOSUM_REVOKED__CRL,')
    expect(await node.reconfigure({ revoked })).toEqual(['revoked.crl'])
  })
})
