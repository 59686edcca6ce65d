// @module-tag ci
/** What locks, singletons and registers do on every back end. */
import { once } from 'node:events'
import { join } from 'node:path'
import type { Node, NodeOptions } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, expectTypeOf, it, onTestFinished } from 'vitest'
import { createPostgresTables, postgresStore } from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { scratch, startNode, until } from '../support/start-nodes.ts'

type Three = [Node, Node, Node]
const ids = ['a', 'b', 'c']
const server = onePostgres()

/** Leases and poll intervals outlast a test, so every handover in it is due to a release and a hint. */
const patient = { leaseMs: 600_000, waitMaxMs: 60_000, timeoutMs: 10_000 }

async function startThree(options: (directory: string) => Partial<NodeOptions>): Promise<Three> {
  const developmentDirectory = scratch()
  const nodes = await Promise.all(
    ids.map((nodeId) =>
      startNode({
        ...{ nodeId, profile: 'development', developmentDirectory, connectAheadMax: 0 },
        ...options(join(developmentDirectory, nodeId)),
      }),
    ),
  )
  await settled(nodes)
  await until(() => nodes.every((node) => node.metrics().quorum?.vote?.isReady !== false))
  return nodes as Three
}

const backends: Record<string, (layers: NonNullable<NodeOptions['layers']>) => Promise<Three>> = {
  voters: (layers) => startThree((dataDirectory) => ({ layers, voters: ids, dataDirectory })),
  PostgreSQL: async (layers) => {
    const { pool } = await server()
    await pool.query('DROP SCHEMA IF EXISTS nodosum CASCADE')
    await createPostgresTables(pool)
    return await startThree(() => ({ layers, store: postgresStore(pool) }))
  },
  'the development directory': (layers) => startThree(() => ({ layers })),
  'a test cluster': async (layers) => {
    const cluster = await createTestCluster({ nodes: ids, options: { layers } })
    onTestFinished(() => cluster.close())
    return cluster.nodes as Three
  },
}

describe.each(Object.entries(backends))('on %s', { timeout: 28_000 }, (_name, open) => {
  const start = (quorum = {}) => open({ quorum: { ...patient, ...quorum } })

  it('contending callers hold a lock one at a time, in order, with growing tokens', async () => {
    const nodes = await start()
    const turns: { node: string; caller: number; token: number }[] = []
    let holders = 0
    const take = async (node: Node, caller: number) => {
      await using lease = await node.lock('account')
      expect(++holders).toBe(1)
      turns.push({ node: node.id, caller, token: lease.token })
      await node.register('work').get()
      holders--
    }
    const callers = Array.from({ length: 15 }, (_, caller) => caller)
    await Promise.all(nodes.flatMap((node) => callers.map((caller) => take(node, caller))))
    const tokens = turns.map(({ token }) => token)
    expect(tokens).toEqual([...new Set(tokens)].sort((one, other) => one - other))
    for (const id of ids) {
      expect(turns.filter(({ node }) => node === id).map(({ caller }) => caller)).toEqual(callers)
    }
  })

  it('tryLock takes a free lock and never a held one, whatever its name', async () => {
    const [a, b] = await start()
    const names = ['x', 'X', 'x ', 'x\0', 'x\0y', 'x%00', `'"\\$1`, '🔒'.repeat(64)]
    const tryAll = (node: Node) => Promise.all(names.map((name) => node.tryLock(name)))
    for (const holder of [a, b]) {
      const leases = await tryAll(holder)
      expect(leases.map((lease) => lease?.name)).toEqual(names)
      for (const node of [a, b]) expect(await tryAll(node)).toEqual(names.map(() => null))
      await Promise.all(leases.map(async (lease) => await lease?.release()))
    }
  })

  it('callers that list the same names in any order take turns, and the token of each name grows', async () => {
    const nodes = await start()
    const lists = [
      ['tea', 'cups'],
      ['cups', 'tea', 'cups'],
      ['pot', 'tea'],
      ['cups', 'pot'],
      ['pot'],
    ]
    const held = new Set<string>()
    const latest = new Map<string, number>()
    const take = async (node: Node, names: string[]) => {
      await using lease = await node.lock(names)
      expect(Object.keys(lease.tokens)).toEqual([...new Set(names)])
      for (const [name, token] of Object.entries(lease.tokens)) {
        expect(held).not.toContain(name)
        expect(token).toBeGreaterThan(latest.get(name) ?? 0)
        held.add(name)
        latest.set(name, token)
      }
      await node.register('work').get()
      for (const name of names) held.delete(name)
    }
    await Promise.all(nodes.flatMap((node) => lists.map((names) => take(node, names))))
  })

  it('a call for several locks keeps none if one is busy, or if it is cancelled while it waits', async () => {
    const [a, b] = await start()
    const tea = await b.lock('tea')
    expect(await a.tryLock(['tea', 'cups'])).toBeNull()
    expect(a.metrics().quorum?.held).toEqual([])
    const cancel = new AbortController()
    const waiting = a.lock(['tea', 'cups'], { signal: cancel.signal })
    await until(() => a.metrics().quorum?.held.length === 1)
    cancel.abort()
    await expect(waiting).rejects.toMatchObject({ code: 'ERR_NODOSUM_CANCELLED' })
    await tea.release()
    await using both = await b.tryLock(['tea', 'cups'])
    expect(both).not.toBeNull()
    expect(both).not.toHaveProperty('token')
    expectTypeOf(both as NonNullable<typeof both>).not.toHaveProperty('token')
    expectTypeOf(both?.tokens).toEqualTypeOf<Readonly<Record<'tea' | 'cups', number>> | undefined>()
  })

  it('a caller that waits for its last lock delays no drain, and close frees its other locks', async () => {
    const [a, b] = await start()
    await using _tea = await b.lock('tea')
    const waiting = a.lock(['tea', 'cups']).catch((error: unknown) => error)
    await until(() => a.metrics().quorum?.held.length === 1)
    expect(await a.drain({ deadlineMs: 20_000 })).toMatchObject({ complete: true })
    await a.close()
    expect(await waiting).toMatchObject({ code: 'ERR_NODOSUM_SHUT_DOWN' })
    await using cups = await b.tryLock('cups')
    expect(cups).not.toBeNull()
  })

  it('a register has one winner per version, and never repeats a version after an unset', async () => {
    const nodes = await start()
    const results = await Promise.all(
      nodes.map((node) => node.register('rates').compareAndSet(0, node.id)),
    )
    const winners = results.filter(({ isSet }) => isSet)
    expect(winners).toMatchObject([{ version: 1 }])
    const rates = nodes[0].register('rates')
    const reads = await Promise.all(Array.from({ length: 1_000 }, () => rates.get()))
    expect(new Set(reads.map(({ value }) => value))).toEqual(new Set([winners[0]?.value]))
    const unset = await rates.compareAndSet(1, undefined)
    expect((await rates.get()).value).toBeUndefined()
    expect(await rates.compareAndSet(unset.version, 'again')).toMatchObject({ isSet: true })
    expect(await rates.compareAndSet(1, 'stale')).toMatchObject({ isSet: false, value: 'again' })
  })

  it('a watch yields the writes of other nodes, and ends with its node', async () => {
    const [a, b] = await start()
    const seen: unknown[] = []
    const next = ['first', 'second', undefined]
    for await (const { version, value } of a.register('flag').watch()) {
      seen.push(value)
      if (next.length > 0) await b.register('flag').compareAndSet(version, next.shift())
      else void a.close()
    }
    expect(seen).toEqual([undefined, 'first', 'second', undefined])
  })

  it('signals abort as soon as a blocked event loop has outlasted the lease', async () => {
    const [a, b] = await start({ leaseMs: 500 })
    const leading = Promise.withResolvers<AbortSignal>()
    a.singleton('import', ({ signal }) => leading.resolve(signal))
    const [leader, { signal, token }] = await Promise.all([leading.promise, a.lock('invoices')])
    const several = await a.lock(['tea', 'cups'])
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 510)
    expect(several.signal.aborted).toBe(true)
    expect(leader.aborted).toBe(true)
    expect(() => signal.throwIfAborted()).toThrow('lock invoices was lost')
    await using next = await b.lock('invoices')
    expect(next.token).toBeGreaterThan(token)
  })

  it('drain waits for a holder, and close aborts it but keeps its lock until the release', async () => {
    const [a, b] = await start()
    const lease = await a.lock('invoices')
    expect(await a.drain({ deadlineMs: 100 })).toMatchObject({ complete: false })
    expect(lease.signal.aborted).toBe(false)
    const [aborted, closed] = [once(lease.signal, 'abort'), a.close()]
    await aborted
    expect(await b.tryLock('invoices')).toBeNull()
    await Promise.all([lease.release(), closed])
    await using next = await b.tryLock('invoices')
    expect(next).not.toBeNull()
  })
})
