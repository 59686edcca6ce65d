/** One transport per test; `npm run chaos -- exhaustion` runs both, and for longer. */
import { expect, it } from 'vitest'
import { requireAbilities, requirePrograms } from '../../tools/test-support/src/system-programs.ts'
import { checkFileExhaustion, checkMemoryPressure } from '../src/exhaustion/exhaustion-checks.ts'
import { littleMemory } from '../src/exhaustion/little-memory.ts'
import { withoutFiles } from '../src/exhaustion/without-files.ts'

requireAbilities('facts in /proc')

it('a process out of file descriptors rejects work that needs one with an error code, continues other work, and recovers', async () => {
  requirePrograms('prlimit')
  const findings = checkFileExhaustion(await withoutFiles('h2'))
  expect(findings.filter(({ isKept }) => !isKept)).toEqual([])
})

it('a process with 256 MiB rejects excess load with an error code, stays within the limit, and recovers', async () => {
  requireAbilities('binding of QUIC')
  const findings = checkMemoryPressure(await littleMemory('quic', 1_000))
  expect(findings.filter(({ isKept }) => !isKept)).toEqual([])
})
