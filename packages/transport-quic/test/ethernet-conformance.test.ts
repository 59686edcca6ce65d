// @module-tag release
import { describe, expect, it } from 'vitest'
import { requireAbilities } from '../../../tools/test-support/src/system-programs.ts'
import { failuresOnEthernet } from '../../transport/test/conformance/ethernet-link.ts'

const program = new URL('./ethernet-process.ts', import.meta.url)

describe('QUIC on a link with an MTU of 1,500', { timeout: 300_000 }, () => {
  it.for(['two-way', 'suite'] as const)('passes the %s tests', async (tests, { signal }) => {
    requireAbilities('binding of QUIC')
    expect(await failuresOnEthernet({ program, harness: 'QUIC', tests, signal })).toEqual([])
  })
})
