import { describe, expect, it } from 'vitest'
import { CatchUp } from '../../src/core/catch-up.ts'

/** Returns how many of the polls were followed by no turn. */
function deferrals(gapMs: number, packetsPerPoll: readonly number[], connections = 20): number {
  const catchUp = new CatchUp()
  catchUp.defers(0, 0, 1)
  let packets = 0
  return packetsPerPoll.filter((count, poll) => {
    packets += count
    return catchUp.defers(gapMs + poll, packets, connections)
  }).length
}

describe('the turns of connections', () => {
  it('wait until the backlog of a pause has been read', () => {
    expect(deferrals(8_000, [32, 25, 32, 3, 32, 32])).toBe(3)
  })

  it('do not wait under steady load, or with few connections', () => {
    expect([deferrals(10, [32, 32]), deferrals(8_000, [32, 32], 2)]).toEqual([0, 0])
  })

  it.each([150, 400, 1_200])(
    'are at most 4 s apart in a starved process whose polls take %i ms',
    (pollMs) => {
      const catchUp = new CatchUp()
      catchUp.defers(-8_000, 0, 1)
      let turnMs = 0
      for (let poll = 0; poll < 200; poll++) {
        expect(poll * pollMs - turnMs).toBeLessThan(4_000)
        if (!catchUp.defers(poll * pollMs, 32 * (poll + 1), 99)) turnMs = poll * pollMs
      }
    },
  )

  it('resume even if packets keep arriving', () => {
    expect(deferrals(8_000, Array(500).fill(32))).toBe(128)
  })
})
