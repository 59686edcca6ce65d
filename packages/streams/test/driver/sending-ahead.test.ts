import { NodosumError } from '@nodosum/kernel'
import { describe, expect, it } from 'vitest'
import { settle, TestWorld, until, untilLater, write } from '../nodes.ts'

describe('a new session whose dialer has not received RESUME', () => {
  async function sentAhead() {
    const world = new TestWorld()
    const [a, b] = [world.node('a'), world.node('b')]
    const session = await a.ensure('b')
    a.connection.streams[0]?.pause()
    write(session, session.openLane('messages', 'x', 'y'), 'order')
    session.flush()
    return { world, a, b, handled: () => b.lanes.flatMap(({ bodies }) => bodies) }
  }

  it('delivers data all the same', async () => {
    const { a, handled } = await sentAhead()
    await until(() => handled().length === 1)
    expect(a.session.attached?.state.peerHasResumed).toBe(false)
  })

  it.each(['before', 'after'])('delivers it once if it breaks %s it arrives', async (when) => {
    const { world, a, handled } = await sentAhead()
    if (when === 'after') await until(() => handled().length === 1)
    a.connection.cut()
    await untilLater(world, () => a.session.bufferedBytes === 0)
    expect([handled(), a.endings]).toEqual([['144/2 order'], []])
  })

  it('does not send it again to a peer that has had time to forget the session', async () => {
    const { world, a, b, handled } = await sentAhead()
    await until(() => handled().length === 1)
    const outage = new NodosumError('ERR_NODOSUM_CONNECT_TIMEOUT', 'partition')
    a.dialFails = outage
    b.dialFails = outage
    a.connection.cut()
    b.table.peerFailed(b.session.peer, true)
    await settle()
    world.scheduler.runFor(61_000)
    await until(() => b.endings.length === 1)
    a.dialFails = null
    await untilLater(world, () => a.sessions.length === 2)
    await settle()
    expect(handled()).toEqual(['144/2 order'])
    expect(a.unknown).toMatchObject([{ stream: 1, from: 1, to: 2 }])
  })
})
