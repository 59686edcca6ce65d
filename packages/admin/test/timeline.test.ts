import { expect, it } from 'vitest'
import { Timeline } from '../src/driver/timeline.ts'

it.each([
  ['a failed, b failed', 0],
  ['a failed, new joined, new failed', 0],
  ['a failed, b failed, a alive, b failed, a failed', 3],
  ['a failed, b restarted, b failed', 2],
  ['a suspect', undefined],
])('dates the latest failure by its first witness: %s', (seen, sinceMs) => {
  const timeline = new Timeline()
  timeline.add(
    seen.split(', ').map((text, atMs) => {
      const [by = '', kind] = text.split(' ')
      return { id: String(atMs), atMs, event: `member.${kind}`, level: 'warn', by, node: 'c', text }
    }),
  )
  expect(timeline.sinceOf('c', 'failed')).toBe(sinceMs)
})
