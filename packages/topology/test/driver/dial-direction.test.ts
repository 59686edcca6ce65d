import { type BootId, parseNodeId } from '@nodosum/kernel'
import { firstContactDelayMs } from '@nodosum/kernel/internal'
import { simulatedScheduler } from '@nodosum/testkit'
import { expect, it } from 'vitest'
import { DialDirection } from '../../src/full-mesh.ts'

const [a, b, y, z] = [parseNodeId('a'), parseNodeId('b'), parseNodeId('y'), parseNodeId('z')]

/** `a` and `y` have started before node `m`, and `b` and `z` after it. */
function grown(size: number, starts: Record<string, number> = { a: 1, y: 1, m: 2, b: 3, z: 3 }) {
  const scheduler = simulatedScheduler()
  const waited: string[] = []
  const recordOf = (id: string) => ({
    bootId: id as BootId,
    ...(starts[id] !== undefined && { startedMs: starts[id] }),
  })
  const direction = new DialDirection({
    self: parseNodeId('m'),
    delayMs: (peer) => firstContactDelayMs(recordOf('m'), recordOf(peer), size),
    onWaited: (peer) => waited.push(peer),
    scheduler,
  })
  for (const peer of [a, b, y, z]) direction.appeared(peer)
  const dialed = () => [a, b, y, z].filter((peer) => direction.dials(peer))
  return { scheduler, starts, direction, waited, dialed }
}

it('dials the higher ids in a small cluster, and among members that do not say when they started', () => {
  expect(grown(8).dialed()).toEqual([y, z])
  expect(grown(50, { m: 2 }).dialed()).toEqual([y, z])
})

it('dials the earlier members of a large cluster, and a later one only if that has not dialed in time', () => {
  const { scheduler, waited, dialed } = grown(50)
  scheduler.runFor(13_000)
  expect(dialed()).toEqual([a, y])
  scheduler.runFor(2_000)
  expect(waited).toEqual([b, z])
  expect(dialed()).toEqual([a, b, y, z])
})

it('lets one of two members that have started together go first', () => {
  expect(grown(50, { a: 2, b: 2, m: 2, y: 2, z: 2 }).dialed()).toEqual([y, z])
})

it('leaves the dial to an earlier member that has restarted', () => {
  const { starts, direction, dialed } = grown(50)
  Object.assign(starts, { a: 4, y: 4 })
  for (const peer of [a, y]) direction.appeared(peer)
  expect(dialed()).toEqual([])
})
