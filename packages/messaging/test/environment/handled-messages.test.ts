import { describe, expect, it } from 'vitest'
import { HandledMessages, handledMin } from '../../src/environment/handled-messages.ts'

describe('HandledMessages', () => {
  it('does not rerun a message unless it failed', async () => {
    const handled = new HandledMessages()
    let runs = 0
    const run = (): void => {
      runs += 1
      if (runs === 1) throw new Error('not yet')
    }
    await expect(handled.once('a', run)).rejects.toThrow('not yet')
    await handled.once('a', run)
    await handled.once('a', run)
    expect(runs).toBe(2)
  })

  it('runs a message once while its handler is pending, and again if it fails', async () => {
    const handled = new HandledMessages()
    const first = Promise.withResolvers<void>()
    let runs = 0
    const run = (): Promise<void> => {
      runs += 1
      return runs === 1 ? first.promise : Promise.resolve()
    }
    const both = [handled.once('boot.1', run), handled.once('boot.1', run)]
    expect(runs).toBe(1)
    first.reject(new Error('not yet'))
    await expect(both[0]).rejects.toThrow('not yet')
    await expect(both[1]).rejects.toThrow('not yet')
    await handled.once('boot.1', run)
    await handled.once('boot.1', run)
    expect(runs).toBe(2)
  })

  it('distinguishes similar ids', () => {
    const handled = new HandledMessages()
    const ids = [
      '',
      '1',
      '11',
      '111',
      'a',
      'a1',
      'a11',
      'a12',
      'a21',
      'a:',
      'a/',
      'a0',
      'aP',
      'ap',
      'b1',
    ]
    const ran: string[] = []
    for (const id of [...ids, ...ids]) handled.once(id, () => void ran.push(id))
    expect(ran).toEqual(ids)
  })

  it('remembers at least handledMin messages, and eventually evicts older ones', () => {
    const handled = new HandledMessages()
    let count = 0
    // Each id falls in a separate group, as if the sender sent most messages to other nodes.
    const come = (): void => void handled.once(`boot.${10 * ++count}`, () => undefined)
    const runsAgain = (id: number): boolean => {
      let hasRun = false
      handled.once(`boot.${10 * id}`, () => {
        hasRun = true
      })
      return hasRun
    }
    while (count < 3 * handledMin) {
      come()
      if (count > handledMin && count % 1_000 === 0)
        expect(runsAgain(count - handledMin + 1)).toBe(false)
    }
    expect(runsAgain(1)).toBe(true)
    expect(handled.size).toBeLessThanOrEqual(2 * handledMin)
  })
})
