import type { ForeignMembers } from '@nodosum/discovery/internal'
import { type JobService, openJobs } from '@nodosum/jobs'
import type { LockStore } from '@nodosum/kernel'
import type { NodeSecurity } from '@nodosum/security'
import { encryptedStoreApplication, storeApplication } from '../base/internal-applications.ts'
import type { Base } from './base.ts'
import type { Messaging } from './messaging.ts'
import type { Sessions } from './sessions.ts'
import { storeOf } from './store.ts'

export function createJobs(
  { config, nodeId, logger, ports }: Base,
  security: NodeSecurity,
  { afterSessions }: Sessions,
  { messaging }: Messaging,
  foreignMembers: ForeignMembers | null,
): JobService {
  const openStore = storeOf(config, nodeId, logger)
  let registers: LockStore | undefined
  const storeRegisters = (): LockStore | undefined => {
    registers ??= config.store?.openLocks?.({
      cluster: config.cluster,
      timeoutMs: config.layers.quorum.timeoutMs,
    })
    return registers
  }
  afterSessions.add(() => registers?.close())
  const jobs = openJobs({
    messaging,
    openStore: openStore ?? undefined,
    storeRegisters: config.store?.openLocks === undefined ? undefined : storeRegisters,
    isAlone: config.join.alone === true && config.discovery === undefined,
    isClient: config.client === true,
    onlyEnqueues: () =>
      config.client === true ||
      (foreignMembers !== null && (!foreignMembers.hasChecked || foreignMembers.refusal !== null)),
    audit: security.audit,
    control: security.access,
    identity: () => security.identity.uri,
  })
  if (openStore !== null)
    jobs.relayStored(
      config.payloadKeys === undefined ? storeApplication : encryptedStoreApplication,
    )
  ports.watchJobs?.(jobs)
  return jobs
}
