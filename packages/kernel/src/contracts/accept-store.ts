import { NodosumError } from '../core/nodosum-error.ts'
import type { MessageStore } from './message-store.ts'

/** The members of each part of a store, by the part's path. A test compares them with those of the memory store. */
export const storeMembers: Readonly<Record<string, string>> = {
  '': `figures shared transactions queues records newest countTables tallyGroup jobs append appendAll fingerprintOf
    recordKey forgetKeys due claimForHandoff settle deadLetters payloadOf revive rewrite purge remove
    trimDeadLetters backUp close`,
  queues: 'poll count countWithKept cancel reschedule priorityOf raisePriority markWoken',
  records: 'cluster lists read readAll write prune',
  'records.lists': 'names entries read remove unlisted hasOtherClusters enlist',
  newest: 'jobs deadLetters',
  shared: `id leaseMs queues families appendUnique latestOf snapshot ended find withPayloads change giveWay
    watchReplaced beginStep resumeStep finishStep finishedSteps begunSteps steps pauses setPaused setSchedule
    removeSchedule retimeSchedule pauseSchedule resumeSchedule rewriteSchedule schedules claimSchedules fire startRun
    endRun lastRuns recordSubscribers knownSubscribers refreshSubscribers`,
  'shared.queues': `scannedBytes unclaimingIds renew watchKeys recoverKeys recoverGroups requireRates pauseGroup
    heldGroups limitRunning maintain adoptCount abandoned checkVacuum`,
  'shared.families': 'append wakeParent states outcomes idle',
  transactions: 'bindTransaction firstTime undoMockedRecord',
}

type Part = Readonly<Record<string, unknown>> | null | undefined

/** Names the members that a store lacks. A local store has null for two of them. */
export function missingMembers(store: MessageStore): string[] {
  const nullable = store?.shared ? [] : ['shared', 'transactions']
  return Object.entries(storeMembers).flatMap(([path, names]) => {
    const steps = path === '' ? [] : path.split('.')
    const part = steps.reduce((outer, name) => outer?.[name] as Part, store as unknown as Part)
    if (path !== '' && !part) return []
    return names
      .split(/\s+/)
      .filter(
        (name) => part?.[name] === undefined || (part[name] === null && !nullable.includes(name)),
      )
      .map((name) => [...steps, name].join('.'))
  })
}

/** Returns a store that has every member. Any other is closed, because it may hold a lock. @throws `CONFIG_INVALID` */
export function acceptStore(store: MessageStore): MessageStore {
  const missing = missingMembers(store)
  if (missing.length === 0) return store
  Promise.try(() => store.close()).catch(() => undefined)
  const message = `the store lacks ${missing.join(', ')}: implement every member of MessageStore, with null for shared and transactions in a local store, and test it with @nodosum/store/conformance`
  throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message, { details: { missing } })
}
