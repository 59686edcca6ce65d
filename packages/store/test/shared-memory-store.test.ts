import { expect, it } from 'vitest'
import { message } from '../src/conformance/messages.ts'
import { sharedMemoryStore } from '../src/memory/memory-store.ts'

it.each([
  ['lost', true],
  ['any', false],
])("a rescuer's write to a running job of the route %s applies: %s", async (route, isApplied) => {
  const store = await sharedMemoryStore(30_000)(() => false).open()
  const placement = { route, priority: 0, isRunning: true }
  const job = { ...message('job'), attempts: 1, dueMs: 5, placement }
  const position = await store.append(job)
  const claim = { id: job.id, attempts: 1, untilMs: 9, isRunning: true, isLost: true } as const
  const death = { kind: 'dead', diedMs: 6, reason: 'crash', failures: [] } as const
  expect(await store.settle(position, { ...death, claim })).toBe(isApplied)
})
