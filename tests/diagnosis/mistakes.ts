import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { requireNodeVersion } from '../../packages/nodosum/src/config/node-version.ts'
import { generateGossipKey } from '../../packages/nodosum/src/index.ts'
import { certificateFor, scratch } from '../support/start-nodes.ts'
import { calls } from './mistaken-calls.ts'
import {
  environment,
  file,
  identityOf,
  joiner,
  type Mistake,
  start,
  testKey,
} from './mistaken-nodes.ts'

const dayMs = 86_400_000

const configuration: readonly Mistake[] = [
  {
    mistake: 'an option that does not exist',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['clusterr: unknown key', "did you mean 'cluster'?"],
    make: () => start({ clusterr: 'shop' }),
  },
  {
    mistake: 'a layer option without its unit',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['layers.messaging.sendTimeout: unknown key', "did you mean 'sendTimeoutMs'?"],
    make: () => start({ layers: { messaging: { sendTimeout: 500 } } }),
  },
  {
    mistake: 'a duration given as a string',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['join.timeoutMs: expected a whole number of ms from 100 to 3,600,000', 'got "30s"'],
    make: () => start({ join: { alone: true, timeoutMs: '30s' } }),
  },
  {
    mistake: 'no cluster name',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['cluster: required and missing', 'expected a string'],
    make: () => start({ cluster: undefined }),
  },
  {
    mistake: 'a cluster name with spaces',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['cluster: cluster name:', '1 to 64 characters of A-Z a-z 0-9 . _ -'],
    make: () => start({ cluster: 'our shop' }),
  },
  {
    mistake: 'a node id that begins with a dash',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['nodeId: node id:', 'not beginning with a dash'],
    make: () => start({ nodeId: '-shop' }),
  },
  {
    mistake: 'no certificate, gossip key or seeds',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['identity: required and missing', 'profile: "development"'],
    make: () => start({ identity: undefined, gossipKeys: undefined, join: {} }),
  },
  {
    mistake: 'no discovery',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['discovery: required and missing', 'join.alone: true for a cluster of one'],
    make: () => start({ join: {} }),
  },
  {
    mistake: 'a profile that does not exist',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['profile: expected', '"development"'],
    make: () => start({ profile: 'huge' }),
  },
  {
    mistake: 'custom certificates in profile development',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['identity: profile development generates its own', 'set profile small'],
    make: () => start({ profile: 'development', developmentDirectory: scratch() }),
  },
  {
    mistake: 'seeds as an array instead of an object',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['discovery: expected', '{ seeds: ["10.0.0.1:6969"] }'],
    make: () => start({ discovery: ['10.0.0.1:6969'] }),
  },
  {
    mistake: 'an IPv6 seed without brackets',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['fd00::1:6969', '[fd00::1]:6969'],
    make: () => start({ discovery: { seeds: ['fd00::1:6969'] } }),
  },
  {
    mistake: 'a URL as a seed',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['http://10.0.0.1:6969', 'host:port'],
    make: () => start({ discovery: { seeds: ['http://10.0.0.1:6969'] } }),
  },
  {
    mistake: 'both join.expect and join.alone',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['join.alone: conflicts with join.expect: 3', 'remove one of them'],
    make: () => start({ join: { alone: true, expect: 3 } }),
  },
  {
    mistake: '0.0.0.0 as the advertised address',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['advertise.host: must be an address that peers can reach', 'omit it'],
    make: () => start({ advertise: { host: '0.0.0.0' } }),
  },
  {
    mistake: 'a host name as the advertised address',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['advertise.host: must be an IP address, not a host name', 'got "shop-1.internal"'],
    make: () => start({ advertise: { host: 'shop-1.internal' } }),
  },
  {
    mistake: 'a host name to listen on',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['listen.host must be an IP address of this machine (or 0.0.0.0, ::)', 'localhost'],
    make: () => start({ listen: { host: 'localhost', port: 0 } }),
  },
  {
    mistake: 'a gossip key that is not in an array',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['gossipKeys: expected', 'array of string'],
    make: () => start({ gossipKeys: testKey }),
  },
  {
    mistake: 'a truncated gossip key',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['gossipKeys[0]', 'Copy the complete key, or create one with generateGossipKey()'],
    make: () => start({ gossipKeys: [testKey.slice(0, -4)] }),
  },
  {
    mistake: 'console as the logger',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['logger: must have the methods debug, info, warn, error and child', 'got an object'],
    make: () => start({ logger: console }),
  },
  {
    mistake: 'a tag that is a number',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['tags.version: expected a string', 'got 2'],
    make: () => start({ tags: { version: 2 } }),
  },
  {
    mistake: 'an environment variable for an unknown option',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['NODOSUM_LISTEN__PROT: unknown option', 'did you mean NODOSUM_LISTEN__PORT?'],
    make: () => environment({ NODOSUM_LISTEN__PROT: '7000' }),
  },
  {
    mistake: 'a non-numeric environment variable for a numeric option',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['listen.port: expected a whole number', '(from NODOSUM_LISTEN__PORT)'],
    make: () => environment({ NODOSUM_LISTEN__PORT: 'auto' }),
  },
  {
    mistake: 'a missing secret file',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['NODOSUM_GOSSIP_KEYS_FILE: /run/secrets/gossip-key cannot be read', 'no such file'],
    make: () => environment({ NODOSUM_GOSSIP_KEYS_FILE: '/run/secrets/gossip-key' }),
  },
  {
    mistake: 'an old version of Node.js',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['this is v24.21.0', 'Nodosum needs Node 26 or newer'],
    make: () => requireNodeVersion('24.21.0'),
  },
]

const certificates: readonly Mistake[] = [
  {
    mistake: 'an expired certificate',
    code: 'ERR_NODOSUM_CERT_EXPIRED',
    says: ['expired', 'renew it'],
    make: async () =>
      start({ identity: await certificateFor('shop-1', scratch(), { wallMs: past(30) }) }),
  },
  {
    mistake: 'a clock that is two days behind',
    code: 'ERR_NODOSUM_CERT_EXPIRED',
    says: ['is not valid yet', 'check the clocks of both machines'],
    make: async () =>
      start({ identity: await certificateFor('shop-1', scratch(), { wallMs: past(-2) }) }),
  },
  {
    mistake: 'the CA of another environment',
    code: 'ERR_NODOSUM_CERT_UNTRUSTED',
    says: ['the certificate', 'CA: '],
    make: async () => {
      const { ca } = await certificateFor('shop-1', scratch())
      return start({ identity: { ...(await identityOf('shop-1')), ca } })
    },
  },
  {
    mistake: "another node's certificate",
    code: 'ERR_NODOSUM_IDENTITY_MISMATCH',
    says: ['names the node shop-2, but this node is shop-1', 'give this node its own certificate'],
    make: async () => start({ nodeId: 'shop-1', identity: await identityOf('shop-2') }),
  },
  {
    mistake: 'the certificate of another cluster',
    code: 'ERR_NODOSUM_IDENTITY_MISMATCH',
    says: ['names the cluster "other", but this cluster is "test"', 'check `cluster`'],
    make: async () =>
      start({ identity: await certificateFor('shop-1', scratch(), { cluster: 'other' }) }),
  },
  {
    mistake: 'the private key of another certificate',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: [
      'does not match the certificate',
      'use the key and certificate that were issued together',
    ],
    make: async () => {
      const { key } = await identityOf('shop-2')
      return start({ identity: { ...(await identityOf('shop-1')), key } })
    },
  },
  {
    mistake: 'a missing key file',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['/nowhere/node.key', 'keyFile'],
    make: async () => {
      const { key: _, ...others } = await identityOf('shop-1')
      return start({ identity: { ...others, keyFile: '/nowhere/node.key' } })
    },
  },
  {
    mistake: 'a directory instead of a key file',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['keyFile', 'directory'],
    make: async () => {
      const { key: _, ...others } = await identityOf('shop-1')
      return start({ identity: { ...others, keyFile: scratch() } })
    },
  },
  {
    mistake: 'a key with a passphrase',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['is encrypted', 'openssl pkey -in KEY -out PLAIN'],
    make: async () => {
      const key =
        '-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n'
      return start({ identity: { ...(await identityOf('shop-1')), key } })
    },
  },
  {
    mistake: 'a certificate that is not PEM',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['certificateFile', 'PEM'],
    make: async () => {
      const { certificate: _, ...others } = await identityOf('shop-1')
      return start({ identity: { ...others, certificateFile: file('node.der', 'not PEM') } })
    },
  },
]

const network: readonly Mistake[] = [
  {
    mistake: 'a port that is in use',
    code: 'ERR_NODOSUM_LISTEN_FAILED',
    says: ['EADDRINUSE; the port is taken', 'choose another listen.port (0 picks a free one)'],
    make: async () => {
      const holder = createSocket('udp4').bind(0, '127.0.0.1')
      onTestFinished(() => void holder.close())
      await once(holder, 'listening')
      return start({ listen: { host: '127.0.0.1', port: holder.address().port } })
    },
  },
  {
    mistake: 'a listen address that belongs to another machine',
    code: 'ERR_NODOSUM_LISTEN_FAILED',
    says: [
      '192.0.2.1 port 0: EADDRNOTAVAIL',
      'set listen.host to one of its addresses, or to 0.0.0.0',
    ],
    make: () => start({ listen: { host: '192.0.2.1', port: 0 } }),
  },
  {
    mistake: 'seeds where no node listens',
    code: 'ERR_NODOSUM_JOIN_TIMEOUT',
    says: ['no node responded', '127.0.0.1:9'],
    make: () => start({ discovery: { seeds: ['127.0.0.1:9'] }, join: { timeoutMs: 1_000 } }),
  },
  {
    mistake: 'an IPv6 seed for a node that listens on IPv4',
    code: 'ERR_NODOSUM_JOIN_TIMEOUT',
    says: [
      '[::1]:9 is an IPv6 address, but listen.host is 127.0.0.1, which is only IPv4',
      'set it to "::" for both',
    ],
    make: () => start({ discovery: { seeds: ['[::1]:9'] }, join: { timeoutMs: 500 } }),
  },
  {
    mistake: 'seeds with an unknown host name',
    code: 'ERR_NODOSUM_JOIN_TIMEOUT',
    says: ['shop.invalid', 'discovery'],
    make: () => start({ discovery: { seeds: ['shop.invalid:6969'] }, join: { timeoutMs: 2_000 } }),
  },
  {
    mistake: 'fewer nodes than join.expect',
    code: 'ERR_NODOSUM_JOIN_TIMEOUT',
    says: ['1 of 3 expected nodes present', 'start the others, or lower join.expect'],
    make: () => start({ discovery: { seeds: [] }, join: { expect: 3, timeoutMs: 500 } }),
  },
  {
    mistake: 'neither join.expect nor join.alone on any node',
    code: 'ERR_NODOSUM_JOIN_TIMEOUT',
    says: ['neither join.expect nor join.alone is set', 'set join.expect to a majority'],
    make: () => start({ discovery: { seeds: ['127.0.0.1:9'] }, join: { timeoutMs: 500 } }),
  },
  {
    mistake: 'a different gossip key than the other nodes',
    code: 'ERR_NODOSUM_JOIN_TIMEOUT',
    says: ['different gossipKeys', 'a different cluster name'],
    make: () => joiner({ gossipKeys: [generateGossipKey()], join: { timeoutMs: 1_000 } }),
  },
  {
    mistake: 'a certificate that the others do not trust',
    code: 'ERR_NODOSUM_CERT_UNTRUSTED',
    says: ['no member connects to it', 'compare identity.caFile'],
    make: async () => joiner({ identity: await certificateFor('shop-2', scratch()) }),
  },
  {
    mistake: 'two nodes with the same id',
    code: 'ERR_NODOSUM_NODE_ID_CONFLICT',
    says: ['in use by a live process at 127.0.0.1', 'give each node its own id and certificate'],
    make: async () => {
      const second = await joiner({ identity: await identityOf('shop-2') })
      const discovery = { seeds: [`127.0.0.1:${second.address.port}`] }
      return start({ discovery, join: { timeoutMs: 20_000 } })
    },
  },
  {
    mistake: 'a data directory inside a file',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['dataDirectory', 'cannot be used'],
    make: async () => {
      const identity = { ...(await identityOf('replica')), match: 'cluster' }
      return start({ identity, dataDirectory: join(file('data', ''), 'inside') })
    },
  },
  {
    mistake: 'a damaged node-id file',
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    says: ['node-id cannot be used', 'it does not contain a node id'],
    make: async () => {
      const dataDirectory = join(scratch(), 'data')
      mkdirSync(dataDirectory)
      writeFileSync(join(dataDirectory, 'node-id'), 'our first node!')
      const identity = { ...(await identityOf('replica')), match: 'cluster' }
      return start({ identity, dataDirectory })
    },
  },
]

/** The mistakes by subject. */
export const mistakes: Readonly<Record<string, readonly Mistake[]>> = {
  'In the configuration': configuration,
  'With certificates': certificates,
  'On the network': network,
  'In calls': calls,
}

function past(days: number): number {
  return Date.now() - days * dayMs
}
