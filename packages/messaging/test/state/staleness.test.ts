import { describe, expect, it } from 'vitest'
import type { Claims } from '../../src/state/claims.ts'
import { Staleness } from '../../src/state/staleness.ts'
import { FakeHost, keyRanking, type Lost } from './fake-host.ts'

const ownKey = keyRanking('b', 'a', 'c')
const keyOfA = keyRanking('a', 'b', 'c')
const keyOfC = keyRanking('c', 'b', 'a')

/** Node `b`, which has an entry of its own and one that belongs to `a`. */
function setup({ stateOfA = 'alive', hasHandover = true } = {}) {
  const node = new FakeHost(['b'])
  node.set('a', stateOfA)
  const verdicts: string[] = []
  const claims = Object.fromEntries(
    ['reset', 'paused', 'doubt', 'suspend', 'accused', 'wasAway'].map((verdict) => [
      verdict,
      () => verdicts.push(verdict),
    ]),
  ) as unknown as Claims
  const { host, peers, table } = node
  const staleness = new Staleness({ host, peers, table, claims, hasHandover })
  staleness.checkView()
  verdicts.length = 0
  for (const key of [ownKey, keyOfA]) node.store(key)
  const change = (...member: Parameters<FakeHost['set']>): void => {
    staleness.memberChanged(node.set(...member))
    staleness.checkView()
  }
  return { node, staleness, verdicts, change }
}

function lost(nodeId: string, changes: Partial<Lost> = {}): Lost {
  return {
    nodeId,
    bootId: `${nodeId}1`,
    mayHaveRunApart: false,
    mayRunUntilMs: 0,
    isGone: true,
    ...changes,
  }
}

describe('a pull by a peer that counts on a member', () => {
  it.each([
    ['failed', ['a', 'b', 'c'], false],
    ['failed', ['b', 'c'], true],
    ['left', ['a', 'b', 'c'], true],
    ['alive', ['a', 'b', 'c'], true],
  ])('that is %s here, with the view %j, keeps its keys: %s', (stateOfA, view, isKept) => {
    const { node, staleness } = setup({ stateOfA })
    const moving = keyRanking('c', 'a', 'b')
    for (const key of [moving, keyOfC]) node.store(key)
    staleness.checkPeerView(view)
    expect([moving, keyOfC, ownKey].map((key) => node.has(key))).toEqual([isKept, true, true])
  })
})

describe('an absence of this node', () => {
  it.each([
    [999, 0, []],
    [1_000, 0, ['paused']],
    [0, 999, []],
    [0, 1_000, ['doubt']],
    [0, -5_000, []],
  ])(
    'for %i ms, with a wall clock jump of %i ms, leads once to %j',
    (pauseMs, jumpMs, expected) => {
      const { node, staleness, verdicts } = setup()
      node.scheduler.runFor(pauseMs)
      node.wallOffsetMs = jumpMs
      staleness.checkAbsence()
      staleness.checkAbsence()
      expect(verdicts).toEqual(expected)
    },
  )

  it('suspends the keys once when the node refutes an accusation', () => {
    const { node, staleness, verdicts } = setup()
    node.counters.refutations += 1
    staleness.checkAbsence()
    staleness.checkAbsence()
    expect(verdicts).toEqual(['accused'])
  })

  it('is passed on when membership reports it', () => {
    const { node, verdicts } = setup()
    node.reportAway()
    expect(verdicts).toEqual(['wasAway'])
  })

  it('suspends the keys when a drain is undone', () => {
    const { change, verdicts } = setup()
    change('b', 'draining')
    change('a', 'suspect')
    expect(verdicts).toEqual([])
    change('b', 'alive')
    expect(verdicts).toEqual(['suspend'])
  })
})

describe('an entry that belongs to a peer', () => {
  it.each([
    ['discarded', 'alive, failed'],
    ['discarded', 'alive, suspect, failed'],
    ['discarded', 'draining, alive, failed'],
    ['discarded', 'failed, alive'],
    ['discarded', 'failed, draining'],
    ['kept', 'alive, suspect, alive'],
    ['kept', 'alive, left'],
    ['kept', 'alive, draining, suspect, failed'],
    ['kept', 'draining, suspect, failed'],
    ['kept', 'failed, failed'],
    ['kept', 'failed, left'],
  ])('is %s after the peer was %s', (outcome, history) => {
    const [stateOfA = '', ...states] = history.split(', ')
    const { node, change } = setup({ stateOfA })
    for (const state of states) change('a', state)
    expect([node.has(ownKey), node.has(keyOfA)]).toEqual([true, outcome === 'kept'])
  })

  it.each([
    ['discarded', ['carts']],
    ['kept', ['orders']],
  ])('is %s if the peer has left and ran only %j', (outcome, applications) => {
    const { node, change } = setup()
    change('a', 'left', { applications })
    expect(node.has(keyOfA)).toBe(outcome === 'kept')
  })
})

describe('a failed peer', () => {
  it('casts doubt on the keys once when it returns', () => {
    const { change, verdicts } = setup()
    for (const state of ['failed', 'alive', 'suspect']) change('a', state)
    expect(verdicts).toEqual(['doubt'])
  })

  it('casts no doubt when it restarts', () => {
    const { change, verdicts } = setup()
    change('a', 'failed')
    change('a', 'alive', { bootId: 'a2' })
    expect(verdicts).toEqual([])
  })

  it.each([
    ['is remembered while it counts as lost', [lost('a')], ['doubt']],
    ['is forgotten otherwise', [], []],
  ])('that has left the member list %s', (_, processes, expected) => {
    const { node, change, verdicts } = setup({ stateOfA: 'failed' })
    node.members.delete('a')
    node.lost = processes
    change('c', 'alive')
    change('a', 'alive')
    expect(verdicts).toEqual(expected)
  })
})

describe('a member that joins after this node was cut off', () => {
  function cutOff(stateOfA = 'alive') {
    const all = setup({ stateOfA })
    all.change('d', 'alive')
    all.node.isCutOff = true
    all.change('a', 'failed')
    all.node.isCutOff = false
    return all
  }
  const apart = { mayHaveRunApart: true }

  it.each([
    [['reset'], 'the fate of the lost owner is unknown', []],
    [['reset'], 'the owner ran on before it ended', [lost('a', apart)]],
    [
      ['reset'],
      'another process may still run',
      [lost('a'), lost('x', { ...apart, isGone: false })],
    ],
    [[], 'the owner ended when contact did', [lost('a', { isGone: false })]],
    [[], 'only a process without keys ran on, and has ended', [lost('a'), lost('x', apart)]],
  ])('leads to %j if %s', (expected, _, processes) => {
    const { node, change, verdicts } = cutOff()
    node.lost = processes
    change('c', 'alive')
    change('e', 'alive')
    expect(verdicts).toEqual(expected)
  })

  it('resets the state if only one of two lost owners is known to have ended', () => {
    const { node, change, verdicts } = cutOff()
    change('d', 'failed')
    node.lost = [lost('a')]
    change('c', 'alive')
    expect(verdicts).toEqual(['reset'])
  })

  it('resets the state if the directory cannot tell what became of lost processes', () => {
    const { node, change, verdicts } = cutOff()
    Object.assign(node.host.environment.directory, { lost: undefined, isCutOff: undefined })
    change('c', 'alive')
    change('d', 'failed')
    expect(verdicts).toEqual(['reset'])
  })

  it('resets nothing if the lost member had drained', () => {
    const { change, verdicts } = cutOff('draining')
    change('c', 'alive')
    expect(verdicts).toEqual([])
  })

  it('is not confused with a known member that changes, or with one that has left', () => {
    const { change, verdicts } = cutOff()
    change('d', 'suspect')
    change('e', 'left')
    expect(verdicts).toEqual([])
    change('c', 'alive')
    expect(verdicts).toEqual(['reset'])
  })

  it('resets nothing for the owners that were lost in an earlier partition', () => {
    const { node, change, verdicts } = cutOff()
    change('c', 'alive')
    verdicts.length = 0
    node.isCutOff = true
    change('c', 'failed')
    node.lost = [lost('c')]
    change('e', 'alive')
    expect(verdicts).toEqual([])
  })
})

describe('a new view', () => {
  it('is reported once', () => {
    const { node, staleness } = setup({ hasHandover: false })
    for (const state of ['alive', 'suspect']) {
      node.set('c', state)
      expect([staleness.checkView(), staleness.checkView()]).toEqual([true, false])
    }
  })

  it.each([
    { hasHandover: true, hasState: true, isLocked: false, isKept: true },
    { hasHandover: true, hasState: false, isLocked: false, isKept: false },
    { hasHandover: false, hasState: true, isLocked: false, isKept: false },
    { hasHandover: false, hasState: true, isLocked: true, isKept: true },
    { hasHandover: false, hasState: false, isLocked: true, isKept: false },
  ])(
    'keeps a moved entry only if its new owner will ask for it: %j',
    ({ hasHandover, hasState, isLocked, isKept }) => {
      const { node, staleness } = setup({ hasHandover })
      const entry = node.store(keyOfC)
      if (isLocked) node.table.lock(entry)
      node.set('c', 'alive', hasState ? {} : { applications: ['carts'] })
      staleness.checkView()
      expect([ownKey, keyOfA, keyOfC].map((key) => node.has(key))).toEqual([
        true,
        hasHandover,
        isKept,
      ])
    },
  )

  it('without any owner keeps an entry that is in use', () => {
    const { node, change } = setup({ stateOfA: 'left', hasHandover: false })
    node.table.lock(node.store(keyOfC))
    change('b', 'draining')
    expect([node.has(keyOfC), node.has(ownKey)]).toEqual([true, false])
  })

  it('keeps the entries while this node has yet to announce the state', () => {
    const { node, change } = setup()
    change('b', 'alive', { applications: ['carts'] })
    expect(node.has(ownKey)).toBe(true)
  })
})
