// @module-tag ci
import { execFile } from 'node:child_process'
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, it } from 'vitest'
import { requireNamespaces } from '../../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'
import { claimDue, message } from '../src/conformance/messages.ts'
import { openSqliteStore } from '../src/index.ts'
import { ack, deadLetter, fill, retryAt, settleAll } from './fill.ts'
import { scratch } from './scratch.ts'

const bytesMax = 1_048_576
const full = { code: 'ERR_NODOSUM_STORE_FULL', details: { option: 'layers.store.bytesMax' } }
const nowMs = 1_800_000_000_000

describe('a store at bytesMax', () => {
  it.each([200, 2_100, 70_000])(
    'retries, restarts and empties with payloads of %i bytes',
    async (payloadBytes) => {
      const path = join(scratch(), 'messages.db')
      const first = await openSqliteStore(path, { bytesMax })
      const { accepted, error } = await fill(first, payloadBytes)
      expect(error).toMatchObject(full)
      expect(first.figures.bytes).toBeGreaterThan(0.9 * bytesMax)
      expect(first.figures.bytes).toBeLessThan(1.02 * bytesMax)
      expect(await settleAll(first, nowMs, retryAt(nowMs + 1))).toBe(accepted)
      await claimDue(first, {
        nowMs: nowMs + 1,
        untilMs: Number.MAX_SAFE_INTEGER,
        limit: accepted,
        bytesMax,
      })
      await first.close()
      const second = await openSqliteStore(path, { bytesMax }, nowMs + 2)
      expect(await settleAll(second, nowMs + 2, ack)).toBe(accepted)
      expect((await fill(second, payloadBytes)).accepted).toBeGreaterThan(0.95 * accepted)
      await second.close()
    },
  )

  it('rejects messages until it is below a limit that was lowered', async () => {
    const path = join(scratch(), 'messages.db')
    const first = await openSqliteStore(path, { bytesMax: 4 * bytesMax })
    const { accepted } = await fill(first, 1_000)
    await first.close()
    const second = await openSqliteStore(path, { bytesMax })
    await expect(second.append(message('early'))).rejects.toMatchObject(full)
    expect(await settleAll(second, nowMs, ack)).toBe(accepted)
    // The free pages of the larger file do not raise the limit.
    expect((await fill(second, 1_000)).accepted / accepted).toBeCloseTo(0.25, 1)
    await second.close()
  })

  it('stays bounded while every delivery fails, and requeues and purges its dead letters', async () => {
    const path = join(scratch(), 'messages.db')
    const store = await openSqliteStore(path, { bytesMax })
    const { accepted } = await fill(store, 500)
    for (let at = nowMs; at < nowMs + 5; at += 1) await settleAll(store, at, retryAt(at + 1))
    expect(await settleAll(store, nowMs + 5, deadLetter)).toBe(accepted)
    const letters = await store.deadLetters({}, { after: 0, limit: accepted })
    for (const { failures } of letters) {
      expect(failures.at(-2)?.code).toBe('ERR_NODOSUM_REMOTE_ERROR')
      expect(failures.at(-1)?.message).toMatch(/^no cup/)
    }
    await Promise.all(letters.slice(100).map((one) => store.revive(one.position, 1, 2 * nowMs)))
    expect(await settleAll(store, nowMs, deadLetter)).toBe(accepted - 100)
    await expect(store.append(message('early'))).rejects.toMatchObject(full)
    expect(await store.remove(letters.slice(0, 10).map(({ position }) => position))).toBe(10)
    expect(await store.purge({})).toBe(accepted - 10)
    await store.append(message('after'))
    await store.close()
    expect(statSync(path).size).toBeLessThan(2 * bytesMax)
  })

  it('accepts a message that replaces a stored one', async () => {
    const store = await openSqliteStore(join(scratch(), 'messages.db'), { bytesMax })
    const { accepted } = await fill(store, 1_000)
    const large = { ...message('large'), payload: new Uint8Array(50_000) }
    await expect(store.append(large)).rejects.toMatchObject(full)
    await store.append({ ...large, isReplacement: true })
    expect(store.figures.pending).toBe(accepted + 1)
    await store.close()
  })

  it('leaves expired keys to new ones while it is under half full', async () => {
    const store = await openSqliteStore(join(scratch(), 'messages.db'), { bytesMax })
    await store.recordKey(
      { application: 'shop', key: 'a', fingerprint: 'tea' },
      { nowMs, sinceMs: 0 },
    )
    await store.forgetKeys(nowMs)
    expect(await store.fingerprintOf('shop', 'a', 0)).toBe('tea')
    await store.close()
  })

  it('records idempotency keys up to a limit, and accepts messages once the keys are deleted', async () => {
    const store = await openSqliteStore(join(scratch(), 'messages.db'), { bytesMax })
    const record = (index: number): Promise<string | null> =>
      store.recordKey(
        { application: 'shop', key: `${index}`.padEnd(200), fingerprint: 'tea' },
        { nowMs, sinceMs: 0 },
      )
    const recordMany = async (): Promise<void> => {
      for (let from = 0; from < 10_000; from += 200) {
        await Promise.all(Array.from({ length: 200 }, (_, at) => record(from + at)))
      }
    }
    await expect(recordMany()).rejects.toMatchObject(full)
    expect(store.figures.bytes / bytesMax).toBeCloseTo(1.55, 1)
    expect(await record(0)).toBe('tea')
    await store.forgetKeys(nowMs - 1)
    await expect(store.append(message('early'))).rejects.toMatchObject(full)
    await store.forgetKeys(nowMs)
    await store.append(message('after'))
    await store.close()
  })
})

describe('a store on a disk that stays full', () => {
  it.each([
    ['messages', 500],
    ['messages', 600_000],
    ['another program', 300],
    ['another program and no reserve', 300],
  ])('empties when %s filled the disk, with payloads of %i bytes', async (cause, payloadBytes) => {
    requireNamespaces('mounts')
    const program = join(import.meta.dirname, 'emptying-disk.ts')
    const { stdout } = await promisify(execFile)('unshare', [
      ...['--map-root-user', '--mount', '--', process.execPath, ...packageFlags],
      ...[program, scratch(), cause, String(payloadBytes)],
    ])
    const { accepted, ...outcome } = JSON.parse(stdout)
    expect(accepted * payloadBytes).toBeGreaterThan(1_000_000)
    expect(outcome).toEqual({
      code: 'ERR_NODOSUM_STORE_FULL',
      retried: accepted,
      removed: accepted,
      left: 0,
    })
  })
})
