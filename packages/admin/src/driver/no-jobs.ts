import { NodosumError } from '@nodosum/kernel'
import type { NodeJobs } from '../layer-ports.ts'

function fail(): Promise<never> {
  const message = 'this node has no jobs: pass the result of openJobs() to openAdmin({ jobs })'
  return Promise.reject(new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message))
}

const noLetters = { list: fail, read: fail, replay: fail, purge: fail }

/** Stands in on a node without jobs. Other nodes may have some, so no query returns an empty result. */
export const noJobs: NodeJobs = {
  stored: null,
  isStoreShared: false,
  openOutbox: fail,
  backUpStore: fail,
  deadLettersFor: () => ({ ...noLetters, matching: () => noLetters }),
  jobs: {
    ...{ get: fail, list: fail, count: fail, countGroups: fail, listSchedules: fail },
    ...{ cancel: fail, reschedule: fail, runNow: fail, stop: fail },
    ...{ purge: fail, retryAll: fail, cancelAll: fail, pause: fail, resume: fail, paused: fail },
  },
  jobInspector: {
    ...{ list: fail, reports: fail, stores: fail, read: fail, status: fail },
    ...{ steps: fail, events: fail, children: fail, holds: fail, methods: fail, limitsOf: fail },
    unreachable: () => [],
    isRestricted: () => false,
    schedules: {
      list: fail,
      retime: fail,
      runByName: fail,
      pauseByName: fail,
      resumeByName: fail,
      removeByName: fail,
    },
  },
}
