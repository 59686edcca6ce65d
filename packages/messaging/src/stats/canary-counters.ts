import { type Clock, isNodosumError, type NodeId } from '@nodosum/kernel'
import type { CanaryCounts, CanaryWatch, MethodCounts, Outage } from '@nodosum/kernel/internal'
import { ContractError } from '../contracts/contract-error.ts'
import type { Directory } from '../ports.ts'

/** A further analysis replaces the one that was read longest ago. */
const watchesMax = 8
/** Keeps a response within the 10,000 items of an internal payload. */
const rowsMax = 600
const outagesMax = 32
/** Below the interval at which a caller probes an ejected node. */
const togetherMs = 500
/** This many successes in a row end an outage. */
const recoveryCalls = 10
const idleMs = 300_000

/** These are part of every deployment, and show nothing about a version. */
const routineCodes: ReadonlySet<string | null> = new Set([
  'ERR_NODOSUM_PEER_DRAINING',
  'ERR_NODOSUM_NOT_OWNER',
  'ERR_NODOSUM_SHUT_DOWN',
])

/** Stands for a `NO_HANDLER` after which the call went elsewhere. It counts only against a canary that lacks the method. */
const movedOn = 'moved on'

interface Watch extends CanaryWatch {
  readonly rows: Map<string, MethodCounts>
  readonly outages: Set<Outage & { readonly node: NodeId; lastMs: number; successes: number }>
  untilMs: number
  isTruncated: boolean
}

/** Records the outcome of an attempt: its error code, or null. */
export type CountOutcome = (code: string | null) => void

/**
 * Counts call outcomes by method while a canary is being analysed. The caller counts requests and streams,
 * because only it sees timeouts and invalid replies. The receiver counts messages and jobs.
 */
export class CanaryCounters {
  readonly #directory: Directory
  readonly #clock: Clock
  readonly #isControl: (application: string) => boolean
  #watches: readonly Watch[] = []

  constructor(directory: Directory, clock: Clock, isControl: (application: string) => boolean) {
    this.#directory = directory
    this.#clock = clock
    this.#isControl = isControl
  }

  read({ id, tag, value }: CanaryWatch): CanaryCounts {
    const known = this.#watches.find(
      (one) => one.id === id && one.tag === tag && one.value === value,
    )
    const watch: Watch = known ?? {
      id,
      tag,
      value,
      rows: new Map(),
      outages: new Set(),
      untilMs: 0,
      isTruncated: false,
    }
    watch.untilMs = this.#clock.nowMs() + idleMs
    this.#watches = [...this.#watches.filter((one) => one !== watch), watch].slice(-watchesMax)
    return {
      methods: [...watch.rows.values()].map((row) => ({ ...row })),
      isTruncated: watch.isTruncated,
      ...(watch.outages.size > 0 && {
        outages: [...watch.outages].map(({ node, lastMs, successes, ...outage }) => outage),
      }),
    }
  }

  /** Counts an attempt as running. Returns null if no analysis needs its outcome. */
  begin(application: string, method: string | null, from: NodeId, to: NodeId): CountOutcome | null {
    return this.#watches.length === 0 ? null : this.#begin(application, method, from, to)
  }

  #begin(
    application: string,
    method: string | null,
    from: NodeId,
    to: NodeId,
  ): CountOutcome | null {
    if (this.#isControl(application)) return null
    if ((this.#watches[0] as Watch).untilMs < this.#clock.nowMs())
      this.#watches = this.#watches.slice(1)
    const rows: [Watch, MethodCounts][] = []
    for (const watch of this.#watches) {
      const side = this.#isCanary(to, watch)
        ? 'to'
        : this.#isCanary(from, watch)
          ? 'from'
          : 'others'
      const key = `${side} ${application} ${method ?? ''}`
      let row = watch.rows.get(key)
      if (row === undefined) {
        watch.isTruncated = watch.rows.size >= rowsMax
        if (watch.isTruncated) continue
        row = { application, method, side, calls: 0, failed: 0, running: 0, error: null }
        watch.rows.set(key, row)
      }
      row.running += 1
      rows.push([watch, row])
    }
    return (outcome) => {
      const code = outcome === movedOn ? 'ERR_NODOSUM_NO_HANDLER' : outcome
      for (const [watch, row] of rows) {
        row.running -= 1
        if (routineCodes.has(code) || (outcome === movedOn && row.side !== 'to')) continue
        row.calls += 1
        this.#trackOutages(watch, row, to, code)
        if (code === null) continue
        row.failed += 1
        row.error = code
      }
    }
  }

  /** Callers avoid a node that fails, so its totals hardly show a failure that begins late. */
  #trackOutages(
    { outages }: Watch,
    { application, method, side }: MethodCounts,
    node: NodeId,
    code: string | null,
  ): void {
    const nowMs = this.#clock.nowMs()
    let isKnown = false
    for (const outage of outages) {
      if (outage.application !== application || outage.method !== method) continue
      if (outage.node !== node) {
        if (side === 'to' && code !== null) continue
        outage.otherCalls += 1
        if (code !== null) outage.otherFailed += 1
        continue
      }
      isKnown = true
      outage.successes = code === null ? outage.successes + 1 : 0
      if (outage.successes === recoveryCalls) outages.delete(outage)
      else if (nowMs - outage.lastMs >= togetherMs) {
        outage.calls += 1
        if (code !== null) outage.failed += 1
        outage.error = code ?? outage.error
        outage.lastMs = nowMs
      }
    }
    if (isKnown || code === null || side !== 'to' || outages.size >= outagesMax) return
    outages.add({
      application,
      method,
      node,
      lastMs: nowMs,
      successes: 0,
      calls: 1,
      failed: 1,
      error: code,
      otherCalls: 0,
      otherFailed: 0,
    })
  }

  #isCanary(node: NodeId, { tag, value }: CanaryWatch): boolean {
    return this.#directory.tags(node)?.[tag] === value
  }
}

/** Returns the code of a caller's error, or null if the caller's contract declares it as a result. */
export function failureCode(error: unknown): string | null {
  if (error instanceof ContractError) return null
  return isNodosumError(error) ? error.code : 'ERR_NODOSUM_REMOTE_ERROR'
}

/** Returns the outcome to count for an attempt that is not the call's last. */
export function movingOn(code: string | null): string | null {
  return code === 'ERR_NODOSUM_NO_HANDLER' ? movedOn : code
}
