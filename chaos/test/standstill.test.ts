/** `npm run chaos -- standstill --seconds 10` does the same for longer. */
import { describe, expect, it } from 'vitest'
import { runStandstill } from '../src/standstill/run-standstill.ts'

describe('a process that blocks its event loop for 2 s', () => {
  it('loses no message, and neither do its peers', async () => {
    const { problems, reports } = await runStandstill(2_000)
    expect(problems).toEqual([])
    for (const { sent, refused } of Object.values(reports)) {
      expect(refused).toEqual({})
      expect(Object.values(sent)[0]).toBeGreaterThan(1_000)
    }
  })
})
