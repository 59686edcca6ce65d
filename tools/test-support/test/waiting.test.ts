import { describe, expect, it } from 'vitest'
import { statusIgnoringLoad } from '../src/machine-load.ts'
import { until } from '../src/patience.ts'
import { settled } from '../src/settled.ts'

const member = (nodeId: string, changes = {}) => ({
  nodeId,
  bootId: '1',
  state: 'alive',
  applications: ['shop'],
  ...changes,
})
const node = (id: string, members: ReturnType<typeof member>[], checkedPorts = 1) => ({
  id,
  members: () => members,
  metrics: () => ({ membership: { checkedPorts } }),
})
const [a, b] = [member('a'), member('b')]

describe('settled', () => {
  it('waits for a late member, and ignores those that have gone', async () => {
    const members = [a, member('old', { state: 'left' })]
    setImmediate(() => members.push(b))
    await settled([node('a', members)], { others: ['b'] })
    expect(members).toContain(b)
  })

  it.each([
    [node('a', [a]), 'a sees a alive'],
    [node('a', [a, b, member('c', { state: 'suspect' })]), 'a sees a alive, b alive, c suspect'],
    [node('a', [a, member('b', { bootId: '0' })]), 'the nodes see b as 0 [shop] and as 1 [shop]'],
    [node('a', [a, member('b', { applications: [] })]), 'the nodes see b as 1 [] and as 1 [shop]'],
    [node('a', [a, b], 0), 'a has not found all ports open'],
  ])('names what is missing: case %#', async (first, problem) => {
    const waiting = settled([first, node('b', [a, b])], { beforeKill: true, timeoutMs: 1 })
    await expect(waiting).rejects.toThrow(`the cluster did not settle in 1 ms: ${problem}`)
  })
})

it('until quotes a condition that stays false', async () => {
  await expect(until(async () => a === b, 1)).rejects.toThrow('a === b')
})

it.each([
  [['event-loop'], 'ok'],
  [['event-loop', 'store'], 'degraded'],
  [['store'], 'degraded'],
])('without the load of the machine, a node with problems in %j is %s', (names, expected) => {
  const status = 'degraded'
  const health = () => ({ status, checks: names.map((name) => ({ name, status })) })
  expect(statusIgnoringLoad({ health })).toBe(expected)
})
