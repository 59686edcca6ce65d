// @module-tag ci
import { generateKeyPairSync } from 'node:crypto'
import { generateGossipKey, type Node, type NodeOptions } from 'nodosum'
import { afterAll, expect, it } from 'vitest'
import { type Certificate, OpensslPki } from '../../packages/security/test/openssl-pki.ts'
import { startNode } from '../support/start-nodes.ts'

const pki = new OpensslPki()
afterAll(() => pki.remove())

const root = pki.authority('root')
const otherRoot = pki.authority('other root')
const team = pki.authority('team', root)
const gossipKeys = [generateGossipKey()]
const pkcs8 = { type: 'pkcs8', format: 'pem' } as const

type Identity = { readonly certificate: string; readonly key: string; readonly ca: string }

function identityOf(leaf: Certificate, presented?: readonly Certificate[], extraCa = ''): Identity {
  const certificate = presented
    ? [leaf, ...presented].map(({ pem }) => pem).join('')
    : leaf.chainPem
  return { certificate, key: leaf.keyPem, ca: root.pem + extraCa }
}

const judge = identityOf(pki.node('judge', root))
const withKey = (key: string | Buffer) => identityOf(pki.node('odd', root, { keyPem: String(key) }))
const withLeaf = (...extensions: string[]) => identityOf(pki.node('odd', root, { extensions }))
const withIssuer = (...extensions: string[]) => below(pki.authority('team', root, { extensions }))
const nested = (...names: string[]) =>
  names.reduce((issuer, name) => pki.authority(name, issuer), root)

/** The node also trusts a plain copy of its issuer. It therefore starts, and its peer has to decide. */
function below(issuer: Certificate): Identity {
  const copy = pki.authority('team', undefined, { keyPem: issuer.keyPem })
  return identityOf(pki.node('odd', issuer), undefined, copy.pem)
}

async function verdictOf(
  transport: 'quic' | 'h2',
  acceptor: Identity,
  dialer: Identity,
): Promise<string> {
  const options = (identity: Identity, seed?: Node): NodeOptions => ({
    cluster: 'shop',
    transport,
    gossipKeys,
    identity,
    connectAheadMax: 0,
    layers: { membership: { joinRetryMs: 100 } },
    listen: { host: '127.0.0.1', port: 0 },
    join: { alone: seed === undefined },
    discovery: { seeds: seed ? [`127.0.0.1:${seed.address.port}`] : [] },
  })
  const seed = await startNode(options(acceptor))
  seed.application('echo').onRequest(() => 'accepted')
  try {
    const node = await startNode(options(dialer, seed))
    return String(await node.application('echo').request(seed.id, null, { timeoutMs: 20_000 }))
  } catch (error) {
    return (error as { code: string }).code.replace('ERR_NODOSUM_', '')
  }
}

it.each<[chain: string, verdict: string, issue: () => Identity]>([
  [
    'an issuer with any extended key usage',
    'accepted',
    () => withIssuer('extendedKeyUsage=anyExtendedKeyUsage'),
  ],
  ['an obsolete Netscape certificate type', 'accepted', () => withLeaf('nsCertType=server')],
  ['a critical policy', 'accepted', () => withIssuer('certificatePolicies=critical,1.2.3')],
  [
    'an Ed25519 key',
    'accepted',
    () => withKey(generateKeyPairSync('ed25519').privateKey.export(pkcs8)),
  ],
  [
    'a P-521 key',
    'accepted',
    () => withKey(generateKeyPairSync('ec', { namedCurve: 'P-521' }).privateKey.export(pkcs8)),
  ],
  ['three intermediates', 'accepted', () => identityOf(pki.node('odd', nested('1', '2', '3')))],
  [
    'shuffled, repeated and unrelated intermediates',
    'accepted',
    () => {
      const lower = pki.authority('lower', team)
      return identityOf(pki.node('odd', lower), [team, nested('unrelated'), lower, team])
    },
  ],
  [
    'an intermediate that is only in its own CA file',
    'accepted',
    () => identityOf(pki.node('odd', team), [], team.pem),
  ],
  [
    'a cross-signed intermediate whose first root neither node trusts',
    'accepted',
    () => {
      const crossed = pki.authority('team', otherRoot, { keyPem: team.keyPem, days: 3 })
      return identityOf(pki.node('odd', team), [crossed, team])
    },
  ],
  ['an issuer for servers only', 'CERT_UNTRUSTED', () => withIssuer('extendedKeyUsage=serverAuth')],
  ['an unknown critical extension', 'CERT_UNTRUSTED', () => withIssuer('1.2.3=critical,ASN1:NULL')],
  ['an issuer that is no CA', 'CERT_UNTRUSTED', () => below(pki.node('team', root))],
  ['four intermediates', 'CERT_UNTRUSTED', () => below(nested('1', '2', '3', 'team'))],
  [
    'another root of the same name',
    'CERT_UNTRUSTED',
    () => below(pki.authority('team', pki.authority('root'))),
  ],
])('a chain with %s is %s on both transports and in both roles', async (_, verdict, issue) => {
  const odd = issue()
  const verdicts = await Promise.all(
    (['quic', 'h2'] as const).flatMap((transport) => [
      verdictOf(transport, judge, odd),
      verdictOf(transport, odd, judge),
    ]),
  )
  expect(verdicts).toEqual([verdict, verdict, verdict, verdict])
})
