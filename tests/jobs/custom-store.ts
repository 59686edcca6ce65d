/** A local store as a user would write it, from the public types alone. Its disk is a few maps. */
import type {
  ClaimTerms,
  DeadLetter,
  DeadLetterFilter,
  JobCounts,
  JobQueues,
  JobRecord,
  JobRecords,
  JobState,
  MessageStore,
  MessageToStore,
  NewestRows,
  Settlement,
  StoredJob,
  StoredMessage,
} from '@nodosum/store'
import { NodosumError, type StoreSource } from 'nodosum'

type Row = { -readonly [Name in keyof StoredMessage]: StoredMessage[Name] } & {
  route: string
  priority: number
  isRunning: boolean
  isClaimed: boolean
  goesBehind: boolean
  death: { diedMs: number; reason: string } | null
}

interface Disk {
  readonly rows: Map<number, Row>
  readonly records: Map<string, JobRecord>
  readonly entries: Map<string, JobRecord>
  readonly keys: Map<string, { fingerprint: string; atMs: number }>
  last: number
}

const latestDateMs = 8.64e15
const keyOf = ({ id, name }: Pick<JobRecord, 'id' | 'name'>): string => `${id}\n${name}`
const placeOf = (row: Row): number => row.turn ?? row.position
const inOrder = (one: Row, other: Row): number =>
  other.priority - one.priority || placeOf(one) - placeOf(other)
const isIdle = (row: Row): boolean => !row.isRunning && !row.isClaimed

function stateOf({ isRunning, runAtMs = 0, attempts, death }: Row, nowMs: number): JobState {
  if (death !== null) return 'dead'
  if (isRunning) return 'running'
  if (runAtMs <= nowMs) return 'waiting'
  return attempts > 0 ? 'retrying' : 'delayed'
}

function messageOf(row: Row): StoredMessage {
  const { route, priority, isRunning, isClaimed, goesBehind, death, ...message } = row
  return message
}

function jobOf(row: Row, nowMs: number, withPayload = false): StoredJob {
  const { payload, runAtMs = row.acceptedMs, ...job } = messageOf(row)
  const state = stateOf(row, nowMs)
  return { ...job, runAtMs, state, payloadBytes: payload.length, ...(withPayload && { payload }) }
}

function letterOf(row: Row): DeadLetter {
  return { ...jobOf(row, 0), diedMs: row.death?.diedMs ?? 0, reason: row.death?.reason ?? '' }
}

export function customStore(): StoreSource {
  const disk: Disk = {
    rows: new Map(),
    records: new Map(),
    entries: new Map(),
    keys: new Map(),
    last: 0,
  }
  return { open: async () => new CustomStore(disk) }
}

class CustomStore implements MessageStore {
  readonly shared = null
  readonly transactions = null
  readonly #files: Disk
  #isClosed = false

  constructor(disk: Disk) {
    this.#files = disk
    for (const row of this.#pending()) if (row.isClaimed) row.dueMs = 1
  }

  get #disk(): Disk {
    if (this.#isClosed) throw new NodosumError('ERR_NODOSUM_SHUT_DOWN', 'the store is closed')
    return this.#files
  }

  #pending(id?: string): Row[] {
    return [...this.#disk.rows.values()].filter(
      (row) => row.death === null && row.id === (id ?? row.id),
    )
  }

  #dead({ id, application, reason, beforeMs = Infinity }: DeadLetterFilter = {}): Row[] {
    return [...this.#disk.rows.values()].filter(
      ({ death, ...row }) =>
        death !== null &&
        death.diedMs < beforeMs &&
        death.reason === (reason ?? death.reason) &&
        row.id === (id ?? row.id) &&
        row.application === (application ?? row.application),
    )
  }

  #delete(rows: readonly Row[]): number {
    return rows.filter(({ position }) => this.#disk.rows.delete(position)).length
  }

  #claim(rows: readonly Row[], { untilMs, limit, bytesMax }: ClaimTerms): Row[] {
    let bytes = 0
    const claimed = rows.slice(0, limit).filter(({ payload }, index) => {
      bytes += payload.length
      return index === 0 || bytes <= bytesMax
    })
    return claimed.map((row) => Object.assign(row, { dueMs: untilMs, isClaimed: true }))
  }

  get figures(): MessageStore['figures'] {
    const rows = [...this.#files.rows.values()]
    const dead = rows.filter(({ death }) => death !== null).length
    return { pending: rows.length - dead, dead, bytes: 0, bytesMax: Number.MAX_SAFE_INTEGER }
  }

  async append(message: MessageToStore): Promise<number> {
    return (await this.appendAll([message]))[0] as number
  }

  async appendAll(messages: readonly MessageToStore[]): Promise<number[]> {
    const rows = messages.map(({ placement, isReplacement: _, failures = [], ...message }): Row => {
      const { route = 'unrouted', priority = 0, isRunning = false } = placement ?? {}
      return {
        ...message,
        payload: Uint8Array.from(message.payload),
        position: ++this.#disk.last,
        runAtMs: placement?.isRunning === false && message.dueMs > 0 ? message.dueMs : undefined,
        failures,
        route,
        priority,
        isRunning,
        isClaimed: isRunning,
        goesBehind: false,
        death: null,
      }
    })
    for (const row of rows) this.#disk.rows.set(row.position, row)
    return rows.map(({ position }) => position)
  }

  async due(wanted: Parameters<MessageStore['due']>[0]): Promise<StoredMessage[]> {
    const { queue, priorityMin = -Infinity, isAttempt = true } = wanted
    const ready = this.#pending()
      .filter(
        ({ application, route }) => application === queue.application && route === queue.route,
      )
      .filter(({ dueMs, priority }) => dueMs === 0 && priority >= priorityMin)
    const claimed = this.#claim(ready.sort(inOrder), wanted)
    for (const row of isAttempt ? claimed : [])
      Object.assign(row, { attempts: row.attempts + 1, isRunning: true, isWoken: undefined })
    return claimed.map(messageOf)
  }

  async claimForHandoff(wanted: ClaimTerms): Promise<StoredMessage[]> {
    const claimed = this.#claim(
      this.#pending().filter(({ dueMs }) => dueMs <= latestDateMs),
      wanted,
    )
    for (const row of claimed) row.attempts += 1
    return claimed.map(messageOf)
  }

  async settle(position: number, settlement: Settlement): Promise<boolean> {
    const row = this.#disk.rows.get(position)
    if (row?.death !== null) return false
    if (settlement.kind === 'delivered') return this.#disk.rows.delete(position)
    row.failures = settlement.failures
    row.envelope = settlement.envelope ?? row.envelope
    if (settlement.kind === 'dead') {
      row.death = { diedMs: settlement.diedMs, reason: settlement.reason }
      return !settlement.isDiscarded || this.#disk.rows.delete(position)
    }
    const { placement, attempts, wokenMs, goesBehind = false } = settlement
    const { dueMs, deferredMs = 0 } =
      row.isWoken && wokenMs !== undefined ? { dueMs: wokenMs } : settlement
    const { route = row.route, priority = row.priority, isRunning = false } = placement ?? {}
    Object.assign(row, { dueMs, attempts, route, priority, isRunning, isClaimed: false })
    if (placement?.isRunning === false && dueMs > 0) row.runAtMs = dueMs
    row.goesBehind ||= goesBehind
    row.expiresMs += deferredMs
    return true
  }

  readonly queues: JobQueues = {
    poll: async (nowMs) => {
      for (const row of this.#pending().filter(({ dueMs }) => dueMs <= nowMs)) {
        if (row.isRunning) row.route = 'lost'
        else if (row.expiresMs <= nowMs) row.route = 'unrouted'
        if (row.goesBehind) row.turn = ++this.#disk.last
        Object.assign(row, { dueMs: 0, isClaimed: false, goesBehind: false })
      }
      const ready = this.#pending()
        .filter(({ dueMs }) => dueMs === 0)
        .sort(inOrder)
      const heads = [...Map.groupBy(ready, (row) => `${row.application} ${row.route}`).values()]
      const later = this.#pending()
        .map(({ dueMs }) => dueMs)
        .filter((ms) => ms > 0 && ms <= latestDateMs)
      return {
        ready: heads.map(([head]) => ({ ...(head as Row), position: placeOf(head as Row) })),
        nextDueMs: later.length === 0 ? null : Math.min(...later),
      }
    },
    count: async (nowMs, isDormant) =>
      [...Map.groupBy(this.#disk.rows.values(), (row) => row.application)].map(
        ([application, rows]): JobCounts => {
          const counts = { waiting: 0, delayed: 0, running: 0, retrying: 0, dead: 0 }
          for (const row of rows) counts[stateOf(row, nowMs)] += 1
          const times = rows
            .filter(
              (row) => stateOf(row, nowMs) === 'waiting' && !isDormant?.(row.route, application),
            )
            .map((row) => row.runAtMs ?? row.acceptedMs)
          return {
            application,
            ...counts,
            oldestDueMs: times.length === 0 ? null : Math.min(...times),
          }
        },
      ),
    countWithKept: async (nowMs, prefix) => {
      const stored = new Set([...this.#disk.rows.values()].map(({ id }) => id))
      const listOfJob = new Map<string, string>()
      for (const { id, name, expiresMs } of this.#disk.entries.values()) {
        const job = name.slice(name.indexOf('.') + 1)
        if (id.startsWith(prefix) && expiresMs > nowMs && !stored.has(job)) listOfJob.set(job, id)
      }
      const lists = [...Map.groupBy(listOfJob.values(), (list) => list)]
      const kept = lists.map(([list, { length }]) => [list, length] as const)
      return { stored: await this.queues.count(nowMs), kept }
    },
    cancel: async (id) => this.#delete(this.#pending(id).filter(isIdle)) > 0,
    reschedule: async (id, dueMs) => {
      const row = this.#pending(id).find(isIdle)
      if (row === undefined) return false
      row.expiresMs += Math.max(0, dueMs - (row.runAtMs ?? row.acceptedMs))
      Object.assign(row, { dueMs, runAtMs: dueMs })
      return true
    },
    priorityOf: async (id) => this.#pending(id)[0]?.priority ?? null,
    raisePriority: async (application, ids, priority) => {
      for (const row of ids.flatMap((id) => this.#pending(id)).filter(isIdle))
        if (row.application === application) row.priority = Math.max(row.priority, priority)
    },
    markWoken: async (id) => {
      for (const row of this.#pending(id)) row.isWoken = true
    },
  }

  readonly records: JobRecords = {
    cluster: '',
    read: async (id) =>
      [...this.#disk.records.values()].filter((one) => one.id === id && one.name !== 'payload'),
    readAll: async (id, nowMs) =>
      [...this.#disk.records.values()].filter((one) => one.id === id && one.expiresMs > nowMs),
    write: async ({ attached, ...record }, overwrites) => {
      const { records, entries } = this.#disk
      if (!overwrites && records.has(keyOf(record))) return
      for (const one of [record, ...(attached?.details ?? [])]) records.set(keyOf(one), one)
      for (const one of attached?.entries ?? []) entries.set(keyOf(one), one)
    },
    prune: async (nowMs) => {
      const { records, entries, rows } = this.#disk
      const stored = new Set([...rows.values()].map(({ id }) => id))
      for (const table of [records, entries])
        for (const [key, { id, name, expiresMs }] of table)
          if (expiresMs <= nowMs && (name === 'outcome' || !stored.has(id))) table.delete(key)
    },
    lists: {
      names: async (prefix) =>
        [...new Set([...this.#disk.entries.values()].map(({ id }) => id))].filter((id) =>
          id.startsWith(prefix),
        ),
      entries: async (lists, { from, before, limit }) =>
        [...this.#disk.entries.values()]
          .filter(({ id, name }) => lists.includes(id) && name >= from && name < before)
          .sort((one, other) => (one.name < other.name ? 1 : -1))
          .slice(0, limit),
      read: async (ids, names) =>
        ids.flatMap((id) =>
          names.flatMap((name) => this.#disk.records.get(keyOf({ id, name })) ?? []),
        ),
      remove: async (entries, ids) => {
        const gone = [...this.#disk.records.values()].filter(({ id }) => ids.includes(id))
        for (const one of gone) this.#disk.records.delete(keyOf(one))
        for (const one of entries) this.#disk.entries.delete(keyOf(one))
        return gone.filter(({ name }) => name === 'outcome').length
      },
      unlisted: async () => [],
      hasOtherClusters: async () => false,
      enlist: async () => undefined,
    },
  }

  readonly newest: NewestRows = {
    jobs: async ({ nowMs, application, states }, { before, limit }) => {
      const all = await this.jobs({ nowMs, application }, { after: 0, limit: Infinity })
      const rows = all.filter(
        (job) => job.position < before && states.some((one) => one === job.state),
      )
      return { rows: rows.reverse().slice(0, limit), hasMore: rows.length > limit }
    },
    deadLetters: async ({ application }, { before, limit }) => {
      const compare = (one: typeof before, other: typeof before): number =>
        other.diedMs - one.diedMs || other.position - one.position
      const letters = this.#dead({ application }).map(letterOf)
      return letters
        .filter((one) => compare(one, before) > 0)
        .sort(compare)
        .slice(0, limit)
    },
  }

  async jobs(
    ...[filter, { after, limit }]: Parameters<MessageStore['jobs']>
  ): Promise<StoredJob[]> {
    return this.#pending(filter.id)
      .filter(
        (row) =>
          row.position > after && row.application === (filter.application ?? row.application),
      )
      .map((row) => jobOf(row, filter.nowMs, filter.withPayload))
      .filter(({ state }) => state === (filter.state ?? state))
      .slice(0, limit)
  }

  async deadLetters(
    ...[filter, { after, limit }]: Parameters<MessageStore['deadLetters']>
  ): Promise<DeadLetter[]> {
    return this.#dead(filter)
      .filter(({ position }) => position > after)
      .slice(0, limit)
      .map(letterOf)
  }

  async payloadOf(position: number): Promise<Uint8Array | null> {
    const row = this.#disk.rows.get(position)
    return row?.death ? row.payload : null
  }

  async revive(
    ...[position, dueMs, expiresMs, , queue]: Parameters<MessageStore['revive']>
  ): Promise<boolean> {
    const row = this.#disk.rows.get(position)
    if (!row?.death) return false
    Object.assign(row, { dueMs, expiresMs, runAtMs: dueMs, route: 'unrouted', ...queue })
    Object.assign(row, { attempts: 0, death: null, isRunning: false, isClaimed: false })
    return true
  }

  async rewrite({
    position,
    isDead,
    envelope,
    priority,
  }: Parameters<MessageStore['rewrite']>[0]): Promise<boolean> {
    const row = this.#disk.rows.get(position)
    if (row === undefined || (row.death !== null) !== isDead || !(isDead || isIdle(row)))
      return false
    Object.assign(row, { envelope, priority })
    return true
  }

  async purge(filter: DeadLetterFilter): Promise<number> {
    return this.#delete(this.#dead(filter))
  }

  async remove(positions: readonly number[]): Promise<number> {
    return this.#delete(this.#dead().filter(({ position }) => positions.includes(position)))
  }

  async trimDeadLetters(keep: number, limit: number): Promise<number> {
    return this.#delete(this.#dead().reverse().slice(keep).reverse().slice(0, limit))
  }

  async fingerprintOf(application: string, key: string, sinceMs: number): Promise<string | null> {
    const known = this.#disk.keys.get(`${application} ${key}`)
    return known !== undefined && known.atMs > sinceMs ? known.fingerprint : null
  }

  async recordKey(
    ...[handled, { nowMs, sinceMs }]: Parameters<MessageStore['recordKey']>
  ): Promise<string | null> {
    const { application, key, fingerprint } = handled
    const known = this.#disk.keys.get(`${application} ${key}`)
    if (known !== undefined && known.atMs > sinceMs) return known.fingerprint
    this.#disk.keys.set(`${application} ${key}`, { fingerprint, atMs: nowMs })
    return null
  }

  async forgetKeys(untilMs: number): Promise<void> {
    for (const [key, { atMs }] of this.#disk.keys) if (atMs <= untilMs) this.#disk.keys.delete(key)
  }

  async tallyGroup(): Promise<null> {
    return null
  }

  countTables(): void {}

  async backUp(): Promise<void> {
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', 'this store has no backups')
  }

  async close(): Promise<void> {
    this.#isClosed = true
  }
}
