import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect, it, onTestFinished } from 'vitest'
import { claimDue, message } from '../src/conformance/messages.ts'
import { openSqliteStore } from '../src/index.ts'
import { scratch } from './scratch.ts'

const envelope = '{"group":"é😀"}'
const claim = { id: 'job', attempts: 1, untilMs: 0 }
const all = { nowMs: 1e6, untilMs: 2e6, limit: 10, bytesMax: 1e6 }

async function replaceEnvelope(how: string, payload: Uint8Array, isDamaged: boolean) {
  const path = join(scratch(), 'messages.db')
  const first = await openSqliteStore(path)
  const position = await first.append({ ...message('job'), payload })
  await first.close()
  if (isDamaged) {
    const database = new DatabaseSync(path)
    database.exec("UPDATE messages SET payload = x'ff'")
    database.close()
  }
  const store = await openSqliteStore(path)
  onTestFinished(() => store.close())
  const failed = { envelope, claim, failures: [] }
  if (how === 'rewrite') {
    const job = { position, id: 'job', envelope, priority: 0, isDead: false }
    expect(await store.rewrite(job)).toBe(!isDamaged)
  } else if (how === 'retry')
    await store.settle(position, { ...failed, kind: 'postponed', dueMs: 1, attempts: 1 })
  else {
    await store.settle(position, { ...failed, kind: 'dead', diedMs: 1, reason: 'failed' })
    await store.revive(position, 1, 3e6)
  }
  return store
}

for (const how of ['retry', 'death', 'rewrite']) {
  it.each([0, 3])(
    `delivers a job of %i bytes whose envelope a ${how} has replaced`,
    async (size) => {
      const store = await replaceEnvelope(how, new Uint8Array(size).fill(7), false)
      expect(await claimDue(store, all)).toMatchObject([{ id: 'job', envelope }])
    },
  )

  it(`still finds a damaged payload after a ${how}`, async () => {
    const store = await replaceEnvelope(how, Uint8Array.of(7), true)
    expect(await claimDue(store, all)).toEqual([])
    expect(await store.deadLetters({}, { after: 0, limit: 10 })).toMatchObject([
      { reason: 'ERR_NODOSUM_STORE_CORRUPT' },
    ])
  })
}
