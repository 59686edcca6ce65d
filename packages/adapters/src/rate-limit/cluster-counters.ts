import { AsyncResource } from 'node:async_hooks'
import { setMaxListeners } from 'node:events'
import {
  type Application,
  isNodosumError,
  type MessageContext,
  type Node,
  NodosumError,
} from 'nodosum'
import { type Mark, type MiddlewareOption, marked, refusalError } from '../own-traffic.ts'
import { type Command, type Count, operations, readClock } from './counter.ts'
import { applicationId, CounterTable, noticeTimeoutMs } from './counter-table.ts'
import { throttledWarning } from './warning.ts'
import {
  batchMax,
  encodeBatch,
  parseCommands,
  parseResults,
  prefixLength,
  type Result,
} from './wire.ts'

/** From this many commands in flight, fewer writes are worth a short delay. */
export const busyMin = 8
const resetTimeoutMs = 10_000
const done: Count = [0, 0, 0, 0]
const pingTimeoutMs = 30_000
const pingDelayMs = 100
/** Requests wait in their handlers during a handover, and must not crowd out pings or other keys. */
const handlerConcurrencyMax = 16_384

/** Serves the counters that this node owns, and reaches those of other nodes. */
export class ClusterCounters {
  /** The open stores of this node, by prefix. */
  readonly stores: Map<string, { forget(key: string): void }> = new Map()
  readonly #node: Node
  readonly self: string
  readonly #table: CounterTable
  readonly #application: Application
  readonly #pings = new Map<string, Promise<boolean>>()
  /** By owner; aborted when its process fails. A request would outlast that, and might reach the next process. */
  readonly #failures = new Map<string, AbortController>()
  /** Warns by itself, because pings and reset notices have no caller who would see the error. */
  readonly #mark: Mark = {
    onIncomingRefusal: refusalWarning('middleware'),
    onOutgoingRefusal: refusalWarning('outgoingMiddleware'),
  }
  #endOfTurn: Promise<void> | null = null

  constructor(node: Node, entriesMax: number | undefined) {
    const notices = new ResetNotices((to, commands, timeoutMs) =>
      this.#send(to, commands, timeoutMs),
    )
    this.#node = node
    this.self = node.id
    this.#table = new CounterTable(node, entriesMax, (key, caller) => {
      for (const member of this.#members()) if (member !== caller) notices.add(member, key)
    })
    this.#application = node
      .application(applicationId)
      .configure({ handlerConcurrencyMax })
      .onRequest(
        marked(
          (payload: unknown, { from }: MessageContext) => this.#serve(payload, from),
          this.#mark,
        ),
      )
    node.on('member', ({ kind, member }) => {
      const hasFailed = kind === 'failed' || kind === 'restarted'
      if (hasFailed) this.#failures.get(member.nodeId)?.abort()
      if (hasFailed || kind === 'left') this.#failures.delete(member.nodeId)
    })
  }

  get entriesMax(): number {
    return this.#table.entriesMax
  }

  /** A draining node rejects requests, and so does not hear of resets. */
  get isDraining(): boolean {
    return this.#node.members()[0]?.state === 'draining'
  }

  /** Whether this node drains or has closed, and so will never own a key again. */
  get isLeaving(): boolean {
    return this.isDraining || this.#isClosed
  }

  get isLastToLeave(): boolean {
    return this.isLeaving && this.#members().length === 1
  }

  get #isClosed(): boolean {
    return this.#node.members()[0]?.state === 'left'
  }

  owner(key: string): string | null {
    return this.#table.owner(key)
  }

  /** Requests and replies that wait for this promise leave in one write per peer. */
  endOfTurn(): Promise<void> {
    this.#endOfTurn ??= new Promise((resolve) => {
      setImmediate(() => {
        this.#endOfTurn = null
        resolve()
      })
    })
    return this.#endOfTurn
  }

  /** Applies one of this node's own commands. Returns a promise unless the node holds the key. */
  applyHere(command: Command): Count | Promise<Result> {
    const result = this.#table.apply(command, this.self)
    this.#table.reportEvictions()
    return result
  }

  /**
   * Sends commands to their owner. If it fails, its counters are gone with whatever it has applied, so the
   * commands count as not applied. An owner that lives may have applied a request whose reply is lost.
   */
  async count(
    owner: string,
    commands: readonly Command[],
    timeoutMs: number,
  ): Promise<readonly Result[]> {
    const failure = this.#failureOf(owner)
    try {
      return await this.#send(owner, commands, timeoutMs, failure)
    } catch (error) {
      if (isNodosumError(error, 'ERR_NODOSUM_DELIVERY_UNKNOWN'))
        await this.#awaitFate(owner, failure, readClock() + timeoutMs)
      if (failure.aborted) return commands.map(() => 'it has failed')
      throw withRemedy(error)
    }
  }

  #failureOf(owner: string): AbortSignal {
    let failure = this.#failures.get(owner)
    if (failure === undefined) {
      failure = new AbortController()
      setMaxListeners(0, failure.signal)
      this.#failures.set(owner, failure)
    }
    return failure.signal
  }

  /** Waits until the owner has replied to a ping, failed or left. */
  async #awaitFate(owner: string, failure: AbortSignal, deadlineMs: number): Promise<void> {
    while (!failure.aborted && readClock() < deadlineMs) {
      const hasLeft = !this.#failures.has(owner)
      if (hasLeft || this.#isClosed || (await this.ping(owner))) return
      await new Promise((resolve) => setTimeout(resolve, pingDelayMs))
    }
  }

  async #send(
    owner: string,
    commands: readonly Command[],
    timeoutMs: number,
    signal?: AbortSignal,
  ): Promise<readonly Result[]> {
    if (owner === this.self) return await this.#apply(commands, owner)
    // One attempt, because the keys may have different owners by the next.
    const options = marked({ timeoutMs, attemptsMax: 1, signal }, this.#mark)
    const reply = await this.#application.request(owner, encodeBatch(commands), options)
    return parseResults(reply, commands.length)
  }

  /** Resolves with whether the owner replies. Concurrent callers share one request. */
  ping(owner: string): Promise<boolean> {
    const ping =
      this.#pings.get(owner) ??
      this.#send(owner, [], pingTimeoutMs, this.#failureOf(owner))
        .then(
          () => true,
          () => false,
        )
        .finally(() => this.#pings.delete(owner))
    this.#pings.set(owner, ping)
    return ping
  }

  /** Each step ends on all nodes before the next starts, so that no caller restores a count from before. */
  async resetAll(prefixes: readonly string[]): Promise<void> {
    if (this.#isClosed)
      throw new NodosumError(
        'ERR_NODOSUM_SHUT_DOWN',
        'cannot reset a rate limit: this node is closed',
      )
    for (const step of [operations.beginReset, operations.forget, operations.endReset]) {
      for (let at = 0; at < prefixes.length; at += batchMax) {
        const commands = prefixes
          .slice(at, at + batchMax)
          .map((prefix): Command => [prefix, step, 0, 0, 0])
        await Promise.all(this.#members().map((member) => this.#sendResetStep(member, commands)))
      }
    }
  }

  async #sendResetStep(member: string, commands: readonly Command[]): Promise<void> {
    try {
      const results = await this.#send(member, commands, resetTimeoutMs)
      const refusal = results.find((result) => typeof result === 'string')
      if (refusal === undefined) return
      const message = `${member} did not reset the rate limit: ${refusal}`
      throw new NodosumError('ERR_NODOSUM_STATE_UNAVAILABLE', message)
    } catch (error) {
      // A member without the right owns no counters.
      if (isNodosumError(error) && error.details.deniedServer !== undefined) return
      // Its counters go to nodes that know of the reset.
      if (!isNodosumError(error, 'ERR_NODOSUM_PEER_DRAINING')) throw error
    }
  }

  #members(): string[] {
    const others = this.#node
      .members()
      .filter(({ nodeId, state }) => nodeId !== this.self && state !== 'failed' && state !== 'left')
      .filter(({ applications }) => applications.includes(applicationId))
    return [this.self, ...others.map(({ nodeId }) => nodeId)]
  }

  #serve(payload: unknown, caller: string): Buffer | Promise<Buffer> {
    const results = this.#apply(parseCommands(payload), caller)
    if (results instanceof Promise) return results.then(encodeBatch)
    const reply = encodeBatch(results)
    // Under load this node has a request for the caller too (6 % in the benchmark `nodosum-rate-limit`).
    return results.length < busyMin ? reply : this.endOfTurn().then(() => reply)
  }

  #apply(commands: readonly Command[], caller: string): Result[] | Promise<Result[]> {
    const results = commands.map((command) => {
      const { 0: key, 1: operation } = command
      if (operation === operations.forget)
        for (const store of this.stores.values()) store.forget(key)
      else if (operation === operations.beginReset) this.#table.beginReset(key)
      else if (operation === operations.endReset) this.#table.endReset(key)
      else return this.#table.apply(command, caller)
      return done
    })
    this.#table.reportEvictions()
    if (!results.some((result) => result instanceof Promise)) return results as Result[]
    return Promise.all(results.map((result) => Promise.resolve(result)))
  }
}

/** Limited routes fail while something refuses the counts, so the error says how to let them pass. */
function withRemedy(error: unknown): Error {
  if (!isNodosumError(error)) return refusalError('outgoingMiddleware', 'rate-limit', error)
  // The handler throws only for a malformed request.
  if (error.code === 'ERR_NODOSUM_REMOTE_ERROR')
    return refusalError('middleware', 'rate-limit', error)
  if (error.code !== 'ERR_NODOSUM_ACL_DENIED') return error
  const message = `${error.message}; access rules must allow request to "${applicationId}" from every node with a rate-limit store`
  return new NodosumError(error.code, message, { cause: error, details: error.details })
}

function refusalWarning(option: MiddlewareOption): (cause: unknown) => void {
  const warn = throttledWarning()
  return (cause) => warn(refusalError(option, 'rate-limit', cause).message)
}

/** Past this many waiting keys, a node is told to drop the last counts of the key's whole store. */
const waitingMax = 10_000

type Send = (node: string, commands: readonly Command[], timeoutMs: number) => Promise<unknown>

/** Tells other callers that a key was reset, so that they do not restore it. A node has one request in flight. */
export class ResetNotices {
  readonly #send: Send
  readonly #waiting = new Map<string, Set<string>>()

  /** Bound, so that a notice does not inherit the deadline of the request that caused it. */
  readonly #flush = AsyncResource.bind(async (node: string, keys: Set<string>) => {
    while (keys.size > 0) {
      const commands: Command[] = []
      for (const key of keys) {
        keys.delete(key)
        if (commands.push([key, operations.forget, 0, 0, 0]) === batchMax) break
      }
      // The reset has happened, and must not fail because another node is leaving or has crashed.
      await this.#send(node, commands, noticeTimeoutMs).catch(() => {})
    }
    this.#waiting.delete(node)
  })

  constructor(send: Send) {
    this.#send = send
  }

  add(node: string, key: string): void {
    const waiting = this.#waiting.get(node)
    if (waiting === undefined) {
      const keys = new Set([key])
      this.#waiting.set(node, keys)
      void this.#flush(node, keys)
    } else waiting.add(waiting.size < waitingMax ? key : key.slice(0, prefixLength))
  }
}
