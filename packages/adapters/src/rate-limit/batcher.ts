import { AsyncResource } from 'node:async_hooks'
import { type ErrorCode, isNodosumError, NodosumError } from 'nodosum'
import type { ClusterCounters } from './cluster-counters.ts'
import { type Command, type Count, clock } from './counter.ts'
import { batchMax, isExtension, type Result, unsupported } from './wire.ts'

const pendingMax = 65_536
const retryDelayMs = 20
const watchDelayMs = 20
/** The extra time for an owner that responds but does not have its keys yet. A handover waits for gossip. */
const handoverMs = 4_000
/** How long a request stays open after its calls have timed out. Longer than failure detection usually takes. */
const overdueMs = 15_000
/** How long rejections by an owner are final, after retrying it until the deadline did not help. */
const noRetryMs = 5_000

/** The owner rejected the request without handling it, and its keys are about to move. */
const retryCodes: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  'ERR_NODOSUM_PEER_DRAINING',
  'ERR_NODOSUM_NO_HANDLER',
])

interface Call {
  readonly command: Command
  /** Looked up again for each retry. */
  owner: string | null
  resolve(count: Count): void
  reject(error: unknown): void
}

/** Sends the commands of one event loop turn in one request per owner. No command is applied twice. */
export class Batcher {
  readonly #counters: ClusterCounters
  readonly #timeoutMs: number
  /** Owners with an overdue request. Its end shows when to try again, so no call has to wait as a probe. */
  readonly #stalled = new Map<string, NodosumError>()
  readonly #rejecting = new Set<string>()
  readonly #local: Call[] = []
  readonly #remote: Call[] = []
  /** Most batches end before they need a timer of their own (benchmark `nodosum-rate-limit`). */
  readonly #unwatched = new Set<() => void>()
  #watchTimer: NodeJS.Timeout | null = null
  #pending = 0

  /** Bound, so that a batch does not inherit the trace or deadline of its first caller. */
  readonly #flush = AsyncResource.bind((queue: Call[]) => {
    this.#dispatch(queue.splice(0), clock.nowMs + this.#timeoutMs + handoverMs)
  })

  constructor(counters: ClusterCounters, timeoutMs: number) {
    this.#counters = counters
    this.#timeoutMs = timeoutMs
  }

  submit(command: Command): Promise<Count> {
    return new Promise((resolve, reject) => {
      if (this.#pending >= pendingMax) {
        throw new NodosumError(
          'ERR_NODOSUM_OVERLOAD',
          `${pendingMax} rate-limit calls are in flight`,
        )
      }
      this.#pending += 1
      const call = { command, owner: this.#counters.owner(command[0]), resolve, reject }
      // Local keys finish within this turn, so that the next commands of their callers join its batches.
      if (call.owner === this.#counters.self) {
        if (this.#local.push(call) === 1) process.nextTick(this.#flush, this.#local)
      } else if (this.#remote.push(call) === 1) setImmediate(this.#flush, this.#remote)
    })
  }

  #dispatch(calls: readonly Call[], deadlineMs: number): void {
    // `Map.groupBy` calls into the runtime for each element.
    const byOwner = new Map<string | null, Call[]>()
    for (const call of calls) {
      const { owner } = call
      if (byOwner.get(owner)?.push(call) === undefined) byOwner.set(owner, [call])
    }
    for (const [owner, owned] of byOwner) {
      if (owner === null) {
        this.#fail(
          owned,
          new NodosumError('ERR_NODOSUM_NO_TARGET', 'no ready member has a rate-limit store'),
        )
      } else if (this.#stalled.has(owner)) this.#fail(owned, this.#stalled.get(owner))
      else {
        for (let at = 0; at < owned.length; at += batchMax) {
          this.#send(owner, owned.slice(at, at + batchMax), deadlineMs)
        }
      }
    }
  }

  #send(owner: string, calls: readonly Call[], deadlineMs: number): void {
    let isOverdue = false
    const expire = (message: string): void => {
      isOverdue = true
      const error = new NodosumError('ERR_NODOSUM_REQUEST_TIMEOUT', message, {
        details: { node: owner },
      })
      this.#stalled.set(owner, error)
      this.#fail(calls, error)
    }
    const stopWatching = this.#watch(owner, deadlineMs, expire)
    const end = (settle: () => void): void => {
      stopWatching()
      if (isOverdue) this.#stalled.delete(owner)
      else settle()
    }
    const commands = calls.map(({ command }) => command)
    this.#counters.send(owner, commands, this.#timeoutMs + overdueMs).then(
      (results) => end(() => this.#settle(owner, calls, results, deadlineMs)),
      (error: unknown) =>
        end(() => {
          if (isNodosumError(error) && retryCodes.has(error.code))
            this.#retry(owner, calls, error, deadlineMs)
          else this.#fail(calls, error)
        }),
    )
  }

  /**
   * Calls `expire` at the deadline, or once the owner has been silent for `timeoutMs`. A ping at half time tells
   * a handover from a paused owner. It also lets this process read the reply if it was the one that stalled.
   */
  #watch(owner: string, deadlineMs: number, expire: (message: string) => void): () => void {
    const intervalMs = this.#timeoutMs / 2
    let isResponding = true
    let checks = 0
    const check = (): void => {
      if (!isResponding)
        return expire(
          `${owner} did not respond within the store's timeout of ${this.#timeoutMs} ms`,
        )
      if (checks > 0 && clock.nowMs >= deadlineMs) {
        return expire(`${owner} did not receive its keys within ${this.#timeoutMs + handoverMs} ms`)
      }
      checks += 1
      isResponding = false
      void this.#counters.ping(owner).then((hasReplied) => {
        isResponding = hasReplied
      })
      timer = setTimeout(check, intervalMs)
    }
    let timer: NodeJS.Timeout | undefined
    const firstMs = clock.nowMs + intervalMs
    const start = (): void => {
      timer = setTimeout(check, Math.max(0, firstMs - clock.nowMs))
    }
    this.#unwatched.add(start)
    this.#watchTimer ??= setTimeout(() => this.#startWatches(), Math.min(watchDelayMs, intervalMs))
    return () => {
      if (!this.#unwatched.delete(start)) clearTimeout(timer)
    }
  }

  #startWatches(): void {
    this.#watchTimer = null
    for (const start of this.#unwatched) start()
    this.#unwatched.clear()
  }

  #settle(
    owner: string,
    calls: readonly Call[],
    results: readonly Result[],
    deadlineMs: number,
  ): void {
    const rejected: Call[] = []
    for (let index = 0; index < calls.length; index++) {
      const call = calls[index] as Call
      const result = results[index] as Result
      if (typeof result === 'string') rejected.push(call)
      else if (result[3] === undefined && isExtension(call.command)) call.reject(unsupported(owner))
      else call.resolve(result)
    }
    this.#pending -= calls.length - rejected.length
    if (rejected.length === 0) return
    const reason = JSON.stringify(results.find((result) => typeof result === 'string'))
    const error = new NodosumError(
      'ERR_NODOSUM_STATE_UNAVAILABLE',
      `${owner} rejected the count: ${reason}`,
    )
    this.#retry(owner, rejected, error, deadlineMs)
  }

  #retry(owner: string, calls: readonly Call[], error: Error, deadlineMs: number): void {
    if (clock.nowMs + retryDelayMs >= deadlineMs && !this.#rejecting.has(owner)) {
      this.#rejecting.add(owner)
      setTimeout(() => this.#rejecting.delete(owner), noRetryMs).unref()
    }
    if (this.#rejecting.has(owner)) return this.#fail(calls, error)
    setTimeout(() => {
      for (const call of calls) call.owner = this.#counters.owner(call.command[0])
      this.#dispatch(calls, deadlineMs)
    }, retryDelayMs)
  }

  #fail(calls: readonly Call[], error: unknown): void {
    this.#pending -= calls.length
    for (const call of calls) call.reject(error)
  }
}
