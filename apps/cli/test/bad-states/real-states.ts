import { mkdirSync, rmdirSync } from 'node:fs'
import { join } from 'node:path'
import { parseClusterName, parseNodeId } from '@nodosum/kernel'
import { createAuthority, issueNodeCertificate } from '@nodosum/security'
import { generateGossipKey, type Node, type NodeOptions } from 'nodosum'
import { expect } from 'vitest'
import { createPostgresTables, postgresStore } from '../../../../packages/store/src/index.ts'
import { scratch } from '../../../../tests/support/start-nodes.ts'
import { onePostgres } from '../../../../tools/test-support/src/postgres-server.ts'
import { type BadState, failureOf, warningOf } from './bad-state.ts'

type Start = (options: Partial<NodeOptions>) => Promise<Node>

const postgres = onePostgres()
const dayMs = 86_400_000

/** Issues a CA and a node certificate with these ages. The CA outlives an aged node certificate. */
async function identityAged(caDays: number, nodeDays: number) {
  const issued = (daysAgo: number) => ({ days: 365, wallMs: Date.now() - daysAgo * dayMs })
  const authority = await createAuthority({
    name: 'shop CA',
    ...issued(caDays),
    days: nodeDays > 0 ? 3_650 : 365,
  })
  const { certificatePem, keyPem } = await issueNodeCertificate({
    authority,
    trustDomain: 'example.org',
    cluster: parseClusterName('shop'),
    of: { node: parseNodeId('a') },
    ...issued(nodeDays),
  })
  return { certificate: certificatePem, key: keyPem, ca: authority.certificatePem }
}

function withAgedIdentity(caDays: number, nodeDays: number): BadState<Start>['provoke'] {
  return async (start) => {
    const identity = await identityAged(caDays, nodeDays)
    const node = await start({
      profile: undefined,
      developmentDirectory: undefined,
      listen: { host: '127.0.0.1', port: 0 },
      join: { alone: true },
      identity,
      gossipKeys: [generateGossipKey()],
    })
    return async () => node.reloadCertificates(await identityAged(0, 0))
  }
}

const enqueue = (node: Node): Promise<unknown> =>
  node.application('mail').send('a', new Uint8Array(30_000), { guarantee: 'at-least-once' })

function filling(share: number): BadState<Start>['provoke'] {
  return async (start) => {
    const bytesMax = 1_048_576
    const node = await start({ dataDirectory: scratch(), layers: { store: { bytesMax } } })
    const stuck = Promise.withResolvers<void>()
    node.application('mail').onMessage(() => stuck.promise)
    try {
      while ((node.metrics().stored?.bytes ?? 0) <= share * bytesMax) await enqueue(node)
    } catch (error) {
      expect(error).toMatchObject({ code: 'ERR_NODOSUM_STORE_FULL' })
    }
    return stuck.resolve
  }
}

/** States that need real files, certificates or a database. */
export const realStates: readonly BadState<Start>[] = [
  {
    name: 'the store is filling',
    provoke: filling(0.9),
    title: /^The store is nearly full/,
    remedy: 'raise layers.store.bytesMax',
    level: 'WARNING',
    alert: 'alertname="NodosumStoreFilling"',
  },
  {
    name: 'the store is full',
    provoke: filling(2),
    title: /^The store is full/,
    remedy: 'raise layers.store.bytesMax',
    level: 'CRITICAL',
    alert: failureOf('store'),
  },
  {
    name: 'the store cannot be opened',
    provoke: async (start) => {
      const dataDirectory = scratch()
      const node = await start({ dataDirectory })
      node.application('mail').onMessage(() => undefined)
      mkdirSync(join(dataDirectory, 'messages.db'))
      await expect(enqueue(node)).rejects.toThrow()
      return () => {
        rmdirSync(join(dataDirectory, 'messages.db'))
        return enqueue(node)
      }
    },
    title: /^The store cannot be opened/,
    remedy: 'dataDirectory',
    level: 'CRITICAL',
    alert: failureOf('store'),
  },
  {
    name: 'the database of an idle node is down',
    provoke: async (start) => {
      const server = await postgres()
      await createPostgresTables(server.pool)
      await start({ store: postgresStore(server.pool) })
      return await server.crash()
    },
    title: /^The store is failing/,
    remedy: 'Check the database',
    level: 'CRITICAL',
    alert: failureOf('store'),
  },
  {
    name: 'a certificate expires in five days',
    provoke: withAgedIdentity(360, 360),
    title: /^A node certificate expires soon/,
    remedy: 'Replace the certificate files',
    level: 'WARNING',
    alert: warningOf('certificate'),
  },
  {
    name: 'the CA of a new certificate expires in 25 days',
    provoke: withAgedIdentity(340, 0),
    title: /^A CA certificate expires soon/,
    remedy: 'Renew the CA',
    level: 'WARNING',
    alert: warningOf('certificate'),
  },
]
