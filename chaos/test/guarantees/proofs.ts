/** Shows that a running cluster is what its set-up claims. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { until } from './clock.ts'
import { type Cluster, connectAheadMax, leaseMs } from './cluster.ts'
import { codeOf } from './scene.ts'
import { hasVoters } from './setups.ts'
import { shop, vault } from './shop.ts'

export async function proveSetup(cluster: Cluster): Promise<void> {
  proveSize(cluster)
  // While its relay restarts, a node may connect directly. That history proves its path beforehand.
  const { history, path } = cluster.setup
  if (history !== 'rolling restart' || path !== 'relayed') await provePath(cluster)
  await proveAccess(cluster)
  await proveStore(cluster)
  await proveLocks(cluster)
}

function proveSize({ sender, setup }: Cluster): void {
  const { length } = sender.node.application('shop').nodes()
  if (setup.size === 'above connectAheadMax') expect(length).toBeGreaterThan(connectAheadMax)
  else expect(length).toBe(Number.parseInt(setup.size, 10))
}

export async function provePath(cluster: Cluster): Promise<void> {
  const {
    sender: { node },
    receiver,
    setup,
    journal,
  } = cluster
  await cluster.returnToHub()
  const to = receiver.node.id
  await node.request(shop.ask, { id: 'path' }, { to })
  expect(journal.finishedOn('path')[0] === node.id).toBe(setup.path === 'same node')
  const expected = {
    QUIC: 'quic',
    'HTTP/2': 'h2',
    relayed: 'relayed',
    'through a hub': 'hub',
    'same node': '',
  }[setup.path]
  await until(`the only connection to ${to} is "${expected}"`, () => {
    const { connections, relays } = node.metrics()
    const direct = connections.connections.filter(({ peer }) => peer === to).map(({ kind }) => kind)
    const relayed = relays.relayed.filter(({ peer }) => peer === to).map(() => 'relayed')
    const forwarded = cluster.hub === undefined ? [] : ['hub']
    return [...new Set([...direct, ...relayed, ...forwarded])].join() === expected
  })
}

async function proveAccess({ sender, receiver, setup }: Cluster): Promise<void> {
  const reply = sender.node.request(vault.echo, 'allowed', { to: receiver.node.id })
  expect(await reply.catch(codeOf)).toBe(
    setup.access === 'rules' ? 'ERR_NODOSUM_ACL_DENIED' : 'allowed',
  )
}

/** Without voters, a held lock is a row that expires by the virtual clock. */
async function proveLocks({ sender, setup, database }: Cluster): Promise<void> {
  if (database === null) return
  const startMs = Date.now()
  await using _lease = await sender.node.lock('proof')
  const { rows } = await database.query(`SELECT expires FROM nodosum.locks WHERE name = 'proof'`)
  expect(rows).toHaveLength(hasVoters(setup) ? 0 : 1)
  for (const { expires } of rows) {
    expect(Number(expires)).toBeGreaterThan(startMs + leaseMs)
    expect(Number(expires)).toBeLessThan(Date.now() + 2 * leaseMs)
  }
}

/** Stores a message that is not due yet, and searches the bytes at rest for it. */
async function proveStore(cluster: Cluster): Promise<void> {
  const { sender, setup } = cluster
  if (setup.store === 'no store')
    return expect(existsSync(join(cluster.directory, 'data'))).toBe(false)
  const secret = 'a secret at rest'
  const notBefore = new Date(Date.now() + 86_400_000)
  const messageId = await sender.node.send(
    shop.enqueue,
    { id: secret },
    { to: sender.node.id, notBefore },
  )
  const bytes = await bytesAtRest(cluster)
  expect(bytes.includes(messageId), 'the store has the message').toBe(true)
  expect(bytes.includes(secret), 'its payload is readable').toBe(setup.encryption === 'plain')
}

async function bytesAtRest(cluster: Cluster): Promise<Buffer> {
  if (cluster.database !== null) {
    const { rows } = await cluster.database.query('SELECT id, payload FROM nodosum.messages')
    return Buffer.concat(rows.flatMap(({ id, payload }) => [Buffer.from(id), payload]))
  }
  const directory = cluster.dataDirectoryOf(cluster.sender.node.id)
  const files = readdirSync(directory).filter((name) => /^messages\.db(-wal)?$/.test(name))
  return Buffer.concat(files.map((name) => readFileSync(join(directory, name))))
}
