// @module-tag ci
import { adminHandler, type Node } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it, onTestFinished } from 'vitest'

const heldBy = (node: Node) => node.metrics().quorum?.held.map(({ name }) => name)

async function start() {
  const options = { voters: ['c'] }
  const cluster = await createTestCluster({ nodes: ['a', 'b', 'c'], time: 'virtual', options })
  onTestFinished(() => cluster.close())
  const [a, b] = cluster.nodes as [Node, Node]
  const revoke = async (name: string) => {
    const tokens = { read: 'r'.repeat(32), operate: 'o'.repeat(32) }
    const request = new Request('http://localhost/api/v1/cluster/locks/revoke', {
      method: 'POST',
      headers: { 'content-type': 'application/json', authorization: `Bearer ${tokens.operate}` },
      body: JSON.stringify({ name }),
    })
    expect((await cluster.run(adminHandler(b, { tokens })(request))).status).toBe(200)
    await cluster.advance(100)
  }
  return { cluster, a, b, revoke }
}

it('a caller that loses a lock while it waits for another frees the rest, and starts again', async () => {
  const { cluster, a, b, revoke } = await start()
  const tea = await cluster.run(b.lock('tea'))
  const waiting = a.lock(['tea', 'pot', 'cups'])
  await cluster.advance(20_000)
  expect(heldBy(a)).toEqual(['cups', 'pot'])
  const rival = b.lock('cups')
  await cluster.advance(100)
  await revoke('cups')
  const cups = await cluster.run(rival)
  expect(heldBy(a)).toEqual([])
  await cluster.run(Promise.all([tea.release(), cups.release()]))
  const lease = await cluster.run(waiting)
  expect(lease.signal.aborted).toBe(false)
  expect(lease.tokens.cups).toBeGreaterThan(cups.token)
})

it('the loss of one lock aborts the signals, and the others stay held until the release', async () => {
  const { cluster, a, b, revoke } = await start()
  const lease = await cluster.run(a.lock(['tea', 'cups']))
  await revoke('tea')
  expect(lease.signal.reason).toMatchObject({ code: 'ERR_NODOSUM_LOCK_LOST' })
  expect(lease.stopSignal.aborted).toBe(true)
  expect(await cluster.run(b.tryLock('cups'))).toBeNull()
  await cluster.run(lease.release())
  expect(await cluster.run(b.tryLock(['tea', 'cups']))).not.toBeNull()
})

it('a drain waits for the holder of several locks, which work in flight can still take', async () => {
  const { cluster, a } = await start()
  const lease = await cluster.run(a.lock(['tea', 'cups']))
  expect(await cluster.run(a.drain({ deadlineMs: 1_000 }))).toMatchObject({ complete: false })
  const late = await cluster.run(a.lock(['pot', 'milk']))
  for (const { signal, stopSignal, release } of [lease, late]) {
    expect([signal.aborted, stopSignal.aborted]).toEqual([false, true])
    await cluster.run(release())
  }
})

it('a waiting caller fails when the voters are gone', async () => {
  const { cluster, a, b } = await start()
  await cluster.run(b.lock('tea'))
  const waiting = a.lock(['tea', 'cups']).catch((error: unknown) => error)
  await cluster.advance(1_000)
  await cluster.kill('c')
  expect(await cluster.run(waiting)).toMatchObject({ code: 'ERR_NODOSUM_NO_QUORUM' })
  expect(heldBy(a)).toEqual([])
})

it('has a token under each name as it was given', async () => {
  const { cluster, a } = await start()
  const names = ['__proto__', 'cut\ud83d', 'cut\ufffd']
  const { tokens } = await cluster.run(a.lock(names))
  expect(Object.entries(tokens)).toEqual(names.map((name) => [name, expect.any(Number)]))
})

it.each([
  ['no name', [], 'takes 1 to 1000 different names, not 0'],
  ['too many names', Array.from({ length: 1_001 }, (_, index) => `item/${index}`), 'not 1001'],
  ['a bad name', ['cups', 7], 'takes a name of 1 to 128 characters'],
])('refuses a list with %s, and takes no lock', async (_what, names, text) => {
  const { a } = await start()
  const error = { code: 'ERR_NODOSUM_CONFIG_INVALID', message: expect.stringContaining(text) }
  await expect(a.lock(names as string[])).rejects.toMatchObject(error)
  await expect(a.tryLock(names as string[])).rejects.toMatchObject(error)
  expect(heldBy(a)).toEqual([])
})
