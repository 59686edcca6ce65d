/** The cluster in the picture of the jobs view: it imports the albums of tenants, some of whose jobs fail. */
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger } from '@nodosum/kernel'
import { postgresStore } from '@nodosum/store'
import { contract, createNode, job, type Node } from 'nodosum'
import { z } from 'zod'
import type { PostgresServer } from '../../../tools/test-support/src/postgres-server.ts'

const tenants = ['acme', 'globex', 'harbor-studio', 'initech', 'northwind']
const albums = ['Spring catalogue', 'Team offsite', 'Lisbon store', 'Press kit']
const kept = { keepMs: 604_800_000, keepPayload: true }

const photos = contract('photos', {
  import: job({ payload: z.object({ album: z.string(), photos: z.int() }), ...kept }),
  sync: job({ payload: z.object({ account: z.string() }), attempts: 1, ...kept }),
})
const mail = contract('mail', { summary: job({ payload: z.object({ to: z.string() }) }) })

const applications = [
  photos.implement({
    import: ({ photos: count }) => sleep(count * 9),
    sync: async ({ account }) => {
      await sleep(account.length * 60)
      if (account === 'initech') throw new Error('the access token has expired')
    },
  }),
  mail.implement({
    summary: ({ to }) => {
      if (/globex|northwind/.test(to)) throw new Error('the mailbox is full')
    },
  }),
]

export function startImporter(
  nodeId: string,
  database: PostgresServer,
  directory: string,
): Promise<Node> {
  return createNode({
    cluster: 'gallery',
    nodeId,
    profile: 'development',
    developmentDirectory: directory,
    store: postgresStore(database.pool),
    admin: { port: 0 },
    logger: silentLogger,
    applications,
  })
}

/** Enqueues about two imports a second, beside each tenant's schedule. */
export async function importAlbums(node: Node, count: number): Promise<void> {
  for (const [index, group] of tenants.entries()) {
    const terms = { id: `sync-${group}`, everyMs: 9_000 + index * 1_000, group }
    await node.jobs.setSchedule(photos.sync, { account: group }, terms)
  }
  for (let index = 0; index < count; index++) {
    const group = tenants[index % tenants.length] as string
    const payload = {
      album: albums[index % albums.length] as string,
      photos: 20 + ((index * 73) % 300),
    }
    const delayMs = index % 9 === 0 ? 3_600_000 : 0
    await node.enqueue(photos.import, payload, { id: `album-${4_100 + index}`, group, delayMs })
    if (index % 7 === 0)
      await node.enqueue(mail.summary, { to: `team@${group}.example` }, { group })
    await sleep(500)
  }
}
