import { randomBytes } from 'node:crypto'
import type { KeyProvider, MessageStore, Settlement, StoredMessage } from '@nodosum/kernel'
import { describe, expect, it, onTestFinished } from 'vitest'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { claimDue, message, text } from '../src/conformance/messages.ts'
import { createPostgresTables, encryptedStore, postgresStore } from '../src/index.ts'

const server = onePostgres()
const secret = randomBytes(32)
const keys: KeyProvider = { current: () => ({ id: 'k1', secret }), byId: async () => secret }

const dead: Settlement = { kind: 'dead', diedMs: 60, reason: 'ERR_NODOSUM_EXPIRED', failures: [] }
const retry: Settlement = { kind: 'postponed', dueMs: 70, attempts: 1, failures: [] }

async function execute(statement: string): Promise<void> {
  await (await server()).pool.query(statement)
}

/** Resets the tables to the state of a standby that missed every commit. */
const failOver = (): Promise<void> =>
  execute('TRUNCATE nodosum.messages, nodosum.dead_letters RESTART IDENTITY')

async function claimAll(store: MessageStore, nowMs: number): Promise<readonly StoredMessage[]> {
  const claimed = await claimDue(store, {
    nowMs,
    untilMs: nowMs + 1_000,
    limit: 10,
    bytesMax: 1_000,
  })
  return claimed.sort((one, other) => one.position - other.position)
}

async function claimOne(store: MessageStore, nowMs: number): Promise<StoredMessage> {
  const claimed = await claimAll(store, nowMs)
  expect(claimed).toHaveLength(1)
  return claimed[0] as StoredMessage
}

function settle(store: MessageStore, claimed: StoredMessage, outcome: Settlement) {
  const { position, id, attempts, dueMs } = claimed
  return store.settle(position, { ...outcome, claim: { id, attempts, untilMs: dueMs } })
}

async function deadLetterIds(store: MessageStore): Promise<string[]> {
  return (await store.deadLetters({}, { after: 0, limit: 10 })).map(({ id }) => id)
}

describe.each([
  { name: 'plain', payloadKeys: null },
  { name: 'encrypted', payloadKeys: keys },
])('a $name store in PostgreSQL', ({ payloadKeys }) => {
  async function open(): Promise<MessageStore> {
    const { pool } = await server()
    await createPostgresTables(pool)
    await failOver()
    const store = encryptedStore(await postgresStore(pool).open(), payloadKeys, 'a')
    onTestFinished(() => store.close())
    return store
  }

  it('does not settle a different message that reused the position after a failover', async () => {
    const store = await open()
    await store.append(message('old'))
    const old = await claimOne(store, 50)
    await failOver()
    expect(await store.append(message('new'))).toBe(old.position)
    const current = await claimOne(store, 50)
    for (const outcome of [retry, dead, { kind: 'delivered' } as const]) {
      expect(await settle(store, old, outcome), outcome.kind).toBe(false)
    }
    expect(await settle(store, current, { kind: 'delivered' })).toBe(true)
  })

  it('does not read, requeue or delete a different dead letter that reused the position', async () => {
    const store = await open()
    const position = await store.append(message('old'))
    await store.settle(position, dead)
    expect(await deadLetterIds(store)).toEqual(['old'])
    await failOver()
    await store.settle(await store.append(message('new')), dead)
    expect(await store.payloadOf(position, 'old')).toBeNull()
    expect(await store.revive(position, 0, 9_000, 'old')).toBe(false)
    expect(await store.remove([position], ['old'])).toBe(0)
    expect(text(await store.payloadOf(position))).toBe('payload of new')
    expect(await store.remove([position], ['new'])).toBe(1)
  })

  it('keeps dead letters and messages apart after a restore without the sequence', async () => {
    const store = await open()
    const position = await store.append(message('old'))
    await store.settle(position, dead)
    await execute('ALTER TABLE nodosum.messages ALTER position RESTART')
    await store.settle(await store.append(message('new')), dead)
    expect(await deadLetterIds(store)).toEqual(['old', 'new'])
    await execute('ALTER TABLE nodosum.messages ALTER position RESTART')
    expect(await store.append(message('newer'))).toBe(position)
    expect(await store.revive(position, 0, 9_000, 'old')).toBe(true)
    const payloads = (await claimAll(store, 50)).map(({ payload }) => text(payload))
    expect(payloads).toEqual(['payload of newer', 'payload of old'])
  })

  it('allows only an ack from a claim whose lease was taken over', async () => {
    const store = await open()
    await store.append(message('a'))
    const lost = await claimOne(store, 50)
    const second = await claimOne(store, 2_000)
    expect(await settle(store, lost, retry)).toBe(false)
    // The third claim has the same attempts as the first.
    await settle(store, second, { ...retry, attempts: 0 })
    expect((await claimOne(store, 2_100)).attempts).toBe(lost.attempts)
    expect(await settle(store, lost, retry)).toBe(false)
    expect(await settle(store, lost, dead)).toBe(false)
    expect(await settle(store, lost, { kind: 'delivered' })).toBe(true)
  })
})
