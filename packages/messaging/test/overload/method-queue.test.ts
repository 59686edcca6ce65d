import { expect, it } from 'vitest'
import type { HandlerPacer } from '../../src/overload/handler-pacer.ts'
import { MethodQueue, type QueuedRequest } from '../../src/overload/method-queue.ts'

it('keeps a lone request if the mean handler time fits, and demands a margin if others wait', () => {
  const slots = { lend: () => undefined, reclaim: () => undefined }
  const queue = new MethodQueue(false, {} as HandlerPacer, slots)
  const request = { timeoutMs: 1_000, untilMs: 130 } as QueuedRequest
  queue.estimate.queueFilled(0)
  for (const durationMs of [10, 190, 10, 190, 10, 190])
    queue.estimate.finished(durationMs, 0, false)
  expect(queue.accepts({ ...request, untilMs: 90 }, 0)).toBe(false)
  expect(queue.accepts(request, 0)).toBe(true)
  expect(queue.isInTime(request, 0, 0)).toBe(true)
  queue.offer({ ...request }, 0)
  expect(queue.isInTime(request, 0, 0)).toBe(false)
})
