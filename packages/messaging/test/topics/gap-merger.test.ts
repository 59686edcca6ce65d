import { describe, expect, it } from 'vitest'
import { GapMerger } from '../../src/topics/gap-merger.ts'
import { FakeTopic } from './fake-topic.ts'

function setup() {
  const owner = new FakeTopic()
  const reported: string[] = []
  const { scheduler } = owner
  const subscribe = (name: string) =>
    owner.handle(
      () => undefined,
      ({ reason, nodes }) =>
        void reported.push(`${scheduler.nowMs()} ms, ${name}: ${reason} ${nodes.join()}`),
    )
  return {
    owner,
    scheduler,
    reported,
    one: subscribe('one'),
    two: subscribe('two'),
    merger: new GapMerger(owner.topic, owner.environment),
  }
}

describe('GapMerger', () => {
  it('reports the first gap after a quiet second at once, and merges the following ones', () => {
    const { merger, scheduler, reported, one } = setup()
    for (const [node, pauseMs] of [
      ['a', 100],
      ['b', 100],
      ['c', 2_300],
      ['d', 1_000],
    ] as const) {
      merger.add('failed', node, [one])
      scheduler.runFor(pauseMs)
    }
    expect(reported).toEqual([
      '0 ms, one: failed a',
      '1000 ms, one: failed b,c',
      '2500 ms, one: failed d',
    ])
    expect(scheduler.pendingTimers).toBe(0)
  })

  it('tells each subscription its own nodes, and counts and logs each reason once', () => {
    const { owner, merger, scheduler, reported, one, two } = setup()
    merger.add('failed', 'a', [one])
    merger.add('failed', 'b', [one, two])
    merger.add('back', 'a', [one])
    merger.add('denied', 'c', [])
    scheduler.runFor(0)
    expect(reported).toEqual(['0 ms, one: back a,b', '0 ms, two: failed b'])
    expect(owner.topic).toMatchObject({
      gaps: { failed: 1, back: 1, denied: 0 },
      lastRejection: null,
    })
    expect(owner.logged).toMatchObject([{ reason: 'failed' }, { reason: 'back' }])
  })

  it('ends an iterator before any later message can reach it', async () => {
    const { owner, merger } = setup()
    const iterator = owner.iterate()
    merger.add('failed', 'a', [iterator])
    await expect(iterator.next()).rejects.toMatchObject({ code: 'ERR_NODOSUM_TOPIC_GAP' })
  })

  it('reports pending gaps to the open subscriptions when it closes', () => {
    const { owner, merger, scheduler, reported, one, two } = setup()
    merger.add('denied', 'a', [one, two])
    two.close()
    merger.close()
    expect(reported).toEqual(['0 ms, one: denied a'])
    expect(owner.topic.lastRejection).toEqual({ reason: 'denied', nodes: ['a'], atMs: 0 })
    expect(scheduler.pendingTimers).toBe(0)
  })
})
