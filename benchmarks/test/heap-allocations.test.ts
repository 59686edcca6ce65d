import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { beforeAll, describe, expect, it } from 'vitest'

const program = join(import.meta.dirname, '../src/heap-allocations.ts')

async function bytesPerMessage(of: 'messaging' | 'sessions' | 'frames'): Promise<number> {
  const args = ['-C', 'nodosum-source', program, of]
  const { stdout } = await promisify(execFile)(process.execPath, args)
  return Number(stdout)
}

describe('the bytes of the heap that a message takes', () => {
  let frames = 0

  beforeAll(async () => {
    frames = await bytesPerMessage('frames')
    // Every one of them cuts the message out of what arrived; so the figure is none that could be missing.
    expect(frames).toBeGreaterThan(50)
  }, 60_000)

  it('are no more through a session than framed by hand', async () => {
    expect(await bytesPerMessage('sessions')).toBeLessThanOrEqual(frames + 16)
  }, 60_000)

  it('are little more for a handler: no string, promise or closure', async () => {
    // About 124 for its context, and for running it in a clean asynchronous context. The smallest
    // string would add 24, and sampling errs by a few.
    expect(await bytesPerMessage('messaging')).toBeLessThanOrEqual(frames + 138)
  }, 60_000)
})
