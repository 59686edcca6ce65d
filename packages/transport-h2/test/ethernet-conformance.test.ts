// @module-tag ci
import { describe, expect, it } from 'vitest'
import { failuresOnEthernet } from '../../transport/test/conformance/ethernet-link.ts'

const program = new URL('./ethernet-process.ts', import.meta.url)

describe('HTTP/2 on a link with an MTU of 1,500', { timeout: 300_000 }, () => {
  it.for(['TCP', 'byte streams'])(
    'carries bulk traffic both ways over %s, with socket buffers of 32 KiB',
    async (harness, { signal }) => {
      const run = { program, harness, signal, tcpBufferBytes: 32_768 }
      expect(await failuresOnEthernet({ ...run, tests: 'two-way' })).toEqual([])
    },
  )

  it.for([
    ['two-way', 'TCP'],
    ['suite', 'TCP with a proxy'],
  ] as const)(
    'passes the %s tests with the socket buffers of the system',
    { tags: ['release'] },
    async ([tests, harness], { signal }) => {
      expect(await failuresOnEthernet({ program, harness, tests, signal })).toEqual([])
    },
  )
})
