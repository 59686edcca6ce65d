import { setTimeout as sleep } from 'node:timers/promises'
import { PostgresServer } from '../../../tools/test-support/src/postgres-server.ts'
import type { SwitchedNetwork } from '../switched-network.ts'

export const primaryHost = 0
const standbyHost = 1
export const firstNodeHost = 2

const replayTimeoutMs = 60_000

interface Target {
  readonly network: SwitchedNetwork
  readonly nodeHosts: readonly number[]
  readonly primary: PostgresServer
  /** Runs its callbacks when the run ends. */
  readonly cleanup: AsyncDisposableStack
}

/** An outage of the database. */
export interface Outage {
  begin(): Promise<void>
  /** The last step before `end`, while the database is still unavailable. */
  prepareEnd?(): Promise<void>
  end(): Promise<void>
}

/** The primary drops all packets of the nodes for good, and its standby takes over its address. */
async function silent({ network, nodeHosts, primary, cleanup }: Target): Promise<Outage> {
  const options = { enter: network.enter(standbyHost), standbyOf: primary }
  const standby = await PostgresServer.start(connectionsFor(nodeHosts.length), options)
  cleanup.defer(() => standby.stop())
  // Connections are tracked only once there is a rule, and untracked ones would follow the next.
  for (const host of nodeHosts) network.redirect(host, primaryHost, primaryHost)
  return {
    begin: async () => {
      for (const host of nodeHosts) {
        network.block(host, primaryHost)
        network.block(primaryHost, host)
      }
    },
    prepareEnd: async () => {
      await awaitReplay(primary, standby)
      await standby.pool.query('SELECT pg_promote()')
    },
    end: async () => {
      for (const host of nodeHosts) network.redirect(host, primaryHost, standbyHost)
    },
  }
}

/** The primary rejects writes, on open connections too, as a managed database does when its disk is full. */
async function readOnly({ primary }: Target): Promise<Outage> {
  const set = async (value: 'on' | 'off'): Promise<void> => {
    await primary.pool.query(`ALTER SYSTEM SET default_transaction_read_only = ${value}`)
    await primary.pool.query('SELECT pg_reload_conf()')
  }
  return { begin: () => set('on'), end: () => set('off') }
}

/** Each prepares an outage, before the nodes start. */
export const faults = { silent, 'read-only': readOnly } as const

export type FaultName = keyof typeof faults

export function connectionsFor(nodes: number): number {
  return 20 + 20 * nodes
}

/** Replication uses a Unix socket, so the standby gets every commit, and the audit may demand them all. */
async function awaitReplay(primary: PostgresServer, standby: PostgresServer): Promise<void> {
  const { lsn } = (await primary.pool.query('SELECT pg_current_wal_flush_lsn() AS lsn')).rows[0]
  const deadlineMs = performance.now() + replayTimeoutMs
  const replayed = 'SELECT WHERE pg_last_wal_replay_lsn() >= $1'
  while ((await standby.pool.query(replayed, [lsn])).rowCount === 0) {
    if (performance.now() > deadlineMs) throw new Error('the standby did not catch up')
    await sleep(100)
  }
}
