import { expect, it } from 'vitest'
import type { TransportKind } from '../../src/conformance/transports.ts'
import { runUpgrade } from '../../src/delivery/upgrade.ts'
import { buildRelease } from '../../src/releases.ts'

/** Declares a short run for each transport; `npm run chaos -- upgrade` uses five nodes. */
export function testUpgrade(commit: string, transports: readonly TransportKind[]): void {
  it.each(transports)(
    `a cluster of ${commit} is upgraded under load over %s, partly rolled back and upgraded again, without message loss`,
    async (transport) => {
      const result = await runUpgrade({ from: buildRelease(commit), to: null, transport, nodes: 3 })
      expect(result.problems).toEqual([])
      expect(result.counts).toMatchObject({ journals: 8, wholeViews: 3 })
      expect(result.counts.started).toBeGreaterThan(3_000)
      expect(result.counts.streamed).toBeGreaterThan(100)
    },
    300_000,
  )
}
