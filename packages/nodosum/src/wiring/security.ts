import { type NodeSecurity, openNodeSecurity } from '@nodosum/security'
import type { Credentials, PeerSecurity } from '@nodosum/security/internal'
import {
  bansApplication,
  keysApplication,
  removalApplication,
} from '../base/internal-applications.ts'
import { ineffectiveOptions } from '../config/ineffective-options.ts'
import { lockAuditFile } from './audit-lock.ts'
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
