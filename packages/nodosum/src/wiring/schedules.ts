import { ScheduleService } from '@nodosum/jobs/schedules'
import { NodosumError } from '@nodosum/kernel'
import type { Quorum } from '@nodosum/quorum'
import { memoryStoreApplication } from '../base/internal-applications.ts'
import type { Constructed } from './constructed.ts'

export function createSchedules(node: Constructed, quorum: Quorum): ScheduleService {
  const { config, nodeId, scheduler, logger, cleanup, membership, sessions, messaging, jobs } = node
  const { audit } = node.security
  let hasStore = config.store !== undefined || config.dataDirectory !== undefined
  const requireStore = (): void => {
    if (hasStore) return
    if (config.profile !== 'development') {
      const message =
        'node.schedule(name, options, handler) requires a store for its jobs: set dataDirectory or store'
      throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
    }
    // Memory is enough, because the planner replaces the jobs that a restart loses.
    jobs.useVolatileStore(async () =>
      (await import('@nodosum/store/memory')).memoryStore().open({ cluster: config.cluster }),
    )
    jobs.relayStored(memoryStoreApplication)
    hasStore = true
  }
  const schedules = new ScheduleService({
    ...{ nodeId, quorum, audit, scheduler, logger },
    members: () =>
      membership.members().filter(({ state }) => state !== 'failed' && state !== 'left'),
    hasSharedStore: config.store?.openLocks !== undefined,
    hasSilentNode: (application) =>
      membership
        .members()
        .some(
          ({ nodeId: peer, state, applications }) =>
            (state === 'suspect' || state === 'failed') &&
            applications.some((id) => id === application) &&
            sessions.get(peer)?.isUnreachable === false,
        ),
    jobs: {
      ...jobs.namedJobs,
      get: (id) => jobs.jobs.get(id),
      work: (application, handler) => {
        requireStore()
        messaging.application(application).register('message', handler)
      },
    },
  })
  cleanup.add(() => schedules.close())
  return schedules
}
