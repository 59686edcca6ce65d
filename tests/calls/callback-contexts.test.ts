// @module-tag ci
import { AsyncLocalStorage } from 'node:async_hooks'
import { randomBytes } from 'node:crypto'
import { generateGossipKey } from 'nodosum'
import { expect, it } from 'vitest'
import { certificateFor, scratch, startNode, until } from '../support/start-nodes.ts'

it('singletons, abort listeners and option providers do not inherit the async context of the triggering request', async () => {
  const tenant = new AsyncLocalStorage<string>()
  const seen = new Map<string, string[]>()
  /** Also leaks a store into the context, as tracers do. */
  const record = <Result>(callback: string, result?: Result): Result => {
    const store = tenant.getStore()
    seen.set(callback, [...(seen.get(callback) ?? []), ...(store === undefined ? [] : [store])])
    tenant.enterWith(`left by ${callback}`)
    return result as Result
  }
  const { key, ...identity } = await certificateFor('a', scratch())
  const payloadKey = { id: 'first', secret: randomBytes(32) }
  const node = await tenant.run('creator', () =>
    startNode({
      listen: { host: '127.0.0.1', port: 0 },
      join: { alone: true },
      identity: { ...identity, key: { read: async () => record('secret', key) } },
      gossipKeys: [generateGossipKey()],
      discovery: async () => record('discovery', []),
      dataDirectory: scratch(),
      voters: ['a'],
      // A new voter grants no lock for one lease period.
      layers: { quorum: { leaseMs: 2_000 } },
      payloadKeys: { current: () => record('payload key', payloadKey), byId: () => null },
    }),
  )

  await tenant.run('operator', () => node.reloadCertificates())
  const jobs = node.application('jobs').onMessage(() => record<void>('stored message'))
  await tenant.run('sender', () => jobs.send('a', 1, { guarantee: 'at-least-once' }))
  const singleton = tenant.run('starter', () =>
    node.singleton('report', ({ signal }) => {
      signal.addEventListener('abort', () => record('end of a singleton'))
      record('singleton')
    }),
  )
  await until(() => ['singleton', 'stored message', 'discovery'].every((name) => seen.has(name)))
  await tenant.run('stopper', () => singleton.stop())
  const lease = await tenant.run('holder', () => node.lock('stock'))
  lease.signal.addEventListener('abort', () => record('end of a lock'))
  await tenant.run('closer', () => node.close())

  expect(Object.fromEntries(seen)).toEqual({
    secret: [],
    discovery: [],
    'payload key': [],
    'stored message': [],
    singleton: [],
    'end of a singleton': [],
    'end of a lock': [],
  })
})
