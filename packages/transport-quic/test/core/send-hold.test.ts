import { expect, it } from 'vitest'
import { SendHold } from '../../src/core/send-hold.ts'

it.each([
  { what: 'an acknowledgement', connections: 1, dataFrom: 99, turn: 1 },
  { what: 'an acknowledgement in a backlog', connections: 9, dataFrom: 99, turn: 4 },
  { what: 'waiting data in a backlog', connections: 9, dataFrom: 0, turn: 0 },
  { what: 'a later reply in a backlog', connections: 9, dataFrom: 2, turn: 2 },
])('sends $what after $turn turns, although input keeps arriving', (given) => {
  const hold = new SendHold()
  const sends = Array.from({ length: 10 }, (_, turn) => {
    const bytes = turn >= given.dataFrom ? 10 : 0
    return !hold.continues(bytes) && !hold.starts(true, bytes, given.connections)
  })
  expect(sends.indexOf(true)).toBe(given.turn)
})
