import type { ApplicationId, NodeId } from '@nodosum/kernel'
import { describe, expect, it } from 'vitest'
import { simulatedScheduler } from '../../../testkit/src/index.ts'
import { CrashIsolation } from '../../src/workers/crash-isolation.ts'
import { HeapBudget } from '../../src/workers/heap-budget.ts'
import { heartbeatMs, type JobChannel } from '../../src/workers/job-channel.ts'
import { WorkerSlots } from '../../src/workers/worker-slots.ts'

const application = 'mail' as ApplicationId
const [a, b] = ['a', 'b'] as [NodeId, NodeId]

function worker(freeMessageSlots: number) {
  const scheduler = simulatedScheduler()
  const handlers = { application, freeMessageSlots, draining: false, hasOwnLimit: true }
  const sent: string[] = []
  const unreachable = new Set<NodeId>()
  const trySend: JobChannel['trySend'] = (to, message) => {
    if (unreachable.has(to)) return 'not-connected'
    if (message.kind === 'grant') sent.push(`${to}:${message.count}`)
    return 'accepted'
  }
  const slots: WorkerSlots = new WorkerSlots(handlers, {
    scheduler,
    channel: { trySend } as JobChannel,
    crashes: new CrashIsolation(scheduler, () => slots.schedule()),
    heap: new HeapBudget(),
    lastResort: () => false,
    isLeaving: () => false,
    countAwaiting: () => 0,
  })
  return {
    ...{ slots, scheduler, handlers, unreachable },
    want: (sender: NodeId, { isolation = 0, isWanted = true, count = 0 } = {}) =>
      slots.want(sender, { kind: 'want', application, isolation, isWanted, count }),
    /** Returns the grants since the last call. */
    grants: (afterMs = 0) => {
      scheduler.runFor(afterMs)
      return sent.splice(0).join(' ')
    },
    start: (sender: NodeId, isolation = 0) => {
      expect(slots.arrived(sender, isolation, scheduler.nowMs())).toBe(true)
      handlers.freeMessageSlots -= 1
      const finish = slots.started(isolation, true)
      return () => {
        handlers.freeMessageSlots += 1
        finish()
      }
    },
  }
}

/** A worker whose only slot is reserved for `a`, while `b` waits. */
function contended() {
  const parts = worker(1)
  parts.want(a)
  parts.want(b)
  expect(parts.grants()).toBe('a:1 b:0')
  return parts
}

describe('WorkerSlots', () => {
  it('grants one slot at first and more as jobs start, but never more than are free', () => {
    const { want, grants, start } = worker(5)
    want(a)
    for (const expected of ['a:1', 'a:3', 'a:1', '']) {
      expect(grants()).toBe(expected)
      start(a)
    }
  })

  it('grants one slot at a time while handlers block the event loop', () => {
    const { want, grants, start, scheduler } = worker(100)
    want(a)
    for (let job = 0; job < 5; job++) {
      expect(grants()).toBe('a:1')
      const finish = start(a)
      const nowMs = scheduler.nowMs()
      scheduler.nowMs = () => nowMs + 100
      finish()
    }
  })

  it('serves senders in turn', () => {
    const { grants, start } = contended()
    start(a)()
    expect(grants()).toBe('b:1')
    start(b)()
    expect(grants()).toBe('a:1')
  })

  it('admits one job for each reservation', () => {
    const { slots } = contended()
    expect([b, a, a].map((sender) => slots.arrived(sender, 0, 0))).toEqual([false, true, false])
  })

  it('takes back no more slots than a sender holds', () => {
    const { want, grants, start } = contended()
    want(a, { isWanted: false, count: 5 })
    expect(grants()).toBe('b:1')
    start(b)
    expect(grants()).toBe('')
  })

  it('passes on the slot of a sender whose session is lost', () => {
    const { slots, grants } = contended()
    slots.sessionLost(a)
    expect(grants()).toBe('b:1')
    expect(slots.arrived(a, 0, 0)).toBe(false)
  })

  it.each([
    ['is silent', 3, [b]],
    ['sends no job', 30, [a, b]],
  ])(
    'ends the reservation of a sender that %s for more than %i heartbeats',
    (_, beats, senders) => {
      const { want, grants } = contended()
      for (let beat = 0; beat <= beats; beat++) {
        for (const sender of senders) want(sender)
        expect(grants(heartbeatMs)).toBe(beat < beats ? '' : 'b:1')
      }
    },
  )

  it('reserves nothing for a sender that it cannot reach', () => {
    const { want, grants, unreachable } = worker(1)
    unreachable.add(a)
    want(a)
    grants()
    want(b)
    expect(grants()).toBe('b:1')
  })

  it('answers that it is busy while the node drains', () => {
    const { want, grants, handlers } = worker(5)
    handlers.draining = true
    want(a)
    expect(grants()).toBe('a:0')
  })

  it('lets one job queue behind plain messages that take every slot', () => {
    const { want, grants, slots } = worker(0)
    want(a)
    want(b)
    slots.crowded()
    expect(grants()).toBe('a:1 b:0')
    slots.crowded()
    expect(grants()).toBe('')
  })

  it('starts the first jobs of one crash a second apart, beside ordinary jobs', () => {
    const { want, grants, start } = worker(5)
    // A new worker would pause them.
    grants(60_000)
    want(a, { isolation: 1 })
    want(b)
    expect(grants()).toBe('a:1 b:1')
    start(a, 1)
    expect([grants(999), grants(1)]).toEqual(['', 'a:1'])
  })

  it('leaves no timer when it closes', () => {
    const { slots, scheduler } = contended()
    slots.close()
    expect(scheduler.pendingTimers).toBe(0)
  })
})
