import type { NetworkInterfaceInfo } from 'node:os'
import { describe, expect, it } from 'vitest'
import { defaultListenHost, familyProblem } from '../../src/adapters/own-hosts.ts'

const v4 = { family: 'IPv4', address: '10.0.0.1', internal: false } as NetworkInterfaceInfo
const v6 = { family: 'IPv6', address: 'fd00::1', internal: false } as NetworkInterfaceInfo
const lo = [v4, v6].map((one) => ({ ...one, internal: true }))

describe('a node listens by default', () => {
  it.each([
    ['on 0.0.0.0 with IPv4 and IPv6', { lo, eth0: [v4, v6] }, '0.0.0.0'],
    ['on 0.0.0.0 with IPv4 only', { lo, eth0: [v4] }, '0.0.0.0'],
    ['on 0.0.0.0 without a network', { lo }, '0.0.0.0'],
    ['on :: with IPv6 only', { lo, eth0: [v6] }, '::'],
  ] as const)('%s', (_, interfaces, host) => {
    expect(defaultListenHost(interfaces as never)).toBe(host)
  })
})

describe('an address of the other family', () => {
  const both = [
    { host: '10.0.0.1', port: 1 },
    { host: 'fd00::1', port: 2 },
  ]

  it.each([
    ['0.0.0.0', '[fd00::1]:2 is an IPv6 address, but listen.host is 0.0.0.0, which is only IPv4'],
    ['fd00::2', '10.0.0.1:1 is an IPv4 address, but listen.host is fd00::2, which is only IPv6'],
  ])('is a problem for %s', (host, text) => {
    expect(familyProblem(host, both)).toContain(text)
  })

  it('is not a problem for ::', () => expect(familyProblem('::', both)).toBeNull())
})
