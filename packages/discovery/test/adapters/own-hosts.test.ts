import { expect, it } from 'vitest'
import { defaultListenHost, ownHosts } from '../../src/adapters/own-hosts.ts'

it.each<[string, Record<string, string[]>, string[], string?]>([
  ['a container', { eth0: ['172.17.0.2', 'fe80::1'] }, ['172.17.0.2']],
  ['a link-local interface', { eth0: ['169.254.1.2'], eth1: ['10.0.0.7'] }, ['10.0.0.7']],
  ['a Docker host', { docker0: ['172.17.0.1'], eth0: ['192.0.2.1'] }, ['192.0.2.1']],
  ['a bridged host', { 'br-lan': ['10.0.0.7'] }, ['10.0.0.7']],
  ['two networks', { eth0: ['192.0.2.1'], eth1: ['10.0.0.7'] }, ['10.0.0.7', '192.0.2.1']],
  ['IPv6 with IPv4 egress', { v4if0: ['169.254.1.2'], eth0: ['fe80::1', 'fd00::7'] }, ['fd00::7']],
  ['an IPv4 socket', { eth0: ['10.0.0.7', 'fd00::7'] }, ['10.0.0.7']],
  ['a dual-stack socket', { eth0: ['10.0.0.7', 'fd00::7'] }, ['fd00::7', '10.0.0.7'], '::'],
  ['a given address', { eth0: ['10.0.0.7'] }, ['192.0.2.1'], '192.0.2.1'],
  ['no network', {}, ['127.0.0.1']],
])('a node registers reachable addresses: %s', (_, given, expected, listenHost) => {
  const interfaces = Object.fromEntries(
    Object.entries({ lo: ['127.0.0.1', '::1'], ...given }).map(([name, all]) => [
      name,
      all.map((address) => ({
        address,
        family: address.includes(':') ? 'IPv6' : 'IPv4',
        internal: name === 'lo',
      })),
    ]),
  ) as never
  expect(ownHosts(listenHost ?? defaultListenHost(interfaces), interfaces)).toEqual(expected)
})
