import { parseNodeId } from '@nodosum/kernel'
import { simulatedScheduler } from '@nodosum/testkit'
import { expect, it } from 'vitest'
import { DialDirection } from '../../src/full-mesh.ts'

const [a, b, y, z] = [parseNodeId('a'), parseNodeId('b'), parseNodeId('y'), parseNodeId('z')]

/** Node `m` finds `a` and `y` when it joins. A minute later, `b` and `z` join. */
function grown(size: number) {
  const scheduler = simulatedScheduler()
  const waited: string[] = []
  const direction = new DialDirection({
    self: parseNodeId('m'),
    size: () => size,
    onWaited: (peer) => waited.push(peer),
    scheduler,
  })
  for (const peer of [a, y]) direction.appeared(peer)
  scheduler.runFor(60_000)
  for (const peer of [b, z]) direction.appeared(peer)
  const dialed = () => [a, b, y, z].filter((peer) => direction.dials(peer))
  return { scheduler, direction, waited, dialed }
}

it('dials the higher ids in a small cluster', () => {
  expect(grown(32).dialed()).toEqual([y, z])
})

it('dials the earlier members of a large cluster, and a new one only if that has not dialed in time', () => {
  const { scheduler, waited, dialed } = grown(33)
  expect(dialed()).toEqual([a, y])
  scheduler.runFor(30_000)
  expect(waited).toEqual([z])
  expect(dialed()).toEqual([a, y, z])
})

it('leaves the dial to an earlier member that has restarted', () => {
  const { direction, dialed } = grown(33)
  for (const peer of [a, y]) direction.appeared(peer)
  expect(dialed()).toEqual([])
})
