import { hostname } from 'node:os'
import { join } from 'node:path'
import type { JobService } from '@nodosum/jobs'
import type { LockStore, Random, Scheduler } from '@nodosum/kernel'
import { type Environment, systemRandom, systemScheduler } from '@nodosum/kernel/node'
import type { MessagingService } from '@nodosum/messaging'
import { isFirstDevelopmentEpoch, startEpochRecord } from '@nodosum/quorum/development'
import { type Credentials, loadCredentials } from '@nodosum/security/internal'
import { sqliteLocks } from '@nodosum/store/facade/internal'
import type { Worker } from '@nodosum/workers'
import { findProcessManager, type ProcessManager } from '@nodosum/workers/internal'
import type { LogLevel, NodeConfig } from '../config/node-options.ts'
import type { Partition } from './partition.ts'
import { type Network, type NetworkParts, openNetwork } from './system-network.ts'

/** A node's access to the host system. Test clusters substitute their own. */
export interface NodePorts {
  readonly scheduler: Scheduler
  /** Set in a test cluster on virtual time. */
  readonly hasManualClock?: boolean | undefined
  readonly random: Random
  /** Absent in a test cluster, whose runs must not depend on the machine. */
  readonly process?: { readonly host: string; readonly pid: number }
  readonly processManager?: ProcessManager | null
  /** Set once the node has registered as a worker of `processManager`. */
  readonly worker?: Worker
  findCredentials(config: NodeConfig, random: Random): Promise<Credentials>
  openNetwork(parts: NetworkParts): Promise<Network>
  /** Records a voter epoch. Resolves with true only if the cluster is known to have had no other epoch. */
  isFirstEpoch(epoch: number, credentials: Credentials): Promise<boolean>
  /** Returns the locks that all nodes of a development or test cluster share. */
  openLocks(credentials: Credentials): LockStore | undefined
  /** The variables that overrode the options at the start. */
  readonly environment?: Environment
  /** Absent if the user passed a logger. */
  setLogLevel?(level: LogLevel): void
  /** Called with the messaging service before it is used. */
  watch?(messaging: MessagingService): void
  watchJobs?(jobs: JobService): void
}

export function findCredentials(config: NodeConfig, random: Random): Promise<Credentials> {
  return loadCredentials(config, random, { prepareDirectory: startEpochRecord })
}

export function systemPorts(partition?: Partition): NodePorts {
  return {
    scheduler: systemScheduler(),
    random: systemRandom(),
    process: { host: hostname(), pid: process.pid },
    processManager: findProcessManager(),
    findCredentials,
    isFirstEpoch: async (epoch, { developmentDirectory }) =>
      developmentDirectory !== null && (await isFirstDevelopmentEpoch(developmentDirectory, epoch)),
    openLocks: ({ developmentDirectory }) =>
      developmentDirectory === null
        ? undefined
        : sqliteLocks(join(developmentDirectory, 'locks.db')),
    openNetwork: (parts) => openNetwork({ ...parts, partition }),
  }
}
