import { describe, expect, it } from 'vitest'
import { connected, pass, settle, write } from '../nodes.ts'

describe('the measurements of a session', () => {
  it('reach the peer without counting as activity', async () => {
    const { a, b } = await connected()
    const reports: number[][] = []
    b.session.onPathReport = (report) => reports.push([...report])
    const { activity } = b.session
    a.session.reportPath(Uint8Array.of())
    a.session.reportPath(Uint8Array.of(1, 2))
    await settle()
    expect([reports, b.session.activity]).toEqual([[[], [1, 2]], activity])
  })

  it('report the next traffic once, at both ends', async () => {
    const { world, a, b } = await connected()
    const lane = a.session.openLane('messages', 'x', 'y')
    await pass(world, 1_000)
    const woken: string[] = []
    a.session.onNextActivity = () => woken.push('sender')
    b.session.onNextActivity = () => woken.push('receiver')
    await pass(world, 1_000)
    expect(woken).toEqual([])
    write(a.session, lane, 'hello')
    await pass(world, 1_000)
    expect(woken).toEqual(['sender', 'receiver'])
  })

  it('include the wait for an overdue acknowledgement, but not idle time', async () => {
    const { world, a, b } = await connected({ streams: { acknowledgeWithinMs: 50 } })
    const lane = a.session.openLane('messages', 'x', 'y')
    await pass(world, 500)
    write(a.session, lane, 'on time')
    await settle()
    await pass(world, 500)
    expect(a.session.takeSilenceMs()).toBe(0)

    b.lanes[0]?.lane.pause()
    write(a.session, lane, 'late')
    await settle()
    await pass(world, 300)
    expect([a.session.hasPausedLane, b.session.hasPausedLane]).toEqual([false, true])
    b.lanes[0]?.lane.resume()
    await settle()
    await pass(world, 100)
    expect([a.session.takeSilenceMs(), a.session.takeSilenceMs()]).toEqual([300, 0])
  })
})
