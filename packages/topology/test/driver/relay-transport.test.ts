import { NodosumError, parseNodeId } from '@nodosum/kernel'
import { simulatedScheduler } from '@nodosum/testkit'
import { expect, it } from 'vitest'
import { DialTimes } from '../../src/core/dial-times.ts'
import { LinkUses } from '../../src/driver/link-uses.ts'
import { RelayTransport, type RelayTransportParts } from '../../src/driver/relay-transport.ts'
import { topologyOptions } from '../../src/options.ts'

/** Dials a member whose only relay is busy; returns how often that one has been asked so far. */
function dialing(isFar: boolean) {
  const scheduler = simulatedScheduler()
  let asked = 0
  const busy = new NodosumError('ERR_NODOSUM_OVERLOAD', 'it has too much to do')
  const transport = new RelayTransport({
    over: {
      kind: 'h2',
      connect: async () => {
        asked += 1
        throw new NodosumError('ERR_NODOSUM_CONNECTION_LOST', 'reset', { cause: busy })
      },
    },
    newLinks: { open: async () => ({ openTunnel: () => ({}), connection: {} }) },
    choice: { towards: () => [parseNodeId('b')], aroundCut: () => [parseNodeId('b')] },
    uses: new LinkUses(),
    times: new DialTimes(),
    isFar: () => isFar,
    doubt: () => undefined,
    options: topologyOptions.defaults(),
    scheduler,
  } as unknown as RelayTransportParts)
  const dial = async (): Promise<number> => {
    const dialed = transport.connect({ host: '10.0.0.3', port: 1 }, { peer: parseNodeId('c') })
    await expect(dialed).rejects.toMatchObject({ code: 'ERR_NODOSUM_NO_ROUTE' })
    return asked
  }
  return { scheduler, dial }
}

it('spares a busy relay for ten seconds where there is a direct way as well', async () => {
  const { scheduler, dial } = dialing(true)
  expect([await dial(), await dial()]).toEqual([1, 1])
  scheduler.runFor(10_000)
  expect(await dial()).toBe(2)
})

it('asks a busy relay again where only relays lead to the member', async () => {
  const { dial } = dialing(false)
  expect([await dial(), await dial()]).toEqual([1, 2])
})
