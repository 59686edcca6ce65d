// @module-tag ci
import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { StoredMessage as Kept, KeyProvider, MessageStore } from '@nodosum/kernel'
import { describe, expect, it, onTestFinished } from 'vitest'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { openOutbox } from '../../jobs/src/index.ts'
import { claimDue, message, text } from '../src/conformance/messages.ts'
import {
  createPostgresTables,
  encryptedStore,
  openSqliteStore,
  postgresStore,
} from '../src/index.ts'
import { scratch } from './scratch.ts'

/** A key provider whose keys a test can remove, replace and rotate. */
class Keys implements KeyProvider {
  readonly secrets = new Map([['k1', randomBytes(32)]])
  currentId = 'k1'
  asked = 0

  current() {
    return { id: this.currentId, secret: this.secrets.get(this.currentId) as Uint8Array }
  }

  async byId(id: string) {
    this.asked += 1
    return this.secrets.get(id) ?? null
  }
}

const wanted = { nowMs: 50, untilMs: 1_000, limit: 10, bytesMax: 1_000 }
const placement = { route: '', priority: 0, isRunning: false }
const job = (id: string) => ({
  ...message(id),
  dueMs: 0,
  expiresMs: Date.now() + 3_600_000,
  placement,
})
const queue = { application: 'shop', route: '' }
const failure = { atMs: 60, code: 'ERR_NODOSUM_REMOTE_ERROR', message: 'planted failure' }

/** Returns a function that reopens the same file, as a new process would. */
function reopened(): (keys: KeyProvider | null, sender?: string) => Promise<MessageStore> {
  const path = join(scratch(), 'messages.db')
  let last: MessageStore | null = null
  onTestFinished(() => last?.close())
  return async (keys, sender = 'a') => {
    await last?.close()
    last = encryptedStore(await openSqliteStore(path, {}, 0), keys, sender)
    return last
  }
}

/** Claims all due messages and returns them with the store's problem, if any. */
async function take(store: MessageStore, nowMs = 50) {
  const due = await claimDue(store, { ...wanted, nowMs, untilMs: nowMs + 1_000 })
  return due.map(({ id, payload, attempts }) => `${id}: ${text(payload)}, ${attempts}`)
}

describe('an encrypted store', () => {
  it('writes no plaintext to the file or to a backup', async () => {
    const directory = scratch()
    const open = async (keys: KeyProvider | null) =>
      encryptedStore(await openSqliteStore(join(directory, 'messages.db')), keys, 'a')
    const planted = { ...message('m1'), envelope: '{"headers":"planted header"}' }
    const work = async (store: MessageStore): Promise<void> => {
      const position = await store.append({ ...planted, payload: Buffer.from('planted payload') })
      await store.settle(position, {
        ...{ kind: 'dead', diedMs: 70, reason: failure.code, failures: [failure] },
      })
      const handled = { application: 'shop', key: `order-${position}`, fingerprint: 'planted hash' }
      await store.recordKey(handled, { nowMs: 10, sinceMs: 0 })
      await store.backUp(join(directory, `backup-${position}`))
      await store.close()
    }
    const words = (): string[] => {
      const files = readdirSync(directory).map((file) => readFileSync(join(directory, file)))
      return (
        Buffer.concat(files)
          .toString('latin1')
          .match(/planted \w+/g) ?? []
      )
    }
    await work(await open(new Keys()))
    expect(words()).toEqual([])
    // Control: without encryption, the plaintext is found.
    await work(await open(null))
    expect(new Set(words())).toEqual(
      new Set(['planted header', 'planted payload', 'planted failure', 'planted hash']),
    )
  })

  it('decrypts dead letters and idempotency fingerprints', async () => {
    const store = await reopened()(new Keys())
    const position = await store.append(message('m1'))
    await store.settle(position, {
      ...{ kind: 'dead', diedMs: 70, reason: failure.code, failures: [failure] },
    })
    expect(await store.deadLetters({}, { after: 0, limit: 10 })).toMatchObject([
      { envelope: '{"to":"ä"}', payloadBytes: 13, failures: [failure] },
    ])
    expect(text(await store.payloadOf(position))).toBe('payload of m1')
    const handled = { application: 'shop', key: 'order-1', fingerprint: 'f' }
    expect(await store.recordKey(handled, { nowMs: 10, sinceMs: 0 })).toBeNull()
    expect(await store.fingerprintOf('shop', 'order-1', 0)).toBe('f')
    expect(await store.recordKey(handled, { nowMs: 11, sinceMs: 0 })).toBe('f')
  })

  it('reads messages written without a key or with the previous key', async () => {
    const open = reopened()
    await (await open(null)).append(message('plain'))
    const keys = new Keys()
    await (await open(keys)).append(message('old'))
    keys.secrets.set('k2', randomBytes(32))
    keys.currentId = 'k2'
    const store = await open(keys, 'b')
    await store.append(message('new'))
    expect(await take(store)).toEqual([
      'plain: payload of plain, 1',
      'old: payload of old, 1',
      'new: payload of new, 1',
    ])
    expect(store.figures.problem).toBeNull()
  })

  it('keeps messages pending while their key is missing or wrong, and names the key', async () => {
    const open = reopened()
    const keys = new Keys()
    await (await open(keys)).append(message('m1'))
    const stranger = { current: () => ({ id: 'k2', secret: randomBytes(32) }), byId: () => null }
    const failing = { ...stranger, byId: () => Promise.reject(new Error('KMS is down')) }
    const cases: readonly (readonly [KeyProvider | null, string])[] = [
      [null, 'k1 (payloadKeys is not configured on this node)'],
      [stranger, 'k1 (not found in payloadKeys)'],
      [failing, 'k1 (payloadKeys.byId() failed: KMS is down)'],
      [new Keys(), 'k1 (payloadKeys returned a different key for this id)'],
    ]
    let nowMs = 0
    for (const [other, why] of cases) {
      nowMs += 20_000
      const store = await open(other)
      await store.append(message('readable'))
      const [readable, ...others] = await claimDue(store, { ...wanted, nowMs })
      expect([readable?.id, ...others]).toEqual(['readable'])
      expect(store.figures).toMatchObject({
        pending: 2,
        dead: 0,
        problem: { code: 'ERR_NODOSUM_PAYLOAD_KEY_MISSING', message: expect.stringContaining(why) },
      })
      await store.settle(Number(readable?.position), { kind: 'delivered' })
    }
    const store = await open(keys)
    expect(await take(store, nowMs + 20_000)).toEqual(['m1: payload of m1, 1'])
  })

  it('claims past the jobs whose key is missing', async () => {
    const open = reopened()
    const keyed = await open(new Keys())
    for (const id of ['a', 'b', 'c']) await keyed.append(job(id))
    const keyless = await open(null)
    await keyless.append(job('plain'))
    expect(await keyless.due({ ...wanted, queue, limit: 1 })).toMatchObject([{ id: 'plain' }])
  })

  it('delivers a job after a restart if its key was missing during a handoff', async () => {
    const open = reopened()
    const keys = new Keys()
    await (await open(keys)).append(job('a'))
    const outbox = openOutbox({ store: await open(null), deliver: () => undefined })
    await outbox.handOver(
      async () => undefined,
      () => false,
    )
    await outbox.close()
    const store = await open(keys)
    await store.queues?.poll(50)
    expect(await take(store)).toEqual(['a: payload of a, 1'])
  })

  it('dead-letters a message that was modified or swapped with another', async () => {
    const path = join(scratch(), 'messages.db')
    const keys = new Keys()
    const first = encryptedStore(await openSqliteStore(path, {}, 0), keys, 'a')
    for (const id of ['sound', 'moved', 'changed']) await first.append(message(id))
    await first.close()
    const raw = await openSqliteStore(path, {}, 0)
    const [sound, moved, changed] = (await claimDue(raw, wanted)) as [Kept, Kept, Kept]
    const payload = Uint8Array.from(changed.payload, (byte, at) => (at === 20 ? byte ^ 1 : byte))
    for (const { position } of [sound, moved, changed]) {
      await raw.settle(position, { kind: 'delivered' })
    }
    await raw.append(sound)
    await raw.append({ ...moved, envelope: sound.envelope, payload: sound.payload })
    await raw.append({ ...changed, payload })
    await raw.close()
    const store = encryptedStore(await openSqliteStore(path, {}, 0), keys, 'b')
    onTestFinished(() => store.close())
    expect((await claimDue(store, wanted)).map(({ id }) => id)).toEqual(['sound'])
    const dead = await store.deadLetters({}, { after: 0, limit: 10 })
    expect(dead.map(({ id, reason }) => [id, reason])).toEqual([
      ['moved', 'ERR_NODOSUM_STORE_CORRUPT'],
      ['changed', 'ERR_NODOSUM_STORE_CORRUPT'],
    ])
  })

  it('fetches a key once, and rejects messages that it cannot encrypt', async () => {
    const open = reopened()
    const keys = new Keys()
    const first = await open(keys)
    await Promise.all([1, 2, 3].map((id) => first.append(message(`${id}`))))
    const second = await open({
      current: () => ({ id: 'k2', secret: randomBytes(32) }),
      byId: (id) => keys.byId(id),
    })
    expect(await take(second)).toHaveLength(3)
    expect(keys.asked).toBe(1)
    for (const [current, why] of [
      [() => ({ id: 'a b', secret: randomBytes(32) }), 'without spaces'],
      [() => ({ id: 'k1', secret: randomBytes(16) }), '32 bytes'],
      [() => Promise.reject(new Error('KMS is down')), 'KMS is down'],
    ] as const) {
      const store = await open({ current, byId: () => null })
      await expect(store.append(message('m'))).rejects.toMatchObject({
        code: 'ERR_NODOSUM_PAYLOAD_KEY_MISSING',
        message: expect.stringContaining(why),
      })
    }
  })

  it('writes an envelope that is not JSON', async () => {
    const path = join(scratch(), 'messages.db')
    const store = encryptedStore(await openSqliteStore(path, {}, 0), new Keys(), 'a')
    await store.append(message('m'))
    await store.close()
    const raw = await openSqliteStore(path, {}, 0)
    onTestFinished(() => raw.close())
    const [found] = await claimDue(raw, wanted)
    expect(() => JSON.parse(String(found?.envelope))).toThrow(SyntaxError)
  })
})

describe('an encrypted store in PostgreSQL', () => {
  const server = onePostgres()

  it('leaves a job whose key is missing to other nodes, and skips it if none claims it', async () => {
    const { pool } = await server()
    const options = { schema: 'missing' }
    await createPostgresTables(pool, options)
    const open = async (keys: KeyProvider | null) =>
      encryptedStore(await postgresStore(pool, options).open(), keys, 'a')
    const [keyed, keyless] = [await open(new Keys()), await open(null)]
    onTestFinished(() => keyed.close().then(() => keyless.close()))
    const claim = (store: MessageStore, nowMs: number) =>
      store.due({ ...wanted, queue, nowMs, untilMs: 90_000, limit: 1 })

    await keyed.append(job('first'))
    for (const nowMs of [50, 550]) expect(await claim(keyless, nowMs)).toEqual([])
    expect(await claim(keyed, 550)).toMatchObject([{ id: 'first', attempts: 1 }])

    for (const id of ['second', 'third']) await keyed.append(job(id))
    await keyless.append(job('plain'))
    for (const nowMs of [2_000, 3_000, 3_000]) expect(await claim(keyless, nowMs)).toEqual([])
    expect(await claim(keyless, 3_000)).toMatchObject([{ id: 'plain' }])

    await keyed.append(job('later'))
    expect(await claim(keyless, 20_000)).toEqual([])
    expect(await claim(keyed, 20_000)).toMatchObject([{ id: 'later' }])
  })

  it('stores no plaintext, and another node with the same keys delivers the message', async () => {
    const { pool } = await server()
    await createPostgresTables(pool)
    const keys = new Keys()
    const open = async (sender: string) =>
      encryptedStore(await postgresStore(pool).open(), keys, sender)
    const [first, second] = [await open('a'), await open('b')]
    const client = await pool.connect()
    await client.query('BEGIN')
    const planted = { ...message('m1'), payload: Buffer.from('planted payload') }
    await first.append({ ...planted, envelope: '{"headers":"planted"}' }, client)
    await client.query('COMMIT')
    client.release()
    const handled = { application: 'shop', key: 'order-1', fingerprint: 'planted fingerprint' }
    // Use the real time, because old keys are deleted.
    const times = { nowMs: Date.now(), sinceMs: 0 }
    expect(await first.recordKey(handled, times, pool)).toBeNull()
    const [taken] = await claimDue(second, wanted)
    expect([taken?.envelope, text(taken?.payload)]).toEqual([
      '{"headers":"planted"}',
      'planted payload',
    ])
    await second.settle(Number(taken?.position), {
      ...{ kind: 'dead', diedMs: 70, reason: failure.code, failures: [failure] },
    })
    const { rows } = await pool.query(
      `SELECT row_to_json(d)::text || encode(payload, 'escape') AS row FROM nodosum.dead_letters d
       UNION ALL SELECT row_to_json(k)::text FROM nodosum.keys k`,
    )
    expect(rows).toHaveLength(2)
    expect(JSON.stringify(rows)).not.toContain('planted')
    expect(await first.deadLetters({}, { after: 0, limit: 10 })).toMatchObject([
      { envelope: '{"headers":"planted"}', failures: [failure], payloadBytes: 15 },
    ])
    expect(text(await first.payloadOf(Number(taken?.position)))).toBe('planted payload')
    expect(await second.fingerprintOf('shop', 'order-1', 0)).toBe('planted fingerprint')
    await Promise.all([first.close(), second.close()])
  })
})
