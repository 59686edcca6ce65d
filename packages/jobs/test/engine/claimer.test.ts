import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { simulatedScheduler } from '../../../testkit/src/index.ts'
import { Claimer, type ClaimerDependencies } from '../../src/engine/claimer.ts'

it('does not start jobs that were claimed while earlier ones were being put back', async () => {
  const scheduler = simulatedScheduler()
  const waiting = Array.from({ length: 1_000 }, (_, position) => position)
  const started: number[] = []
  let slots = 300
  let slowClaim: Promise<void> | undefined
  const due = async ({ limit }: { limit: number }) => {
    const positions = waiting.sort((a, b) => a - b).splice(0, limit)
    await slowClaim
    return positions.map((position) => ({ position, payload: new Uint8Array() }))
  }
  const acquire = (max: number) => {
    const length = Math.min(max, slots)
    slots -= length
    return Array.from({ length }, () => ({ release() {} }))
  }
  const dispatch: ClaimerDependencies['dispatch'] = async ({ position }, { slot }) => {
    if (slot !== undefined) return void started.push(position)
    waiting.push(position)
    claimer.wake('any', 1)
  }
  const dependencies = {
    ...{ scheduler, dispatch, store: { due }, nowMs: () => 0, options: { deliveringMax: 1_000 } },
    state: { claiming() {}, delivering() {}, readSucceeded() {} },
    lease: { isShared: false, untilMs: () => 1 },
    workers: { open: () => ({ mode: () => 'slots', acquire, demand() {} }) },
  }
  const claimer = new Claimer('mail', dependencies as unknown as ClaimerDependencies, () => {})
  const run = async (freeSlots: number, ms: number) => {
    slots += freeSlots
    claimer.schedule()
    for (let step = 0; step < ms; step++) {
      scheduler.runFor(1)
      await nextTurn()
    }
  }

  claimer.wake('any', 1_000)
  await run(0, 20)
  const { promise, resolve } = Promise.withResolvers<void>()
  slowClaim = promise
  // Prefetching ends and puts its jobs back, while the claim of the next ten is in flight.
  await run(10, 300)
  slots += 1_000
  resolve()
  await run(0, 50)
  expect(started).toEqual(Array.from({ length: 1_000 }, (_, position) => position))
})
