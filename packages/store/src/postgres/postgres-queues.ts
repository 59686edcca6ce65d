import type {
  DatabaseClient,
  HealthProblem,
  JobCounts,
  JobQueues,
  MessageStore,
  MessageToStore,
  Settlement,
  SharedQueues,
  StoredJob,
  StoredMessage,
} from '@nodosum/kernel'
import { isNodosumError, type Placement } from '@nodosum/kernel'
import { asciiJson } from '@nodosum/kernel/internal'
import { postgresHintValues } from '../list-hint.ts'
import {
  countsOf,
  jobOf,
  lowestPriority,
  messageOf,
  queueHeadOf,
  runAtOf,
  withHolds,
} from '../message-rows.ts'
import { listScope } from '../record-rows.ts'
import { claimSql, insertClaimedSql } from './claim-sql.ts'
import { GroupLimits } from './group-limits.ts'
import { alikeValues, insertAlikeSql, insertValues } from './insert-values.ts'
import { type LateClaim, LateClaims } from './late-claims.ts'
import { LockAwareBatcher, retryWhileLocked } from './lock-aware-batcher.ts'
import { type KeyedQueues, OrderingKeys } from './ordering-keys.ts'
import type { PostgresAcks } from './postgres-acks.ts'
import {
  type PostgresConnection,
  patientWaitFactor,
  type RunOptions,
} from './postgres-connection.ts'
import {
  keyColumn,
  positionsOf,
  type QueueSql,
  queueSql,
  type SqlSettings,
  withBriefLockWait,
} from './postgres-sql.ts'
import type { PostgresVacuum } from './postgres-vacuum.ts'
import { QueueCursor } from './queue-cursor.ts'
import { type RateColumn, rateValueOf } from './rate-column.ts'
import { RunningLimit } from './running-limit.ts'
import type { SchemaWatch } from './schema-watch.ts'
import { SkippedJobs } from './skipped-jobs.ts'
import type { SqlRow } from './sql-statement.ts'

/** Rows that one poll makes ready, or finds expired. */
const updateRows = 2_000

/** Bounds the statements of one claim that keeps finding jobs whose key or group is busy. */
const claimRoundsMax = 8

/** Fewer dead letters are cheap to count, and a count shows another node's changes sooner than the statistics do. */
export const deadCountedAlways = 1_000

type Claim = NonNullable<ReturnType<NonNullable<MessageToStore['claimOffer']>['take']>>
type Wanted = Parameters<MessageStore['due']>[0]

export interface Retry {
  readonly position: number
  readonly settlement: Settlement & { readonly kind: 'postponed' }
}

interface PostgresQueuesDependencies extends SqlSettings {
  readonly connection: PostgresConnection
  readonly cluster: string
  readonly rates: RateColumn
  readonly acks: PostgresAcks
  readonly vacuum: PostgresVacuum
  readonly watch: SchemaWatch
  /** The last count, plus this node's own changes. */
  knownDead(): number
  counted(counts: readonly JobCounts[], bytes: number): void
}

function positionsIn(row: SqlRow | undefined): number[] {
  return String(row?.positions).split(',').map(Number)
}

/** The job queues of one cluster in a PostgreSQL store. */
export class PostgresQueues implements JobQueues, SharedQueues {
  scannedBytes = 0
  onReplaced: ((job: StoredJob) => Promise<void>) | undefined
  onReady: KeyedQueues['onReady']
  readonly keys: OrderingKeys
  readonly groups: GroupLimits
  readonly #store: PostgresQueuesDependencies
  readonly #cursor: QueueCursor
  /** By application. Empty unless the node has `join.alone`. */
  readonly #limits = new Map<string, RunningLimit>()
  readonly #sql: QueueSql & Readonly<Record<'claim' | 'insertClaimed' | 'insertAlike', string>>
  /** It has no timeout of its own, because `LateClaims` retries. */
  readonly #unclaims = new LockAwareBatcher(
    (claims: readonly LateClaim[]) =>
      this.requeue(this.#sql.unclaim, [
        JSON.stringify(claims.map(({ id }) => id)),
        JSON.stringify(claims),
      ]),
    0,
  )
  readonly #lateClaims = new LateClaims((claims) =>
    Promise.all(claims.map((claim) => this.#unclaims.add(claim))),
  )
  #lastDead: { readonly version: unknown; readonly rows: readonly SqlRow[] } | null = null
  readonly #skipped = new SkippedJobs((name, values) =>
    this.#run(name, values).catch(() => undefined),
  )

  constructor(store: PostgresQueuesDependencies) {
    this.#store = store
    this.#sql = store.rates.statements((settings) => ({
      ...queueSql(settings),
      claim: claimSql(settings),
      insertClaimed: insertClaimedSql(settings),
      insertAlike: insertAlikeSql(settings),
    }))
    this.keys = new OrderingKeys(store.schema, this)
    this.groups = new GroupLimits(store.rates, this)
    this.#cursor = new QueueCursor(store.schema, async (text, values) => {
      const rows = await this.run(text, values, { isPrepared: true })
      store.connection.planGeneration = rows[0]?.plans as string
      return rows
    })
  }

  watchKeys(onReady: KeyedQueues['onReady']): void {
    this.onReady = onReady
  }

  limitRunning(application: string, max: number): void {
    const read = (nowMs: number): Promise<readonly SqlRow[]> =>
      this.run(this.#sql.runningClaims, [nowMs, application], { isPrepared: true })
    this.#limits.set(application, new RunningLimit(max, read))
  }

  /** Inserts messages in one statement, and resolves with their positions. */
  async insert(messages: readonly MessageToStore[], options: RunOptions): Promise<number[]> {
    const { connection, cluster } = this.#store
    // The jobs of a burst are claimed together, and spread over the workers.
    const only = messages.length === 1 ? messages[0] : undefined
    // Only a claim checks a limit.
    const claim = only && !this.#limits.has(only.application) ? only.claimOffer?.take() : null
    if (only && claim) return [await this.#insertClaimed(only, claim, options)]
    const isInTransaction = options.client !== undefined
    const alike = isInTransaction ? null : alikeValues(messages)
    const values = [cluster, ...(alike ?? [...insertValues(messages), Number(isInTransaction)])]
    const onLate = ([late]: readonly SqlRow[]): void =>
      this.unclaimInserted(messages, positionsIn(late))
    const [row] = await connection.run(alike ? this.#sql.insertAlike : this.#sql.insert, values, {
      ...options,
      onLate,
      isPrepared: true,
    })
    const positions = positionsIn(row)
    this.saw(positions.at(-1) as number)
    return positions
  }

  /** Call it with the last position of an insert. */
  saw(position: number): void {
    this.#cursor.saw(position)
  }

  /** Inserts a job whose sender has a slot for it, and resolves with its position. */
  async #insertClaimed(
    message: MessageToStore,
    claim: Claim,
    options: RunOptions,
  ): Promise<number> {
    const { nowMs, untilMs, worker } = claim
    const { id, application, envelope, payload, acceptedMs, expiresMs } = message
    const { route, priority } = message.placement as Placement
    const scans = JSON.stringify(this.#cursor.scans({ application, route }, priority))
    const job = [id, envelope, payload, Math.round(acceptedMs), Math.round(expiresMs), priority]
    const claimed = `1 ${nowMs} ${worker}`
    // The sender has been told of a failure and does not run the job, which would otherwise count as crashed.
    const unclaim = (): void =>
      this.#lateClaims.undo([{ id, attempts: 1, untilMs, route, claimed }])
    const values = [application, route, scans, ...job, untilMs, claimed]
    const terms = { ...options, onLate: unclaim, isPrepared: true }
    const [row] = await this.run(this.#sql.insertClaimed, values, terms).catch((error: unknown) => {
      if (isNodosumError(error) && error.class === 'ambiguous') unclaim()
      throw error
    })
    if (Number(row?.attempts) === 1) message.claimOffer?.confirm()
    this.#cursor.saw(Number(row?.position), priority)
    return Number(row?.position)
  }

  /** Call it for an insert that has committed after its deadline. A job that can start at once is inserted as claimed. */
  unclaimInserted(messages: readonly MessageToStore[], positions: readonly number[] = []): void {
    this.#lateClaims.undo(
      messages.flatMap(({ id, attempts, dueMs, placement }, index) => {
        if (!placement?.isRunning) return []
        const [position, untilMs] = [positions[index], Math.round(dueMs)]
        return { position, id, attempts, untilMs, route: placement.route, claimed: null }
      }),
    )
  }

  get unclaimingIds(): readonly string[] {
    return this.#lateClaims.ids
  }

  async poll(nowMs: number): ReturnType<JobQueues['poll']> {
    // Read first: most polls find nothing to update.
    let polled = await this.#cursor.poll(nowMs)
    if (polled.nextMs <= nowMs) {
      const promoted = await this.requeue(this.#sql.promote, [
        nowMs,
        updateRows,
        this.#cursor.fromMs,
      ])
      polled = await this.#cursor.poll(nowMs)
      if (polled.nextMs <= nowMs && promoted.length < updateRows)
        void this.#skipped.leftDue(polled.nextMs, nowMs)
    }
    this.#skipped.polled(polled)
    const { heads: ready, nextMs, rows } = polled
    const { pauses = null, tick = null, blocked = null, clock } = rows[0] ?? {}
    this.groups.polled(blocked !== null)
    return {
      ready,
      clockMs: 1_000 * Number(clock),
      nextDueMs: Number.isFinite(nextMs) ? nextMs : null,
      ...(pauses !== null && { pauses: (pauses as string).split(',') }),
      ...(tick !== null && { nextTickMs: Number(tick) }),
    }
  }

  /** Runs a statement whose first parameter is the cluster. */
  run(text: string, values: readonly unknown[], options?: RunOptions): Promise<readonly SqlRow[]> {
    return this.#store.connection.run(text, [this.#store.cluster, ...values], options)
  }

  /** Like `run`, for a statement that may make jobs ready or due. The next claim then finds them. */
  async requeue(
    statement: string,
    values: readonly unknown[],
    options?: RunOptions,
  ): Promise<readonly SqlRow[]> {
    const rows = await this.run(statement, values, options)
    this.#cursor.requeued(rows)
    return rows
  }

  /** Like `requeue`, for jobs that an app's transaction may have locked. */
  move(
    update: string,
    values: readonly unknown[],
    client?: DatabaseClient,
  ): Promise<readonly SqlRow[]> {
    return this.#change(update, client, (text) => this.requeue(text, values, { client }))
  }

  /** Runs a DELETE of jobs that an app's transaction may have locked, and wakes the jobs behind them. */
  async remove(
    statement: string,
    values: readonly unknown[],
    client?: DatabaseClient,
  ): Promise<readonly SqlRow[]> {
    const rows = await this.#change(statement, client, (text) => this.run(text, values, { client }))
    await this.keys.advance(rows, client)
    return rows
  }

  #change(
    statement: string,
    client: DatabaseClient | undefined,
    run: (text: string) => Promise<readonly SqlRow[]>,
  ): Promise<readonly SqlRow[]> {
    if (client !== undefined) return run(statement)
    return retryWhileLocked(this.#store.connection.timeoutMs, () =>
      run(withBriefLockWait(statement)),
    )
  }

  requeued(rows: readonly SqlRow[]): void {
    this.#cursor.requeued(rows)
  }

  async claim(wanted: Wanted): Promise<readonly StoredMessage[]> {
    const { queue } = wanted
    const running = wanted.isAttempt === false ? undefined : this.#limits.get(queue.application)
    if (running !== undefined && (await running.isTaken(wanted.nowMs))) return []
    const claimed: StoredMessage[] = []
    let { limit, bytesMax } = wanted
    for (let round = 0; round < claimRoundsMax; round++) {
      const rest = { ...wanted, limit, bytesMax }
      const { jobs, parked, lastBlocked } = await this.#claim(rest).catch((error: unknown) => {
        // The jobs of earlier rounds must still run. The next claim reports a lasting fault.
        if (claimed.length === 0) throw error
        return { jobs: [], parked: 0, lastBlocked: undefined }
      })
      claimed.push(...jobs)
      limit -= jobs.length
      for (const { payload } of jobs) bytesMax -= payload.length
      if (parked === 0 || (claimed.length > 0 && (parked < limit || bytesMax <= 0))) break
      // A job whose start has been counted toward a rate must not wait for a further round.
      if (round < claimRoundsMax - 1 && !jobs.some((job) => job.hasGroupRate)) continue
      // The caller takes a short claim for an empty queue, and other groups would wait for the next poll.
      if (lastBlocked) this.onReady?.(lastBlocked)
      break
    }
    return claimed
  }

  async #claim(wanted: Wanted): Promise<{
    jobs: StoredMessage[]
    parked: number
    lastBlocked: ReturnType<typeof queueHeadOf> | undefined
  }> {
    const { queue, nowMs, untilMs, limit, bytesMax } = wanted
    const { isAttempt = true, worker = '', priorityMin = lowestPriority } = wanted
    const { connection, acks } = this.#store
    const { application, route } = queue
    const claimant = ` ${nowMs} ${worker}`
    const unclaim = (rows: readonly SqlRow[]): void => {
      const claims = rows
        .filter(({ id, mark }) => id != null && mark !== 'parked')
        .map((row) => {
          const { position, id, attempts } = messageOf(row, application, untilMs)
          return { position, id, attempts, untilMs, route, claimed: attempts + claimant }
        })
      if (isAttempt) this.#lateClaims.undo(claims)
    }
    const scans = JSON.stringify(this.#cursor.scans(queue, priorityMin))
    const terms = [application, route, limit, bytesMax, untilMs, Number(isAttempt), scans]
    const rows = await acks.carryWith((acked) =>
      this.run(this.#sql.claim, [...terms, ...acked, claimant], {
        onLate: unclaim,
        isPrepared: true,
      }),
    )
    for (const row of rows) this.#cursor.saw(Number(row.position), Number(row.priority))
    void this.#skipped.claimed(queue, priorityMin, rows)
    const waitMs = patientWaitFactor * connection.timeoutMs
    const [attempts, claim] = [isAttempt ? rows : [], { application, nowMs, waitMs }]
    try {
      const parked = await this.keys.park(attempts, claim, unclaim)
      const blocked = await this.groups.block(attempts, parked, claim, unclaim)
      let starting = rows.filter(({ id }) => !parked.has(id) && !blocked.has(id))
      const running = isAttempt ? this.#limits.get(application) : undefined
      if (running !== undefined) {
        const excess = new Set(await running.excessOf(starting, nowMs))
        if (excess.size > 0) unclaim([...excess])
        starting = starting.filter((row) => !excess.has(row))
      }
      const last = rows.findLast(({ id }) => blocked.has(id))
      return {
        jobs: starting.map((row) => messageOf(row, application, untilMs)),
        parked: parked.size + blocked.size,
        lastBlocked: last && queueHeadOf({ ...last, ...queue }),
      }
    } catch (error) {
      unclaim(rows)
      throw error
    }
  }

  /** Resolves with whether each claim was still held. */
  async retry(retries: readonly Retry[]): Promise<boolean[]> {
    const rows = retries.map(({ position, settlement }) => {
      const {
        claim,
        dueMs,
        attempts,
        failures,
        placement,
        deferredMs = 0,
        givesWay = false,
        goesBehind = false,
      } = settlement
      const { route, priority, isRunning = false, orderingKey, groupLimit } = placement ?? {}
      const match = [position, claim?.id, claim?.attempts, claim && Math.round(claim.untilMs)]
      const key = orderingKey === undefined ? null : keyColumn(orderingKey)
      const placed = [
        route,
        priority,
        isRunning,
        runAtOf(settlement),
        key,
        claim?.isRunning,
        deferredMs,
        givesWay,
        settlement.envelope,
        goesBehind,
        claim?.isLost && 'lost',
        settlement.wokenMs,
        groupLimit?.key,
        groupLimit?.max,
        rateValueOf(groupLimit),
      ]
      return [...match, Math.round(dueMs), attempts, asciiJson(JSON.stringify(failures)), ...placed]
    })
    const { connection } = this.#store
    const changed = await this.requeue(
      this.#sql.retry,
      [JSON.stringify(rows), positionsOf(retries)],
      {
        waitMs: patientWaitFactor * connection.timeoutMs,
      },
    )
    const positions = new Set(changed.map(({ position }) => Number(position)))
    return retries.map(({ position }) => positions.has(position))
  }

  async renew(
    ...[claims, untilMs, contested]: Parameters<SharedQueues['renew']>
  ): Promise<readonly string[]> {
    const held = JSON.stringify(Object.fromEntries(claims.map((one) => [one.id, one.attempts])))
    const rows = await this.#run('renew', [
      positionsOf(claims),
      held,
      untilMs,
      JSON.stringify(contested),
    ])
    return rows.map(({ id }) => id as string)
  }

  async recoverKeys(nowMs: number): Promise<void> {
    await this.keys.recover(nowMs)
    await this.groups.recover()
  }

  recoverGroups(): Promise<void> {
    return this.groups.recoverNow()
  }

  requireRates(transaction?: DatabaseClient): Promise<void> | null {
    return this.#store.rates.require(transaction)
  }

  pauseGroup(...[group, _nowMs, forMs]: Parameters<SharedQueues['pauseGroup']>): Promise<void> {
    return this.groups.pause(group, forMs)
  }

  heldGroups(
    ...query: Parameters<SharedQueues['heldGroups']>
  ): ReturnType<SharedQueues['heldGroups']> {
    return this.groups.held(...query)
  }

  maintain(): void {
    this.#store.watch.tick()
  }

  checkVacuum(nowMs: number): Promise<HealthProblem | null> {
    return this.#store.vacuum.check(nowMs)
  }

  async count(
    nowMs: number,
    isDormant?: (route: string, application: string) => boolean,
  ): Promise<readonly JobCounts[]> {
    // Only the background count passes `isDormant`. A caller who asks gets a fresh count.
    const rows = await (isDormant ? this.#countAgain(nowMs) : this.#run('count', [nowMs]))
    const counts = countsOf(
      rows.filter(({ state }) => state !== 'bytes'),
      isDormant,
    )
    const { count: totalBytes, oldest: heapBytes } =
      rows.find(({ state }) => state === 'bytes') ?? {}
    this.adoptCount(counts, Number(totalBytes), Number(heapBytes ?? 0))
    return isDormant ? withHolds(counts, rows) : counts
  }

  /** The background count, which scans many dead letters again only after they have changed. */
  async #countAgain(nowMs: number): Promise<readonly SqlRow[]> {
    const [store, last] = [this.#store, this.#lastDead]
    if (store.knownDead() < deadCountedAlways) return await this.#run('count', [nowMs])
    // Read before the scan, so that a change during it causes another.
    const version = (await this.#run('deadVersion', []))[0]?.version ?? null
    const total = last?.rows.reduce((sum, { count }) => sum + Number(count), 0)
    if (last !== null && last.version === version && total === store.knownDead())
      return [...(await this.#run('countPending', [nowMs])), ...last.rows]
    const rows = await this.#run('count', [nowMs])
    const dead = rows.filter(({ state }) => state === 'dead')
    this.#lastDead = version === null ? null : { version, rows: dead }
    return rows
  }

  /** One statement, so that both counts are of the same moment. */
  async countWithKept(nowMs: number, prefix: string): ReturnType<JobQueues['countWithKept']> {
    const scope = `${listScope}${this.#store.cluster} `
    const text = `${this.#sql.count} UNION ALL ${this.#sql.countKept}`
    const rows = await this.run(text, [nowMs, scope + prefix])
    return {
      stored: countsOf(rows.filter(({ state }) => state !== 'bytes' && state !== 'kept')),
      kept: rows
        .filter(({ state }) => state === 'kept')
        .map(({ application, count }) => [String(application).slice(scope.length), Number(count)]),
    }
  }

  adoptCount(counts: readonly JobCounts[], bytes: number, scannedBytes: number): void {
    this.scannedBytes = scannedBytes
    this.#store.counted(counts, bytes)
  }

  async list(
    ...[filter, { after, limit }]: Parameters<MessageStore['jobs']>
  ): Promise<readonly StoredJob[]> {
    const { id, application = null, state = null, nowMs } = filter
    if (id !== undefined)
      return (await this.#run(filter.withPayload ? 'read' : 'find', [nowMs, id])).map(jobOf)
    if (state === 'dead') return []
    const page = [nowMs, application, state, after, limit]
    // No index has an application's or a state's jobs by position, so the indexes read all of them for each page.
    // That pays only where they are rare. Elsewhere, the page is read along the primary key.
    const isRare =
      (application ?? state) !== null &&
      (await this.#run('sample', [...page, 500 + 20 * limit])).length === 0
    const hints = [...postgresHintValues(filter.hint), filter.payloadBytesMax ?? null]
    const rows = await this.#run(isRare ? `${state ?? 'pending'}Jobs` : 'list', [...page, ...hints])
    return rows.map(jobOf)
  }

  async cancel(id: string): Promise<boolean> {
    return (await this.remove(this.#sql.cancel, [id])).length > 0
  }

  /** Deletes the failed jobs whose replacement is due, and resolves with their ids. */
  async giveWay(
    attemptsById: Readonly<Record<string, number | string>>,
    nowMs: number,
  ): Promise<string[]> {
    if (Object.keys(attemptsById).length === 0) return []
    const rows = await this.remove(this.#sql.giveWay, [
      JSON.stringify(attemptsById),
      Math.floor(nowMs),
    ])
    // A job that gives way in a claim has not started the attempt that the claim has counted.
    const jobs = rows
      .map(jobOf)
      .map((job) => ({ ...job, attempts: job.attempts - Number(job.state === 'running') }))
    await Promise.all(jobs.map(async (job) => await this.onReplaced?.(job)))
    return jobs.map(({ id }) => id)
  }

  async reschedule(id: string, dueMs: number): Promise<boolean> {
    return (await this.move(this.#sql.reschedule, [id, dueMs])).length > 0
  }

  async markWoken(id: string, client?: DatabaseClient): Promise<void> {
    await this.#change(this.#sql.markWoken, client, (text) => this.run(text, [id], { client }))
  }

  async priorityOf(id: string): Promise<number | null> {
    const [row] = await this.#run('priorityOf', [id])
    return row === undefined ? null : Number(row.priority)
  }

  async raisePriority(
    application: string,
    ids: readonly string[],
    priority: number,
  ): Promise<void> {
    await this.requeue(this.#sql.raisePriority, [application, JSON.stringify(ids), priority])
  }

  /** Takes the parameters of a `RowBatcher`. */
  rewrite(parameters: readonly string[]): Promise<readonly SqlRow[]> {
    return this.requeue(this.#sql.rewrite, parameters)
  }

  async abandoned(nowMs: number): ReturnType<SharedQueues['abandoned']> {
    // A store without a cluster name runs the jobs of all clusters.
    const rows = this.#store.cluster === '' ? [] : await this.#run('abandoned', [nowMs])
    return rows.map(({ name, count }) => ({ cluster: String(name), count: Number(count) }))
  }

  #run(name: keyof QueueSql, values: readonly unknown[]): Promise<readonly SqlRow[]> {
    const { connection } = this.#store
    const waitMs = name === 'renew' ? patientWaitFactor * connection.timeoutMs : undefined
    return this.run(this.#sql[name], values, { waitMs })
  }
}
