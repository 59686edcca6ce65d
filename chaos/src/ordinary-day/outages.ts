import { setTimeout as sleep } from 'node:timers/promises'
import type { PostgresServer } from '../../../tools/test-support/src/postgres-server.ts'
import type { Platform } from './operator.ts'
import {
  type DatabaseSite,
  type NetworkSite,
  primaryHost,
  standbyHost,
  startDatabase,
} from './sites.ts'

const replayTimeoutMs = 60_000

/** An outage of the database. */
export interface Outage {
  begin(): Promise<void>
  /** The last step before `end`, while the database is still unavailable. */
  prepareEnd?(): Promise<void>
  end(): Promise<void>
}

export async function suffer(platform: Platform, outage: Outage, forMs: number): Promise<void> {
  platform.record('operator', { type: 'database failing' })
  await outage.begin()
  platform.record('operator', { type: 'database down' })
  await platform.sleep(forMs)
  await outage.prepareEnd?.()
  platform.record('operator', { type: 'database back' })
  await outage.end()
}

/** The server stops without a checkpoint, and recovers from its log. */
export function crash({ database }: DatabaseSite): Outage {
  let restart: () => Promise<void>
  return {
    begin: async () => {
      restart = await database.crash()
    },
    end: () => restart(),
  }
}

/** The primary drops all packets of the nodes for good, and its standby takes over its address. */
async function silent(
  { network, replicaHosts, database: primary }: NetworkSite,
  cleanup: AsyncDisposableStack,
): Promise<Outage> {
  const options = { enter: network.enter(standbyHost), standbyOf: primary }
  const standby = await startDatabase(cleanup, replicaHosts.length, options)
  // Connections are tracked only once there is a rule, and untracked ones would follow the next.
  for (const host of replicaHosts) network.redirect(host, primaryHost, primaryHost)
  return {
    begin: async () => {
      for (const host of replicaHosts) {
        network.block(host, primaryHost)
        network.block(primaryHost, host)
      }
    },
    prepareEnd: async () => {
      await awaitReplay(primary, standby)
      await standby.pool.query('SELECT pg_promote()')
    },
    end: async () => {
      for (const host of replicaHosts) network.redirect(host, primaryHost, standbyHost)
    },
  }
}

/** The primary rejects writes, on open connections too, as a managed database does when its disk is full. */
async function readOnly({ database: primary }: DatabaseSite): Promise<Outage> {
  const set = async (value: 'on' | 'off'): Promise<void> => {
    await primary.pool.query(`ALTER SYSTEM SET default_transaction_read_only = ${value}`)
    await primary.pool.query('SELECT pg_reload_conf()')
  }
  return { begin: () => set('on'), end: () => set('off') }
}

/** Each prepares an outage, before the nodes start. */
export const failovers: Readonly<Record<'silent' | 'read-only', typeof silent>> = {
  silent,
  'read-only': readOnly,
}

/** Replication uses a Unix socket, so the standby gets every commit, and the judge may demand them all. */
async function awaitReplay(primary: PostgresServer, standby: PostgresServer): Promise<void> {
  const { lsn } = (await primary.pool.query('SELECT pg_current_wal_flush_lsn() AS lsn')).rows[0]
  const deadlineMs = performance.now() + replayTimeoutMs
  const replayed = 'SELECT WHERE pg_last_wal_replay_lsn() >= $1'
  while ((await standby.pool.query(replayed, [lsn])).rowCount === 0) {
    if (performance.now() > deadlineMs) throw new Error('the standby did not catch up')
    await sleep(100)
  }
}
