import { isNodosumError, NodosumError } from '@nodosum/kernel'
import { type PlantedBug, replaced } from '@nodosum/testkit/internal'
import { SucceededJobs } from '../../../../packages/jobs/src/attempts/succeeded-jobs.ts'
import { Handoff } from '../../../../packages/jobs/src/engine/handoff.ts'
import { Outbox } from '../../../../packages/jobs/src/engine/outbox.ts'
import { JobSender } from '../../../../packages/jobs/src/node/job-sender.ts'
import type { BugSearch } from '../bug-search.ts'
import { type ClusterResult, runCluster } from '../cluster/run-cluster.ts'
import { scenarioOf } from '../cluster-scenarios.ts'
import { SimulatedStore } from './simulated-store.ts'

/** Changes the delivery result that the outbox sees. */
function wrongEnd(wrong: (error: unknown) => void): () => void {
  return replaced(JobSender.prototype, 'deliver', (right) => {
    return async function deliver(this: typeof JobSender.prototype, ...given) {
      await right.call(this, ...given).catch(wrong)
    }
  })
}

/** Planted bugs in at-least-once delivery. */
const bugs: readonly PlantedBug[] = [
  {
    name: 'accepts-before-the-disk',
    says: 'A message is accepted before it is on the disk.',
    plant: () => {
      let last = 1_000_000
      return replaced(SimulatedStore.prototype, 'append', (right) => {
        return async function append(this: SimulatedStore, ...given) {
          void right.call(this, ...given).catch(() => undefined)
          last += 1
          return last
        }
      })
    },
  },
  {
    name: 'forgets-what-fails',
    says: 'A message whose handler has failed counts as delivered.',
    plant: () => wrongEnd(() => undefined),
  },
  {
    name: 'forgets-the-interrupted',
    says: 'A message whose receiver has died counts as delivered.',
    plant: () =>
      wrongEnd((error) => {
        if (!isNodosumError(error, 'ERR_NODOSUM_DELIVERY_UNKNOWN')) throw error
      }),
  },
  {
    name: 'hides-repeats',
    says: 'A redelivered message is not marked as redelivered.',
    plant: () =>
      replaced(JobSender.prototype, 'deliver', (right) => {
        return function deliver(this: typeof JobSender.prototype, message, ...others) {
          return right.call(this, { ...message, attempts: 1, failures: [] }, ...others)
        }
      }),
  },
  {
    name: 'blames-the-message',
    says: 'A graceful shutdown counts as a failed attempt for the messages in flight.',
    plant: () =>
      wrongEnd((error) => {
        const { code, message } = error as NodosumError
        throw new NodosumError(code, message)
      }),
  },
  {
    name: 'gives-up-on-the-absent',
    says: 'Finding no receiver counts as a delivery attempt.',
    plant: () =>
      wrongEnd((error) => {
        const { message } = error as NodosumError
        throw new NodosumError('ERR_NODOSUM_DELIVERY_UNKNOWN', message)
      }),
  },
  {
    name: 'never-gives-up',
    says: 'A handler failure counts as a graceful shutdown, so a poison message is retried forever.',
    plant: () =>
      wrongEnd((error) => {
        const { code, message } = error as NodosumError
        const cause = new NodosumError('ERR_NODOSUM_SHUT_DOWN', 'it leaves')
        throw new NodosumError(code, message, { cause })
      }),
  },
  {
    name: 'loses-what-it-gives',
    says: 'A draining node deletes messages that no other node has accepted.',
    plant: () => replaced(Handoff.prototype, 'send', () => async () => undefined),
  },
  {
    name: 'ignores-its-disk',
    says: 'A starting node ignores the messages in its store.',
    plant: () =>
      replaced(SimulatedStore.prototype, 'poll', () => {
        return async () => ({ ready: [], nextDueMs: null })
      }),
  },
  {
    name: 'runs-them-again',
    says: 'A message that is redelivered to the same process is handled again.',
    plant: () => replaced(SucceededJobs.prototype, 'has', () => () => false),
  },
  {
    name: 'cannot-wait',
    says: 'A delayed message is delivered immediately.',
    plant: () =>
      replaced(Outbox.prototype, 'store', (right) => {
        return function store(this: Outbox, jobs, transaction) {
          const early = jobs.map((job) => ({
            ...job,
            call: { ...job.call, notBeforeMs: undefined },
          }))
          return right.call(this, early, transaction)
        }
      }),
  },
]

export const storedBugs: BugSearch<ClusterResult> = {
  bugs,
  elsewhere: 'stored-swarm',
  seedsMax: 100,
  run: (name, seed) => runCluster(scenarioOf(name), seed),
  places: {
    'accepts-before-the-disk': ['stored-crashes', 1],
    'forgets-what-fails': ['stored-crashes', 1],
    'forgets-the-interrupted': ['stored-crashes', 1],
    'hides-repeats': ['stored-crashes', 1],
    'blames-the-message': ['stored-drain', 1],
    'gives-up-on-the-absent': ['stored-drain', 1],
    'never-gives-up': ['stored-crashes', 1],
    'loses-what-it-gives': ['stored-drain', 1],
    'ignores-its-disk': ['stored-crashes', 1],
    'runs-them-again': ['stored-swarm', 7],
    'cannot-wait': ['stored-crashes', 1],
  },
}
