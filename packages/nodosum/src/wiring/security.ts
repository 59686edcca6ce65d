import { mkdir } from 'node:fs/promises'
import { dirname } from 'node:path'
import { NodosumError } from '@nodosum/kernel'
import { type NodeSecurity, openNodeSecurity } from '@nodosum/security'
import type { AuditLock } from '@nodosum/security/audit/internal'
import type { Credentials, PeerSecurity } from '@nodosum/security/internal'
import { SqliteError, SqliteThread } from '@nodosum/store/facade/internal'
import {
  bansApplication,
  keysApplication,
  removalApplication,
} from '../base/internal-applications.ts'
import { ineffectiveOptions } from '../config/ineffective-options.ts'
import type { Base } from './base.ts'
import type { Constructed } from './constructed.ts'

export async function openSecurity(
  { config, bootId, scheduler, logger, cleanup, tableOwners }: Base,
  credentials: Credentials,
): Promise<NodeSecurity> {
  for (const warning of ineffectiveOptions(config)) {
    logger.warn({ event: 'config.ineffective' }, warning)
  }
  const { refusedRetryMs } = config.layers.pool
  const security = await openNodeSecurity(config, {
    credentials,
    bootId,
    refusedRetryMs,
    lockAuditFile,
    scheduler,
    logger,
  })
  // Closes last, so that the audit log records the shutdown of the other layers.
  cleanup.add(() => security.close())
  tableOwners.add(security)
  return security
}

export function connectSecurity(node: Constructed): PeerSecurity {
  const { cleanup, tableOwners, security, membership, messaging, directory } = node
  const { sessions, relays, hubs, open } = node
  const { pool } = node.network
  const peerSecurity = security.connect({
    keysChannel: messaging.application(keysApplication),
    bansChannel: messaging.application(bansApplication),
    removalChannel: messaging.application(removalApplication),
    pools: [pool, relays?.pool, hubs].filter((one) => one != null),
    sessions,
    membership,
    open: (peer) => void open(peer),
    treatAsPresent: (peer) => directory.treatAsPresent(peer),
    isConnecting: () => pool.waitingDials > 0,
    methodsOf: (application) => messaging.methodsOf(application),
    topicContracts: () => messaging.topics.contracts(),
    deniedCalls: () => Object.values(messaging.snapshot()).map(({ denied }) => denied),
  })
  cleanup.add(() => peerSecurity.close())
  tableOwners.add(peerSecurity)
  sessions.onBroken = (peer) => security.protocolViolated(peer)
  security.trust.onChange = () => directory.changed()
  return peerSecurity
}

const sqliteBusy = 5

/**
 * Locks an audit file by locking an empty SQLite database next to it. The OS releases such a lock when its
 * process dies, even in another container.
 */
async function lockAuditFile(file: string): Promise<AuditLock> {
  const path = `${file}.lock`
  await mkdir(dirname(path), { recursive: true })
  const statements = { setTimeout: 'PRAGMA busy_timeout = 2000', lock: 'BEGIN EXCLUSIVE' }
  const thread = await SqliteThread.open({ path, statements, measure: 'SELECT 0' })
  const release = (): Promise<void> => thread.close(new Error('the audit log is closed'))
  try {
    await thread.runAlone('setTimeout')
    await thread.runAlone('lock')
  } catch (error) {
    await release()
    if (!(error instanceof SqliteError) || error.number !== sqliteBusy) throw error
    const message = `audit.file: another process writes ${file}; give each process its own file`
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message, {
      cause: error,
      details: { file },
    })
  }
  return { release }
}
