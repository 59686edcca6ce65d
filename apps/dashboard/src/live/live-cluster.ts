import type { ClusterReport } from '@nodosum/admin'
import type { ClusterEvent, History } from '@nodosum/admin/internal'
import { applyMergePatch } from '@nodosum/admin/merge-patch'
import * as api from './admin-api.ts'
import { reconnectPauseMs } from './reconnect-pause.ts'
import { noHistory, withSignals } from './signal-history.ts'

/** The state that the dashboard renders, as received from the server. */
export interface LiveState {
  /** `connecting` also covers reconnecting. */
  readonly connection: 'connecting' | 'open' | 'signed out'
  readonly session: api.Session | null
  /** Why access is denied, if a token would not help. */
  readonly denial: string | null
  readonly report: ClusterReport | null
  /** When the report arrived, in `performance.now()` time. */
  readonly reportedAt: number
  readonly history: History
  /** Newest first. */
  readonly events: readonly ClusterEvent[]
  /** The cursor for older events; null if there are none. */
  readonly olderEvents: string | null
  /** Time of the next reconnect attempt, by `performance.now()`; null during an attempt. */
  readonly retryAt: number | null
}

const eventsMax = 1_000

/** A node reports every second, so a stream that is silent for this long may be stuck in a proxy's buffer. */
const silenceMs = 3_000
const pollMs = 1_000
const historyPauseMs = 3_000

/** Holds the live connection to the server and reconnects when it breaks. */
export class LiveCluster {
  readonly #onChange: (state: LiveState) => void
  #state: LiveState = {
    connection: 'connecting',
    session: null,
    denial: null,
    report: null,
    reportedAt: 0,
    history: noHistory,
    events: [],
    olderEvents: null,
    retryAt: null,
  }
  #source: EventSource | null = null
  #timer: ReturnType<typeof setTimeout> | undefined
  #failures = 0
  /** Whether this connection has started loading the history and earlier events. */
  #hasPast = false
  /** Whether the history lacks seconds or late samples that the node has. */
  #hasGaps = false
  #historyReadMs = Number.NEGATIVE_INFINITY
  /** Numbers the connection attempts, so that late responses to an earlier attempt are ignored. */
  #attempt = 0

  constructor(onChange: (state: LiveState) => void) {
    this.#onChange = onChange
  }

  get state(): LiveState {
    return this.#state
  }

  connect(): void {
    this.#set({ connection: 'connecting', retryAt: null })
    this.#renew()
  }

  close(): void {
    this.#attempt += 1
    clearTimeout(this.#timer)
    this.#source?.close()
    this.#source = null
  }

  async signIn(token: string): Promise<void> {
    await api.signIn(token)
    this.connect()
  }

  async signOut(): Promise<void> {
    await api.signOut()
    this.connect()
  }

  /** Shows the sign-in form even though the server allows anonymous reads. */
  askForToken(): void {
    this.close()
    this.#set({ connection: 'signed out' })
  }

  async loadOlderEvents(): Promise<void> {
    const { olderEvents } = this.#state
    if (olderEvents === null) return
    const { events, next } = await api.readEvents(olderEvents)
    this.#addEvents(events)
    this.#set({ olderEvents: this.#state.events.length < eventsMax ? (next ?? null) : null })
  }

  /** Replaces the connection without showing an interruption. */
  #renew(): void {
    this.close()
    const attempt = this.#attempt
    this.#open(attempt).catch((error: unknown) => {
      if (!(error instanceof api.Problem) || error.status !== 403) this.#retryLater(attempt)
      else if (attempt === this.#attempt)
        this.#set({ denial: error.message, session: null, report: null })
    })
  }

  async #open(attempt: number): Promise<void> {
    const session = await api.readSession()
    if (attempt !== this.#attempt) return
    if (session === null || session === 'unchecked') {
      this.#set({ connection: 'signed out', session: null, report: null, denial: null })
      if (session === 'unchecked') this.#timer = setTimeout(() => this.#renew(), pollMs)
      return
    }
    this.#set({ session, denial: null })
    this.#hasPast = false
    this.#listen(attempt)
  }

  /** Loads the history and events that the live stream missed while disconnected. */
  async #loadPast(): Promise<void> {
    const attempt = this.#attempt
    this.#hasPast = true
    try {
      const [history, page] = await Promise.all([api.readHistory(), api.readEvents()])
      if (attempt !== this.#attempt) return
      this.#set({ history, olderEvents: page.next ?? null })
      this.#addEvents(page.events)
    } catch {
      // Try loading again when the next report arrives.
      if (attempt === this.#attempt) this.#hasPast = false
    }
  }

  #listen(attempt: number): void {
    const source = api.openLive()
    this.#source = source
    const expectEvent = (): void => {
      clearTimeout(this.#timer)
      this.#timer = setTimeout(() => void this.#poll(attempt), silenceMs)
    }
    expectEvent()
    const on = <T>(name: string, handle: (data: T) => void): void => {
      source.addEventListener(name, ({ data }: MessageEvent<string>) => {
        expectEvent()
        handle(JSON.parse(data))
      })
    }
    on<ClusterReport>('report', (report) => this.#report(report))
    on<unknown>('changes', (patch) => {
      if (this.#state.report !== null) this.#report(applyMergePatch(this.#state.report, patch))
    })
    on<readonly ClusterEvent[]>('events', (events) => this.#addEvents(events))
    on('renew', () => this.#renew())
    source.addEventListener('error', () => this.#retryLater(attempt))
  }

  /** Replaces a silent stream with polling, provided that ordinary requests get through. */
  async #poll(attempt: number): Promise<void> {
    const timer = this.#timer
    const polled = await Promise.all([api.readReport(), api.readEvents()]).catch(() => null)
    // An event of the stream has set a new timer meanwhile.
    if (attempt !== this.#attempt || timer !== this.#timer) return
    if (polled === null && this.#source === null) return this.#retryLater(attempt)
    this.#timer = setTimeout(() => void this.#poll(attempt), pollMs)
    if (polled === null) return
    this.#source?.close()
    this.#source = null
    const [report, { events }] = polled
    this.#report(report)
    this.#addEvents(events)
  }

  #report(report: ClusterReport): void {
    this.#failures = 0
    const { signals, verdict } = report
    const { report: before, history: known } = this.#state
    const isAhead = signals?.atMs > (known.atMs.at(-1) ?? Number.POSITIVE_INFINITY) + 1_000
    if (this.#hasPast && (isAhead || signals?.revision !== before?.signals?.revision))
      this.#hasGaps = true
    const history =
      signals == null ? this.#state.history : withSignals(this.#state.history, signals)
    this.#set({ connection: 'open', report, reportedAt: performance.now(), history })
    if (!this.#hasPast && verdict.level !== 'starting') void this.#loadPast()
    if (this.#hasGaps && performance.now() - this.#historyReadMs > historyPauseMs)
      void this.#fillGaps()
  }

  async #fillGaps(): Promise<void> {
    const attempt = this.#attempt
    this.#hasGaps = false
    this.#historyReadMs = performance.now()
    const history = await api.readHistory().catch(() => null)
    if (history === null) this.#hasGaps = true
    else if (attempt === this.#attempt) this.#set({ history })
  }

  #addEvents(added: readonly ClusterEvent[]): void {
    const byId = new Map([...this.#state.events, ...added].map((event) => [event.id, event]))
    const events = [...byId.values()].sort((a, b) => b.atMs - a.atMs)
    this.#set({ events: events.slice(0, eventsMax) })
  }

  #retryLater(attempt: number): void {
    if (attempt !== this.#attempt) return
    this.close()
    this.#failures += 1
    const pauseMs = reconnectPauseMs(this.#failures, Math.random())
    this.#set({ connection: 'connecting', retryAt: performance.now() + pauseMs })
    this.#timer = setTimeout(() => this.connect(), pauseMs)
  }

  #set(change: Partial<LiveState>): void {
    this.#state = { ...this.#state, ...change }
    this.#onChange(this.#state)
  }
}
