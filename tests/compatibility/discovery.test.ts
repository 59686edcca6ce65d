/**
 * Compatibility tests for the public API of @nodosum/discovery. Documented behaviour must keep working: only
 * add lines here, never change or remove one.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  consulDiscovery,
  type Discovery,
  developmentDirectoryDiscovery,
  dnsDiscovery,
  type Found,
  fileDiscovery,
  functionDiscovery,
  kubernetesDiscovery,
  type NothingFound,
  seedsDiscovery,
  severalDiscoveries,
} from '@nodosum/discovery'
import { newBootId, parseNodeId, seededRandom } from '@nodosum/kernel'
import { expect, it } from 'vitest'
import { scratch } from '../support/start-nodes.ts'

const defaultPort = 6_969
const address = { host: '10.0.0.1', port: 7_000 }
const find = (discovery: Discovery): Promise<Found> => discovery.find(AbortSignal.timeout(20_000))

it('seeds, files, functions and directories work individually and combined', async () => {
  const directory = scratch()
  const file = join(directory, 'seeds')
  writeFileSync(file, '10.0.0.1:7000\n')
  const other = developmentDirectoryDiscovery({ directory, options: { recordsMax: 10 } })
  const shared = developmentDirectoryDiscovery({ directory })
  const self = { nodeId: parseNodeId('a'), bootId: newBootId(seededRandom(1)), address }
  await other.announce?.(self)
  const sources: Record<string, Discovery> = {
    seeds: seedsDiscovery({ seeds: ['10.0.0.1:7000'], defaultPort, options: { addressesMax: 9 } }),
    file: fileDiscovery({ file, defaultPort, options: { fileBytesMax: 64 } }),
    texts: functionDiscovery({ find: () => ['10.0.0.1:7000'], defaultPort }),
    objects: functionDiscovery({
      find: async (signal) => (signal.aborted ? [] : [address]),
      defaultPort,
      options: { lookupTimeoutMs: 2_000 },
    }),
    shared,
  }
  for (const source of Object.values(sources)) {
    expect(await find(source)).toMatchObject({ addresses: [address], reason: null })
  }
  expect((await find(severalDiscoveries(sources))).addresses).toEqual([address])
  await other.withdraw?.()
  const { reason, detail } = await find(shared)
  expect([reason, detail]).toEqual(['empty', expect.any(String)])
})

it('DNS and registry sources accept the same options', () => {
  const servers = ['127.0.0.1:5300']
  const sources: readonly Discovery[] = [
    dnsDiscovery({ name: 'shop.internal', records: 'address', servers, defaultPort }),
    dnsDiscovery({ name: '_gossip._udp.shop.internal', defaultPort, options: { dnsTtlMinMs: 0 } }),
    kubernetesDiscovery({
      service: 'shop',
      namespace: 'prod',
      portName: 'gossip',
      clusterDomain: 'cluster.local',
      servers,
      defaultPort,
    }),
    consulDiscovery({
      service: 'shop',
      url: 'http://127.0.0.1:8500',
      tag: 'v2',
      datacenter: 'north',
      token: 'secret',
      defaultPort,
      options: { consulWaitMs: 1_000, answerBytesMax: 1_024, dnsTtlMaxMs: 1_000 },
    }),
    kubernetesDiscovery({ service: 'shop', namespaceFile: '/namespace', defaultPort }),
    consulDiscovery({
      service: 'shop',
      url: 'https://127.0.0.1:8501',
      tokenFile: '/token',
      caFile: '/ca.crt',
      certificateFile: '/node.crt',
      keyFile: '/node.key',
      defaultPort,
    }),
  ]
  expect(sources.map((source) => typeof source.find)).toEqual(Array(6).fill('function'))
})

it('a custom discovery works', async () => {
  const reasons: readonly NothingFound[] = [
    'empty',
    'notFound',
    'unreachable',
    'timedOut',
    'denied',
    'malformed',
    'tooLarge',
    'redirected',
    'failed',
    'notConfigured',
  ]
  for (const reason of reasons) {
    const mine: Discovery = { find: async () => ({ addresses: [], reason, detail: 'nobody' }) }
    expect((await find(severalDiscoveries({ mine }))).reason).toBe(reason)
  }
})
