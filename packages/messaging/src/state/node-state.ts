import {
  afterCoarse,
  type Clock,
  type HealthProblem,
  type Logger,
  type NodeId,
  type TimerHandle,
} from '@nodosum/kernel'
import { errorFields, LogThrottle, type TableSizes } from '@nodosum/kernel/internal'
import { inRootContext } from '@nodosum/kernel/node/internal'
import { checkFunction } from '@nodosum/kernel/options/internal'
import { checkKey } from '../base/call-checks.ts'
import { requestProblemTitles, stuckJobsTitle } from '../base/problem-titles.ts'
import type { HandlerContext } from '../contracts/handler-context.ts'
import { rendezvousOwner } from '../routing/rendezvous.ts'
import { Claims } from './claims.ts'
import { DeferredAborts } from './deferred-aborts.ts'
import { type Entry, EntryTable, Expiry } from './entry-table.ts'
import { Handover } from './handover.ts'
import { type Caller, KeyCalls, type KeyStatus, waitingMax, waitMs } from './key-calls.ts'
import { Loans } from './loans.ts'
import { parseLoan, parsePiece } from './messages.ts'
import { Peers } from './peers.ts'
import { Pieces, piecesPerValueMax } from './pieces.ts'
import { Staleness } from './staleness.ts'
import type {
  HandoverResult,
  KeyedStateOptions,
  LocalState,
  OpenState,
  StateCounters,
  StateEntry,
  StateHost,
  StateMember,
  StateStats,
} from './types.ts'
import { Unloads } from './unloads.ts'
import { ValueSource } from './value-source.ts'

const defaultEntriesMax = 100_000
/** A pause of the process shows as a gap between ticks. Whole seconds use the node's shared timer, and add no wake-up. */
const tickMs = 1_000
/** While calls wait, or entries have to leave. */
const busyTickMs = 200
/** Bounds the time for which the removal of expired entries blocks the event loop. */
const sweepMax = 5_000
/** How long `close` waits without progress of the handover. A drain has its own deadline. */
const closeTimeoutMs = 5_000

/** The state of one application on one node. */
export class NodeState implements OpenState {
  readonly definition: object
  readonly local: LocalState<unknown>
  readonly aborts: DeferredAborts
  readonly #counters: StateCounters = {
    uses: 0,
    loads: 0,
    evicted: 0,
    expired: 0,
    invalidated: 0,
    sent: 0,
    received: 0,
    lost: 0,
    rejected: 0,
  }
  readonly #host: StateHost
  readonly #table: EntryTable
  readonly #peers: Peers
  readonly #handover: Handover
  readonly #claims: Claims
  readonly #staleness: Staleness
  readonly #calls: KeyCalls
  readonly #loans: Loans
  readonly #pieces: Pieces
  readonly #unloads: Unloads | null
  #isEmptying = false
  #timer: TimerHandle | null = null
  #isTickSoon = false
  #isClosed = false

  constructor(definition: object, options: KeyedStateOptions<unknown>, host: StateHost) {
    const { application, environment } = host
    const { scheduler, logger, idleWatch } = environment
    if (options.onlyCallersOwn) host.environment.directory.servers?.limitToCallers(application)
    const counters = this.#counters
    const expiry =
      (options.expiresAt ?? options.ttlMs) === undefined
        ? null
        : new Expiry<Entry>(options, scheduler)
    const table = new EntryTable(options.entriesMax ?? defaultEntriesMax, counters, expiry)
    const peers = new Peers(host)
    const pieces = new Pieces(peers, scheduler)
    const handover = new Handover(host, table, counters, options.handover || undefined, pieces)
    const source = new ValueSource(application, options)
    const checkAbsence = (): void => this.#staleness.checkAbsence()
    const claims = new Claims({
      host,
      peers,
      table,
      handover,
      checkAbsence,
      checkPeerView: (view) => this.#staleness.checkPeerView(view),
      suspended: () => this.review(),
      claimed: () => {
        this.#calls.review()
        idleWatch.notify()
      },
    })
    const discarded = new DiscardLog(application, logger, scheduler).report
    this.definition = definition
    this.aborts = new DeferredAborts(scheduler)
    this.#host = host
    this.#table = table
    this.#peers = peers
    this.#handover = handover
    this.#claims = claims
    this.#pieces = pieces
    this.#unloads = this.#openUnloads(options)
    table.unloader = this.#unloads
    this.#staleness = new Staleness({
      host,
      peers,
      table,
      claims,
      hasHandover: handover.bytesMax > 0,
    })
    this.#calls = new KeyCalls({
      ...{ application, table, counters, checkAbsence, clock: scheduler, source },
      idleWatch,
      status: (key) => this.#status(key),
      isInDoubt: () => claims.isInDoubt,
      obstacle: (key) => claims.obstacle(key),
      borrow: (call) => this.#loans.borrow(call),
      discarded,
    })
    this.#loans = new Loans({
      ...{ host, peers, handover, source, unloads: this.#unloads },
      use: (key, run) => this.use(key, run, null),
      isClosed: () => this.#isClosed,
      discarded,
    })
    this.local = {
      owner: (key) => {
        checkKey('state.owner(key)', 'the key', key)
        return rendezvousOwner(key, claims.serving(peers.candidates)) ?? null
      },
      use: (key, run) => this.use(key, run, null),
      stats: () => this.stats(),
      clear: () => table.clear(),
    }
    peers.channel.onRequest((payload, { from }) => {
      const piece = parsePiece(payload)
      if (piece !== null) return pieces.serve(piece, from as NodeId)
      const loan = parseLoan(payload)
      return loan
        ? this.#loans.handle(loan, from as NodeId)
        : claims.handle(payload, from as NodeId)
    })
    this.review()
  }

  use<R>(
    key: string,
    run: (entry: StateEntry<unknown>) => R | Promise<R>,
    caller: Caller | null,
  ): Promise<R> {
    return new Promise((resolve, reject) => {
      checkKey('state.use(key, callback)', 'the key', key)
      checkFunction('state.use(key, callback)', run, 'which receives the entry')
      // Use the entry that a call to `ownerOf(key)` reaches.
      this.#calls.submit({ key: key.toWellFormed(), run, caller, resolve, reject })
    })
  }

  isRequest({ method, deadlineMs }: HandlerContext): boolean {
    return method === null
      ? deadlineMs !== null
      : this.#host.methods().get(method)?.kind === 'request'
  }

  isPlainMessage({ method, deadlineMs, isDurable }: HandlerContext): boolean {
    if (isDurable) return false
    return method === null
      ? deadlineMs === null
      : this.#host.methods().get(method)?.kind === 'message'
  }

  owners(candidates: readonly NodeId[]): readonly NodeId[] {
    return this.#claims.serving(candidates)
  }

  lacks(key: string): boolean {
    // The claim of the only node ends at once, so its lanes can keep their order.
    const isAlone = this.#peers.candidates.length < 2 && this.#peers.holders.length < 2
    if (isAlone && !this.#host.environment.directory.isJoining) return false
    return this.#status(key) !== 'held'
  }

  reserve(key: string, context: object): (() => void) | null {
    return this.#status(key) === 'held' ? this.#handover.reservations.add(key, context) : null
  }

  /** Logs a message whose handler could not use its key. Nobody repeats it. */
  dropped({ application, method, from }: HandlerContext, code: string): void {
    this.#host.environment.drops.report({ application, method, code, peer: from })
  }

  isReserved(key: string, context: object): boolean {
    if (!this.#handover.reservations.has(key, context)) return false
    // A version without this state does not wait for the key.
    const owner = rendezvousOwner(key, this.#peers.candidates)
    return owner === undefined || this.#peers.holders.includes(owner)
  }

  problems(): HealthProblem[] {
    return [...this.#stuckCallbacks(), ...(this.#unloads?.problems() ?? [])]
  }

  #stuckCallbacks(): HealthProblem[] {
    const { application } = this.#host
    const ages = this.#calls.stuckMs()
    if (ages[0] === undefined) return []
    const keys = ages.length === 1 ? '1 key' : `${ages.length} keys`
    return [
      {
        title: `A state callback of ${application} is stuck`,
        detail: `callbacks have blocked ${keys} of ${application} for up to ${Math.round(ages[0] / 1_000)} s, and other calls for a blocked key fail after ${waitMs / 1_000} s`,
        remedy:
          'Add a timeout to whatever load and the callback of state.use await. A restart of this node frees the keys.',
        sinceMs: Math.round(this.#host.environment.scheduler.wallMs() - ages[0]),
        subject: { kind: 'application', name: application },
        explains: [
          stuckJobsTitle(application),
          ...Object.values(requestProblemTitles(application)),
        ],
      },
    ]
  }

  get hasUnsaved(): boolean {
    return this.#unloads !== null && this.#table.size > 0
  }

  setEmptying(isEmptying: boolean): void {
    this.#isEmptying = isEmptying && this.#unloads !== null
    this.review()
  }

  get isBusy(): boolean {
    if (this.#isEmptying && this.hasUnsaved) return true
    const { candidates, holders } = this.#peers
    const { self, drain } = this.#host.environment
    // When all nodes drain together, this one keeps its keys until its calls have finished.
    if (drain.stage === 'finishing' && candidates.includes(self)) return false
    if (!candidates.some((node) => node !== self && holders.includes(node))) return false
    return (
      this.#claims.isTransferring ||
      this.#pieces.unsent > 0 ||
      this.#handover.reservations.size > 0 ||
      (this.#handover.bytesMax > 0 ? this.#table.size : this.#table.locked) > 0
    )
  }

  awaitsConfirmation(): boolean {
    this.#staleness.checkAbsence()
    return this.#claims.awaitsConfirmation && this.#table.size > 0
  }

  memberChanged(member: StateMember): void {
    this.#staleness.checkAbsence()
    this.#staleness.memberChanged(member)
    this.#checkView()
    this.review()
  }

  stats(): StateStats {
    const { size: entries, max: entriesMax } = this.#table
    return { entries, entriesMax, waiting: this.#calls.waiting, ...this.#counters }
  }

  countTables(tables: TableSizes): void {
    // A full LRU table is healthy. Only locked entries can exhaust it.
    tables.add('state_locked_entries', { size: this.#table.locked, max: this.#table.max })
    tables.add('state_waiting_calls', { size: this.#calls.waiting, max: waitingMax })
  }

  watchHandover(): () => HandoverResult {
    const unloads = this.#unloads
    if (this.#handover.bytesMax === 0 && unloads === null) return () => ({ lost: 0, remaining: 0 })
    const missing = (): number =>
      this.#handover.unconfirmed +
      (unloads?.refused ?? 0) +
      this.#counters.invalidated -
      this.#calls.discarded
    const lostEarlier = missing() - this.#claims.inFlight
    return () => {
      // With `unload`, even the last node should have none left.
      const unsaved = unloads === null ? 0 : this.#table.size
      return { lost: missing() - lostEarlier + unsaved, remaining: this.#table.size - unsaved }
    }
  }

  async handOver(): Promise<void> {
    await this.#whileProgressing()
    if (this.hasUnsaved && !this.#isEmptying) {
      this.setEmptying(true)
      await this.#whileProgressing()
    }
    // `close` reports the entries that `unload` has not saved.
    if (this.isBusy && this.#unloads === null)
      this.#handover.lose(this.#table.size, `close() made no progress for ${closeTimeoutMs} ms`)
  }

  async #whileProgressing(): Promise<void> {
    // An entry outweighs the pieces that it turns into.
    const pending = (): number =>
      this.isBusy ? piecesPerValueMax * this.#table.size + this.#pieces.unsent + 1 : 0
    await this.#host.environment.idleWatch.waitWhileFalling(pending, closeTimeoutMs)
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
    this.#unloads?.close()
    this.#pieces.close()
    this.#claims.close()
    this.#calls.close()
    this.aborts.close()
  }

  #openUnloads(options: KeyedStateOptions<unknown>): Unloads | null {
    if (options.unload === undefined) return null
    return new Unloads({
      host: this.#host,
      unload: (key, value) => options.unload?.(key, value),
      isInDoubt: () => {
        this.#staleness.checkAbsence()
        return this.#claims.mayHaveRival
      },
      lose: (reason) => this.#handover.lose(1, reason, 'save'),
      ended: (entry) => {
        this.#table.unlock(entry)
        this.#calls.resume(entry.key)
        this.#host.environment.idleWatch.notify()
      },
    })
  }

  #status(key: string): KeyStatus {
    if (this.#isClosed) return 'closed'
    this.#staleness.checkAbsence()
    this.#checkView()
    const { candidates } = this.#peers
    const owner = rendezvousOwner(key, this.#claims.serving(candidates))
    if (owner !== this.#host.environment.self) return 'moved'
    if (this.#claims.holds(key, candidates)) return 'held'
    this.#claims.ensure()
    return 'claiming'
  }

  #checkView(): void {
    if (this.#staleness.checkView()) inRootContext(() => this.#claims.viewChanged())
  }

  /** Deferred, so that the changes of one turn share a tick, and no callback runs inside membership's listeners. */
  review(): void {
    if (this.#isTickSoon || this.#isClosed) return
    this.#isTickSoon = true
    this.#timer?.cancel()
    this.#timer = inRootContext(() => this.#host.environment.scheduler.after(0, () => this.#tick()))
  }

  /** Without waiting calls or a change of members, its cost depends on neither the peers nor the entries. */
  #tick(): void {
    const { environment, pauseMs } = this.#host
    this.#staleness.checkAbsence()
    this.#checkView()
    if (this.#claims.hasUncheckedPeers) this.#claims.checkNewPeers()
    if (this.#isEmptying) this.#table.retireAll()
    const isSwept = this.#table.sweep(sweepMax) < sweepMax
    const hasWork = this.#calls.waiting > 0 || this.#isEmptying
    const delayMs = Math.min(isSwept && !hasWork ? tickMs : busyTickMs, pauseMs / 3)
    this.#timer?.cancel()
    this.#timer = afterCoarse(environment.scheduler, delayMs, () => this.#tick())
    this.#isTickSoon = false
    this.#claims.ensure()
    this.#calls.review()
    this.#loans.review()
  }
}

const discardLogIntervalMs = 10_000

/** Logs the entries of one application that are discarded because a callback has thrown. Keys are private, so it omits them. */
class DiscardLog {
  readonly #application: string
  readonly #logger: Logger
  readonly #clock: Clock
  readonly #throttle = new LogThrottle(discardLogIntervalMs)
  #count = 0

  constructor(application: string, logger: Logger, clock: Clock) {
    this.#application = application
    this.#logger = logger
    this.#clock = clock
  }

  readonly report = (error: unknown): void => {
    this.#count += 1
    if (!this.#throttle.allows(this.#clock.nowMs())) return
    const [application, count] = [this.#application, this.#count]
    this.#count = 0
    this.#logger.warn(
      { event: 'state.discarded', application, count, ...errorFields(error) },
      `an entry of ${application} will be loaded again, because its callback threw`,
    )
  }
}
