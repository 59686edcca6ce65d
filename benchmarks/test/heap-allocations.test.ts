// @module-tag alone
// A starved process reads its scheduler statistics, which allocates.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { beforeAll, describe, expect, it } from 'vitest'

const program = join(import.meta.dirname, '../src/heap-allocations.ts')

async function bytesPerMessage(of: string): Promise<number> {
  // On a busy machine, a background thread would deliver the optimized code at any time.
  const args = ['--single-threaded', '-C', 'nodosum-source', program, of]
  const { stdout } = await promisify(execFile)(process.execPath, args)
  return Number(stdout)
}

describe('heap allocations per message', () => {
  let frames = 0

  beforeAll(async () => {
    frames = await bytesPerMessage('frames')
    // Every subject slices the message out of the received bytes, so a working measurement is never near
    // zero.
    expect(frames).toBeGreaterThan(50)
  }, 60_000)

  it('are no higher through a session than with manual framing', async () => {
    expect(await bytesPerMessage('sessions')).toBeLessThanOrEqual(frames + 16)
  })

  it('are only slightly higher with a handler: no string, promise or closure', async () => {
    // About 122 bytes for the handler context and for running it in a clean async context. The smallest
    // string would add 24, and the sampling error is about one byte.
    expect(await bytesPerMessage('messaging')).toBeLessThanOrEqual(frames + 138)
  })

  // The budgets are at most a tenth above the measured bytes, which include the decoded and validated objects.
  it.each([
    ['typed-send', 2_620],
    ['typed-request', 5_700],
  ])('of a %s between whole nodes are at most %i bytes', async (subject, budget) => {
    const bytes = await bytesPerMessage(subject)
    expect(bytes).toBeGreaterThan(frames)
    expect(bytes).toBeLessThanOrEqual(budget)
  })
})
