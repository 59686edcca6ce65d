import { expect, it } from 'vitest'
import { messagingHealth } from '../src/service/health.ts'

it('counts the contracts in use, without schedules', () => {
  const one = { errorBudget: { burn: 0 }, breakers: [] } as never
  const applications = { orders: one, news: one, 'schedule.sweep': one }
  const memory = { sheds: 'nothing' } as never
  expect(messagingHealth(applications, memory, { bytes: 0, bytesMax: 1 }).detail).toBe(
    '2 contracts in use',
  )
})
