import { setImmediate } from 'node:timers/promises'
import { expect, it, vi } from 'vitest'
import { withDeadline } from '../src/postgres/deadline.ts'

it('reports no timeout for a result that arrives in the turn of its deadline', async () => {
  const { promise, resolve } = Promise.withResolvers<string>()
  const timeoutError = vi.fn(() => new Error('late'))
  const result = withDeadline(promise, 1, timeoutError)
  setTimeout(resolve, 1, 'in time')
  // Blocks the event loop past both timers.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5)
  expect(await result).toBe('in time')
  await setImmediate()
  expect(timeoutError).not.toHaveBeenCalled()
})
