/** What writer.ts stores and the test expects. Committed fixtures hold these values, so only add to them. */
import { join } from 'node:path'
import { contract, job, type KeyProvider, message, type NodeOptions } from 'nodosum'
import { z } from 'zod'

export const setUps = [
  'development',
  'disk',
  'disk-encrypted',
  'postgres',
  'postgres-encrypted',
] as const
export type SetUp = (typeof setUps)[number]

/** The parts of a fixture, with the values that differ between runs. A release lacks the parts that came later. */
export interface Facts {
  /** When the writer ended. */
  writtenMs: number
  /** The id of each job, by the name in its payload. */
  ids: Record<string, string>
  development?: { nodeId: string; peerPort: number }
  gossipKeys?: readonly { id: string; inUse: boolean }[]
  revocations?: true
  audit?: true
  locks?: { released: number; held: number }
  messages?: { dueMs: number }
  broadcast?: true
  schedule?: true
  jobs?: { dueMs: number }
  history?: true
  postgresJobs?: { nextTickMs: number }
  groupLimit?: true
  pausedSchedule?: true
}

export const cluster = 'shop'
export const nodeId = 'shop-1'
export const dayMs = 86_400_000
export const headers = { tenant: 'acme' }
export const group = 'tenant-7'
export const leapDays = { cron: '30 2 29 2 *', timeZone: 'Europe/Berlin' }
export const registers = { rates: { tea: 5, names: ['chá', '茶'] }, bytes: Buffer.of(0, 1, 255) }

export function payloadOf(name: string) {
  const numbers = [0, -1, 1.5, 2 ** 53 - 1]
  const nested = { nothing: null, isTrue: true, date: new Date(1e12), big: 2n ** 63n }
  return { name, text: 'Grüße, 世界 🍵\n"\\\0', bytes: Buffer.of(0, 127, 255), numbers, nested }
}

const payload = z.looseObject({ name: z.string() })
const deliver = message({ payload })
const run = job({ payload, result: payload, progress: z.number() })

export const mail = contract('mail', { deliver })
export const work = contract('work', {
  run,
  keep: job({ payload, result: payload, keepPayload: true }),
})
/** The writer has no worker for these, so their jobs wait. */
export const unservedMail = contract('unserved-mail', { deliver })
export const unservedWork = contract('unserved-work', { run })
export const pausedWork = contract('paused-work', { run })

const payloadKey = { id: 'key-1', secret: Buffer.alloc(32, 'a key for fixtures') }
const payloadKeys: KeyProvider = { current: () => payloadKey, byId: () => payloadKey.secret }

/** Returns the options that the writer and the reader share, except for the store and the URL of the CRL. */
export function optionsOf(setUp: SetUp, directory: string): NodeOptions {
  const dataDirectory = join(directory, 'data')
  if (setUp === 'development') {
    const developmentDirectory = join(directory, 'development')
    return { cluster, profile: 'development', dataDirectory, developmentDirectory }
  }
  const isEncrypted = setUp.endsWith('encrypted')
  return {
    cluster,
    listen: { host: '127.0.0.1', port: 0 },
    join: { alone: true },
    identity: identityOf('node', directory),
    gossipKeys: [`ngk1_${Buffer.alloc(32, 'a gossip key for fixtures').toString('base64url')}`],
    layers: { messaging: { idempotencyWindowMs: dayMs } },
    ...(isEncrypted && { payloadKeys }),
    ...(setUp.startsWith('disk') && {
      dataDirectory,
      voters: [nodeId],
      audit: {
        file: join(directory, 'audit.log'),
        ...(isEncrypted && { keyFile: join(directory, 'audit-key') }),
      },
    }),
  }
}

export function identityOf(name: 'node' | 'revoked', directory: string) {
  return {
    certificateFile: join(directory, `${name}.pem`),
    keyFile: join(directory, `${name}-key.pem`),
    caFile: join(directory, 'ca.pem'),
  }
}
