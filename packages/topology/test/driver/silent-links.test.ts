import { parseNodeId, silentLogger } from '@nodosum/kernel'
import { simulatedScheduler } from '@nodosum/testkit'
import { expect, it } from 'vitest'
import { SilentLinks } from '../../src/driver/silent-links.ts'
import { topologyOptions } from '../../src/options.ts'

it.each([
  ['open', {}, { hosts: 6, pings: 0 }],
  ['open', { hostReprobeMs: 30_000 }, { hosts: 2, pings: 0 }],
  ['silent', {}, { hosts: 60, pings: 60 }],
] as const)(
  'a minute of reports about a host that is %s, with %o, causes %o',
  async (answer, options, expected) => {
    const scheduler = simulatedScheduler()
    const counts = { hosts: 0, pings: 0 }
    const links = new SilentLinks({
      knock: async () => {
        counts.hosts += 1
        return answer
      },
      probe: () => void counts.pings++,
      scheduler,
      options: topologyOptions.parse(options),
      logger: silentLogger,
    })
    for (let second = 0; second < 60; second++) {
      await links.report(parseNodeId('peer'))
      scheduler.runFor(1_000)
    }
    expect(counts).toEqual(expected)
  },
)
