import { parseNodeId } from '@nodosum/kernel'
import { simulatedScheduler } from '@nodosum/testkit'
import { describe, expect, it } from 'vitest'
import type { Directory } from '../../src/ports.ts'
import { Peer } from '../../src/topics/peer.ts'
import { PeerTable } from '../../src/topics/peer-table.ts'
import type { Lost } from '../state/fake-host.ts'

const [self, a, x] = [parseNodeId('self'), parseNodeId('a'), parseNodeId('x')]
const newcomer = () => new Peer(x, 'x1', 0)

/** The table of a node whose only peer is the process `a1`. */
function setup() {
  const scheduler = simulatedScheduler()
  const members = new Map([[self, { nodeId: self, bootId: 'self1', state: 'alive' }]])
  const lost: Lost[] = []
  const gaps: string[] = []
  const directory: Partial<Directory> = {
    processes: () => [...members.values()],
    isPresent: (node) => members.get(node)?.state === 'alive',
    lost: () => lost,
  }
  const table = new PeerTable(
    { self, scheduler, directory: directory as Directory },
    {
      gap: (reason, { bootId }) =>
        gaps.push(`${bootId} ${reason} at ${scheduler.nowMs() / 1_000} s`),
      presenceChanged: () => undefined,
      refreshed: () => undefined,
    },
  )
  const change = (state: string, bootId = 'a1'): void => {
    members.set(a, { nodeId: a, bootId, state })
    table.refresh()
  }
  change('alive')
  return { scheduler, table, lost, gaps, change, peer: table.sender(a, 'a1') }
}

describe('a member', () => {
  it('causes no gap while it is only suspected', () => {
    const { table, gaps, change } = setup()
    change('suspect')
    expect(gaps).toEqual([])
    expect(table.all).toMatchObject([{ bootId: 'a1', state: 'present' }])
  })

  it('that has failed causes gaps at doubling intervals, and a last one when it returns', () => {
    const { scheduler, table, gaps, change, peer } = setup()
    peer.confirmedVersion = 3
    change('failed')
    scheduler.runFor(110_000)
    expect(table.cutOff()).toEqual([['a', 'a1', 0, false]])
    change('alive')
    scheduler.runFor(600_000)
    expect(gaps).toEqual([
      ...[0, 15, 45, 105].map((at) => `a1 failed at ${at} s`),
      'a1 back at 110 s',
    ])
    expect([table.cutOff(), peer.confirmedVersion, scheduler.pendingTimers]).toEqual([[], -1, 0])
  })

  it.each([
    [10, []],
    [5_000, ['a1 failed at 5 s']],
  ])(
    'whose port refuses connections %i ms after its failure adds the gaps %j',
    (afterMs, added) => {
      const { scheduler, table, gaps, change } = setup()
      change('failed')
      scheduler.runFor(afterMs)
      table.exited(a, 'a1')
      scheduler.runFor(60_000)
      expect(gaps).toEqual(['a1 failed at 0 s', ...added])
    },
  )

  it.each([
    ['leaves', 'left', 'a1'],
    ['restarts', 'alive', 'a2'],
  ])('that %s without signing off causes one gap, which peers learn of', (_, state, bootId) => {
    const { scheduler, table, gaps, change } = setup()
    change(state, bootId)
    scheduler.runFor(60_000)
    expect(gaps).toEqual(['a1 failed at 0 s'])
    expect(table.departuresFor(newcomer())).toEqual([['a', 'a1', 0]])
    expect(
      table.departuresFor(Object.assign(newcomer(), { confirmedRevision: table.revision })),
    ).toEqual([])
  })

  it('that has signed off causes no gap', () => {
    const { gaps, change, peer } = setup()
    peer.endedMs = 0
    change('failed')
    change('alive')
    expect(gaps).toEqual([])
  })

  it.each([true, false])(
    'that has never published causes a gap only if it may have run apart: %s',
    (mayHaveRunApart) => {
      const { scheduler, lost, gaps, change, peer } = setup()
      peer.isPublisher = false
      lost.push({ nodeId: a, bootId: 'a1', mayHaveRunApart, mayRunUntilMs: 0, isGone: false })
      change('failed')
      scheduler.runFor(60_000)
      expect(gaps).toHaveLength(mayHaveRunApart ? 1 : 0)
    },
  )

  it('that has never published causes a gap if a restart hides how it ended', () => {
    const { gaps, change, peer } = setup()
    peer.isPublisher = false
    change('alive', 'a2')
    expect(gaps).toEqual(['a1 failed at 0 s'])
  })

  it('causes one gap if only a witness knows that it has published', () => {
    const { table, lost, gaps, change, peer } = setup()
    peer.isPublisher = false
    lost.push({ nodeId: a, bootId: 'a1', mayHaveRunApart: false, mayRunUntilMs: 0, isGone: true })
    change('failed')
    table.addWitnessed(['a1'])
    table.addWitnessed(['a1'])
    expect(gaps).toEqual(['a1 failed at 0 s'])
  })

  it('is not followed after close', () => {
    const { scheduler, table, gaps, change } = setup()
    change('failed')
    table.close()
    change('alive')
    expect([gaps.length, scheduler.pendingTimers]).toEqual([1, 0])
  })
})

describe('a process that membership does not list', () => {
  it('counts as present for ten seconds after its status', () => {
    const { scheduler, table, gaps } = setup()
    table.sender(x, 'x1')
    scheduler.runFor(20_000)
    expect(gaps).toEqual(['x1 failed at 10 s'])
  })

  it('is followed for three minutes after a peer has reported it as cut off', () => {
    const { scheduler, table, gaps } = setup()
    expect([1, 2].map(() => table.addCutOff([x, 'x1', 0, false]))).toEqual([true, false])
    scheduler.runFor(600_000)
    expect(gaps).toEqual([15, 45, 105, 180].map((at) => `x1 failed at ${at} s`))
    expect(table.departuresFor(newcomer())).toEqual([])
  })

  it('causes a gap if the table of nodes shows it behind a split', () => {
    const { table, lost, gaps } = setup()
    lost.push({ nodeId: x, bootId: 'x1', mayHaveRunApart: true, mayRunUntilMs: 0, isGone: false })
    table.refresh()
    expect(gaps).toEqual(['x1 failed at 0 s'])
  })

  it('is news once when it departs, and is forgotten after five minutes', () => {
    const { scheduler, table } = setup()
    expect([x, x, a, self].map((node) => table.addDeparted(node, `${node}1`))).toEqual([
      true,
      false,
      false,
      false,
    ])
    scheduler.runFor(300_001)
    table.refresh()
    expect(table.all).toMatchObject([{ bootId: 'a1', state: 'present' }])
  })

  it('can still send a status after a flood of reports, until the table is full', () => {
    const { table } = setup()
    for (let boot = 0; boot < 2_000; boot++) table.addCutOff([x, `lost${boot}`, 0, false])
    for (let boot = 0; boot < 256; boot++) table.sender(x, `new${boot}`)
    expect(() => table.sender(x, 'last')).toThrow('too many unknown processes')
    expect(table.cutOff()).toHaveLength(128)
  })
})
