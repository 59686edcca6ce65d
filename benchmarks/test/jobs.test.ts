import { expect, it } from 'vitest'
import { statementCounter } from '../src/jobs/counting-proxy.ts'
import { largeTenant, TenantLedger } from '../src/jobs/tenant-ledger.ts'

const message = (type: string, body: string): string =>
  `${type}\0\0\0${String.fromCharCode(4 + body.length)}${body}`

// Each has two statements, and a payload that looks like a third.
const traffic = {
  postgres: [
    message('', '\0\x03\0\0user\0Q\0\0'),
    message('Q', 'BEGIN\0'),
    message('P', '\0SELECT $1\0\0\0'),
    message('B', message('Q', '')),
    message('E', '\0\0\0\0\0'),
    message('S', ''),
  ].join(''),
  redis: '*2\r\n$3\r\nGET\r\n$6\r\n\r\n*1\r\n\r\n*1\r\n$4\r\nPING\r\n',
}

it.each(['postgres', 'redis'] as const)(
  'counts %s statements wherever a chunk ends',
  (protocol) => {
    const bytes = Buffer.from(traffic[protocol], 'latin1')
    for (let at = 0; at < bytes.length; at++) {
      const count = statementCounter(protocol)
      expect(count(bytes.subarray(0, at)) + count(bytes.subarray(at))).toBe(2)
    }
  },
)

it('a tenant may run as many jobs at once as its limit, but no more, and none twice', () => {
  const ledger = new TenantLedger()
  const span = (startNs: bigint) => ({
    id: ledger.large.reserve(1),
    tenant: largeTenant,
    startNs,
    endNs: startNs + 50n,
  })
  ledger.record([0n, 1n, 2n, 3n, 50n].map(span))
  expect(() => ledger.assertLimits()).not.toThrow()
  const fifth = span(4n)
  ledger.record([fifth])
  expect(() => ledger.assertLimits()).toThrow('5 jobs of the tenant large ran at once')
  expect(() => ledger.record([fifth])).toThrow('handled twice')
})
