import { expect, it } from 'vitest'
import { RunningAttempts } from '../../src/engine/running-attempts.ts'

it.each(['abcd', 'dcba', 'bdac', 'adcb'])(
  'keeps the other attempts when they end in the order %s',
  (order) => {
    const running = new RunningAttempts()
    const attempts = new Map(
      ['a', 'b', 'c', 'd'].map((id) => [id, running.add({ id } as never, undefined)]),
    )
    for (const id of order) {
      running.remove(attempts.get(id) as never)
      attempts.delete(id)
      expect(running.all.map(({ message }) => message.id).sort()).toEqual([...attempts.keys()])
    }
  },
)
