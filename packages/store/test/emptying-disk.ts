/**
 * Fills a small file system, then empties the store on it across a restart, and prints the counts. Run it
 * under `unshare` with a private mount namespace: `emptying-disk.ts <directory> <what fills the disk>
 * <payload bytes>`.
 */
import { execFileSync } from 'node:child_process'
import { appendFileSync, rmSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { openSqliteStore } from '@nodosum/store'
import { claimDue, message } from '../src/conformance/messages.ts'
import { ack, deadLetter, fill, retryAt, settleAll } from './fill.ts'

const [, , directory = '', cause = '', payloadBytes = ''] = process.argv
execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=8m', 'none', directory])
const path = join(directory, 'messages.db')
const otherFile = join(directory, 'other')
const nowMs = 1_800_000_000_000
const options = cause === 'messages' ? {} : { bytesMax: 2_000_000 }

function takeFreeSpace(): void {
  if (cause === 'messages') return
  try {
    appendFileSync(otherFile, new Uint8Array(8 << 20))
  } catch {
    // Expected: the disk is now full.
  }
}

const first = await openSqliteStore(path, options)
const { accepted, error } = await fill(first, Number(payloadBytes))
takeFreeSpace()
const retried = await settleAll(first, nowMs, retryAt(nowMs + 1))
takeFreeSpace()
await claimDue(first, {
  nowMs: nowMs + 1,
  untilMs: Number.MAX_SAFE_INTEGER,
  limit: 1_024,
  bytesMax: 1e9,
})
await first.close()

// A file from an earlier release has no reserve: the store opens, and works once a little space is free.
const hasReserve = !cause.endsWith('no reserve')
if (!hasReserve) rmSync(`${path}-reserve`)
takeFreeSpace()
const second = await openSqliteStore(path, options, nowMs + 2)
if (!hasReserve) truncateSync(otherFile, statSync(otherFile).size - 300_000)
await settleAll(second, nowMs + 2, (one) => (one.position % 2 === 0 ? ack() : deadLetter(one)))
const acked = accepted - second.figures.dead - second.figures.pending
const removed = acked + (await second.purge({}))
const left = second.figures.pending + second.figures.dead
if (cause !== 'messages') rmSync(otherFile)
await second.append({ ...message('after'), payload: new Uint8Array(Number(payloadBytes)) })
await second.close()
const { code } = error as { code: string }
process.stdout.write(JSON.stringify({ code, accepted, retried, removed, left }))
