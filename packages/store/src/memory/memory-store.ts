import {
  type ClaimTerms,
  type DeadLetterFilter,
  type MessageStore,
  type MessageToStore,
  NodosumError,
  type Settlement,
  type StoredMessage,
  type StoreSource,
  type StoreTransactions,
} from '@nodosum/kernel'
import { maxDateMs } from '../job-state.ts'
import { delayOf, noHandoffError, unrouted } from '../message-rows.ts'
import { deadLetterOf, jobOf, memoryQueues, placed, type Row, readyRows } from './memory-queues.ts'
import { MemoryRates } from './memory-rates.ts'
import {
  MemorySharedQueues,
  type MemoryTables,
  memoryRecords,
  memorySharedJobs,
  sharedPoll,
} from './memory-records.ts'

interface MemoryStoreOptions {
  /** Accepts transactions as `sharedMemoryStore` does. Default: false. */
  readonly mocksTransactions?: boolean | undefined
}

/**
 * A local store in memory. Its data survives closing and
 * reopening, so a test can simulate restarts.
 */
export function memoryStore({ mocksTransactions = false }: MemoryStoreOptions = {}): StoreSource {
  const open = memoryDatabase(null, mocksTransactions)
  return { open: async () => open(() => false) }
}

/**
 * An in-memory store that several nodes share, as they would share PostgreSQL. It accepts any object as a transaction,
 * and never calls it. Writes take effect at once, and the record of `firstTime` is deleted if its handler throws.
 *
 * @param leaseMs how long the jobs of a killed node stay claimed
 * @returns a function that returns one node's source, whose calls fail once `isKilled` returns true
 */
export function sharedMemoryStore(leaseMs: number): (isKilled: () => boolean) => StoreSource {
  const open = memoryDatabase(leaseMs, true)
  return (isKilled) => ({ open: async () => open(isKilled) })
}

function memoryDatabase(
  leaseMs: number | null,
  mocksTransactions: boolean,
): (isKilled: () => boolean) => MessageStore {
  const isShared = leaseMs !== null
  const messages = new Map<number, Row>()
  const all: MemoryTables = {
    messages,
    records: new Map(),
    pauses: new Set(),
    facts: new Map(),
    schedules: new Map(),
    runs: new Map(),
    rates: new MemoryRates(),
  }
  const keys = new Map<string, { readonly fingerprint: string; readonly handledMs: number }>()
  const handled = new Set<string>()
  let last = 0
  let opened = 0

  return (isKilled) => {
    let isClosed = false
    // Invalidate the previous handle, which a node that the test has killed may still be using.
    opened += 1
    const own = opened
    for (const [position, message] of isShared ? [] : messages) {
      const { attempts, dueMs, acceptedMs, queue, isClaimed } = message
      const isReleased = isClaimed || (queue === unrouted && (attempts > 0 || dueMs === acceptedMs))
      if (message.death !== null || !isReleased) continue
      const route = queue.isRunning ? 'lost' : queue.route
      messages.set(position, { ...message, dueMs: 0, isClaimed: false, queue: { ...queue, route } })
    }
    const check = (): void => {
      if (!isClosed && !isKilled() && (isShared || own === opened)) return
      throw new NodosumError('ERR_NODOSUM_SHUT_DOWN', 'the store is closed')
    }
    const change = (position: number, isDead: boolean, next: (row: Row) => Row | null): boolean => {
      const row = tables().messages.get(position)
      if (row === undefined || (row.death !== null) !== isDead) return false
      const changed = next(row)
      if (changed === null) messages.delete(position)
      else messages.set(position, changed)
      return true
    }
    const dead = (filter: DeadLetterFilter): Row[] =>
      [...tables().messages.values()].filter((row) => matches(row, filter))
    const deleteAll = (rows: readonly Row[]): number =>
      rows.filter(({ position }) => messages.delete(position)).length

    const append = (
      { placement, failures = [], ...message }: MessageToStore,
      position = ++last,
    ): number => {
      check()
      const payload = Uint8Array.from(message.payload)
      const row = { ...message, payload, position, failures, death: null }
      messages.set(position, { ...row, ...placed(unrouted, placement, message.dueMs) })
      return position
    }
    const tables = (): MemoryTables => {
      check()
      return all
    }
    const drawTurn = (): number => ++last
    const queues = memoryQueues(
      messages,
      check,
      drawTurn,
      () => tables().records.values(),
      all.rates,
    )
    const sharedQueues = new MemorySharedQueues(tables)
    const transactions: StoreTransactions = {
      bindTransaction: (client, call) => call(client),
      firstTime: async (_transaction, application, id) => {
        check()
        const isFirst = !handled.has(`${application} ${id}`)
        handled.add(`${application} ${id}`)
        return isFirst
      },
      // This works on a killed node too, as a database rolls back the transaction of a lost client.
      undoMockedRecord: async (application, record) => {
        if ('id' in record) handled.delete(`${application} ${record.id}`)
        else keys.delete(`${application} ${record.key}`)
      },
    }

    const shared = isShared
      ? {
          id: '00000000',
          leaseMs,
          queues: sharedQueues,

          ...memorySharedJobs(tables, append),
        }
      : null
    const claim = (
      rows: readonly Row[],
      { untilMs, limit, bytesMax }: ClaimTerms,
      changes: (row: Row) => Partial<Row>,
    ): StoredMessage[] => {
      const claimed: StoredMessage[] = []
      let bytes = 0
      for (const row of rows.slice(0, limit)) {
        bytes += row.payload.length
        if (claimed.length > 0 && bytes > bytesMax) break
        const next = { ...row, dueMs: untilMs, isClaimed: true, ...changes(row) }
        messages.set(row.position, next)
        claimed.push(claimedOf(next))
      }
      return claimed
    }
    const pending = (): Row[] =>
      [...tables().messages.values()].filter(({ death }) => death === null)

    return {
      shared,
      transactions: mocksTransactions ? transactions : null,
      queues: shared ? { ...queues, poll: sharedPoll(queues, tables, shared) } : queues,
      records: memoryRecords(tables),
      newest: {
        jobs: async ({ nowMs, application, states }, { before, limit }) => {
          const rows = pending()
            .filter((row) => row.position < before)
            .filter((row) => row.application === (application ?? row.application))
            .map((row) => jobOf(row, nowMs))
            .filter(({ state }) => state !== 'dead' && states.includes(state))
            .sort((one, other) => other.position - one.position)
          return { rows: rows.slice(0, limit), hasMore: rows.length > limit }
        },
        deadLetters: async ({ application }, { before, limit }) => {
          const compare = (one: typeof before, other: typeof before): number =>
            other.diedMs - one.diedMs || other.position - one.position
          return dead({ application })
            .map(deadLetterOf)
            .filter((letter) => compare(letter, before) > 0)
            .sort(compare)
            .slice(0, limit)
        },
      },
      get figures() {
        const all = [...messages.values()]
        const pending = all.filter(({ death }) => death === null).length
        const bytes = all.reduce((sum, { payload }) => sum + payload.length, 0)
        return { pending, dead: all.length - pending, bytes, bytesMax: Number.MAX_SAFE_INTEGER }
      },
      countTables: () => undefined,
      tallyGroup: async () => null,
      jobs: async ({ nowMs, id, application, state, withPayload }, { after, limit }) =>
        pending()
          .filter((row) => row.position > after && row.id === (id ?? row.id))
          .map((row) => ({ ...jobOf(row, nowMs), ...(withPayload && { payload: row.payload }) }))
          .filter((job) => job.application === (application ?? job.application))
          .filter((job) => job.state === (state ?? job.state))
          .slice(0, limit),
      append: async (message) => append(message),
      // The copies come first, so that a message which cannot be read stores none.
      appendAll: async (all) =>
        all.map((one) => ({ ...one, payload: one.payload.slice() })).map((one) => append(one)),
      due: async ({ queue, isAttempt = true, priorityMin = -Infinity, worker, ...terms }) => {
        check()
        const roomOf = (row: Row): number => all.rates.roomOf(row, terms.nowMs)
        const ready = readyRows(messages, drawTurn, roomOf).filter(
          (row) =>
            row.application === queue.application &&
            row.queue.route === queue.route &&
            row.queue.priority >= priorityMin,
        )
        if (!isAttempt) return claim(ready, terms, () => ({}))
        return claim(ready.slice(0, sharedQueues.roomOf(queue.application)), terms, (row) => {
          all.rates.started(row, terms.nowMs)
          return {
            attempts: row.attempts + 1,
            isWoken: undefined,
            queue: { ...row.queue, isRunning: true },
            ...(isShared && { attempt: { worker, startedMs: terms.nowMs } }),
          }
        })
      },
      claimForHandoff: async (terms) => {
        if (isShared) throw noHandoffError()
        const unclaimed = pending().filter(({ dueMs }) => dueMs <= maxDateMs)
        return claim(unclaimed, terms, (row) => ({ attempts: row.attempts + 1 }))
      },
      settle: async (position, settlement) =>
        !(isShared && isStale(messages.get(position), settlement)) &&
        change(position, false, (row) => {
          if (settlement.kind === 'delivered') {
            sharedQueues.acked(row)
            return null
          }
          const { failures, envelope = row.envelope } = settlement
          if (settlement.kind === 'dead') {
            if (settlement.isDiscarded) return null
            return {
              ...row,
              envelope,
              failures,
              death: { diedMs: settlement.diedMs, reason: settlement.reason },
            }
          }
          const { attempts, placement } = settlement
          const { dueMs, deferredMs = 0 } = delayOf(settlement, row.isWoken)
          const expiresMs = row.expiresMs + deferredMs
          return {
            ...row,
            envelope,
            failures,
            expiresMs,
            dueMs,
            attempts,
            givesWay: settlement.givesWay,
            ...(settlement.goesBehind && { turn: 0, groupTurn: undefined }),
            ...placed(row.queue, placement, dueMs),
          }
        }),
      deadLetters: async (filter, { after, limit }) =>
        dead(filter)
          .filter(({ position }) => position > after)
          .slice(0, limit)
          .map(deadLetterOf),
      payloadOf: async (position) => {
        const row = tables().messages.get(position)
        return row === undefined || row.death === null ? null : row.payload
      },
      revive: async (position, dueMs, expiresMs, _id, queue) =>
        change(position, true, (row) => ({
          ...row,
          dueMs,
          expiresMs,
          attempts: 0,
          death: null,
          ...placed(unrouted, { ...unrouted, ...queue }, dueMs),
        })),
      rewrite: async ({ position, isDead, envelope, priority, groupLimit }) =>
        (isDead || !messages.get(position)?.queue.isRunning) &&
        change(position, isDead, (row) => ({
          ...row,
          envelope,
          queue: { ...row.queue, priority, groupLimit },
        })),
      purge: async (filter) => deleteAll(dead(filter)),
      remove: async (positions) =>
        positions.filter((position) => change(position, true, () => null)).length,
      trimDeadLetters: async (keep, limit) => {
        const letters = dead({})
        return deleteAll(letters.slice(0, Math.min(limit, Math.max(0, letters.length - keep))))
      },
      // The record of a transaction outlasts the window, and a test ends soon.
      forgetKeys: async () => check(),
      fingerprintOf: async (application, key, sinceMs) => {
        check()
        const known = keys.get(`${application} ${key}`)
        return known === undefined || known.handledMs <= sinceMs ? null : known.fingerprint
      },
      recordKey: async ({ application, key, fingerprint }, { nowMs, sinceMs }) => {
        check()
        const known = keys.get(`${application} ${key}`)
        if (known !== undefined && known.handledMs > sinceMs) return known.fingerprint
        keys.set(`${application} ${key}`, { fingerprint, handledMs: nowMs })
        return null
      },
      backUp: async () => {
        throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', 'cannot back up an in-memory store')
      },
      close: async () => {
        isClosed = true
      },
    }
  }
}

function claimedOf(row: Row): StoredMessage {
  const {
    death: _death,
    queue: { groupLimit },
    isClaimed: _isClaimed,
    attempt: _attempt,
    groupTurn: _groupTurn,
    blockedMs: _blockedMs,
    ...message
  } = row
  if (groupLimit === undefined) return message
  return { ...message, groupKey: groupLimit.key, ...(groupLimit.rate && { hasGroupRate: true }) }
}

function isStale(row: Row | undefined, { kind, claim }: Settlement): boolean {
  if (row === undefined || claim === undefined) return false
  if (row.id !== claim.id || kind === 'delivered') return row.id !== claim.id
  return (
    claim.isRunning === !row.queue.isRunning ||
    (claim.isLost === true && row.queue.route !== 'lost') ||
    row.attempts !== claim.attempts ||
    row.dueMs > claim.untilMs
  )
}

function matches({ id, application, death }: Row, filter: DeadLetterFilter): boolean {
  if (death === null) return false
  if (id !== (filter.id ?? id) || application !== (filter.application ?? application)) return false
  return (
    death.reason === (filter.reason ?? death.reason) && death.diedMs < (filter.beforeMs ?? Infinity)
  )
}
