import type { Scheduler } from '@nodosum/kernel'
import { describe, expect, it } from 'vitest'
import { FlushQueue } from '../../src/driver/flush-queue.ts'
import { connected, settle, type TestNode, type TestWorld, until, write } from '../nodes.ts'

/** One turn of the event loop, callback by callback. */
function turn() {
  const sent: string[] = []
  const soon: (() => void)[] = []
  const atEnd: (() => void)[] = []
  let written: string[] = []
  const queue = new FlushQueue({
    soon: (run: () => void) => soon.push(run),
    immediate: (run: () => void) => atEnd.push(run),
  } as unknown as Scheduler)
  const session = {
    flush() {
      if (written.length > 0) sent.push(written.join(' '))
      written = []
    },
  }
  return {
    sent,
    queue,
    callback(...messages: string[]) {
      for (const message of messages) {
        written.push(message)
        queue.add(session)
      }
      for (const run of soon.splice(0)) run()
    },
    end() {
      for (const run of atEnd.splice(0)) run()
    },
  }
}

describe('FlushQueue', () => {
  it('flushes the first write of a turn after its callback, and the rest at the end', () => {
    const { sent, callback, end } = turn()
    callback('one', 'two')
    expect(sent).toEqual(['one two'])
    callback('three')
    callback('four')
    expect(sent).toEqual(['one two'])
    end()
    expect(sent).toEqual(['one two', 'three four'])
    callback('five')
    expect(sent).toEqual(['one two', 'three four', 'five'])
  })

  it("flushes each session's first write of a turn after its callback", () => {
    const { sent, queue, callback } = turn()
    callback('one')
    for (const name of ['second peer', 'third peer']) {
      queue.add({ flush: () => sent.push(name) })
      callback()
    }
    expect(sent).toEqual(['one', 'second peer', 'third peer'])
  })

  it('flushes a reply to incoming data before the end of the turn', () => {
    const { sent, queue, callback } = turn()
    callback('question')
    queue.arrived()
    callback('answer', 'answer')
    queue.arrived()
    callback('answer')
    expect(sent).toEqual(['question', 'answer answer', 'answer'])
  })

  it('flushes the writes that follow a reply in the same turn', () => {
    const { sent, queue, callback, end } = turn()
    queue.arrived()
    callback('answer')
    callback('one')
    callback('two')
    callback('three')
    end()
    expect(sent).toEqual(['answer', 'one', 'two three'])
  })
})

describe('a session', () => {
  /** Whether a write now is flushed before the end of the turn. */
  async function isPrompt(world: TestWorld, { session }: TestNode): Promise<boolean> {
    const soon: (() => void)[] = []
    Object.assign(world.scheduler, { soon: (run: () => void) => soon.push(run) })
    write(session, session.control, 'hello')
    Object.assign(world.scheduler, { soon: undefined })
    for (const run of soon) run()
    await settle()
    return soon.length > 0
  }

  it('with bulk traffic flushes at the end of the turn at both ends, until it is quiet again', async () => {
    const { world, a, b } = await connected()
    const lane = a.session.openLane('messages', 'x', 'y')
    await settle()
    expect([await isPrompt(world, a), await isPrompt(world, b)]).toEqual([true, true])
    // Enough to trigger an immediate ACK.
    for (let count = 0; count < 70; count++) write(a.session, lane, 'x'.repeat(1_000))
    await until(() => b.lanes[0]?.bodies.length === 70)
    await settle()
    expect([await isPrompt(world, a), await isPrompt(world, b)]).toEqual([false, false])
    expect([await isPrompt(world, a), await isPrompt(world, b)]).toEqual([true, true])
  })
})
