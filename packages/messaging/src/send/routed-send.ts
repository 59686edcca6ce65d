import type { NodeId, NodosumError } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { isInputRefusal } from '../base/failure.ts'
import { refusalsMax } from '../base/retry-rule.ts'
import { isTooLarge } from '../base/size-limit.ts'
import type { TargetRule } from '../base/target.ts'
import type { Environment } from '../environment/environment.ts'
import type { PeerLinks } from '../links/peer-links.ts'
import type { Handlers } from '../receive/handlers.ts'
import type { NodeLoad } from '../routing/node-load.ts'
import type { Confirmation } from '../stats/delivery-ledger.ts'
import { envelopeBit, withFirstId } from '../wire/envelope.ts'
import { chooseByRule } from './choose-node.ts'
import {
  type AttemptListener,
  type PeerLane,
  type SendSettings,
  waitingBytes,
} from './peer-lane.ts'

/** How long a message whose `send` has resolved waits for room at its next node. Nobody else would retry it. */
const rerouteMs = 60_000

/** The errors that prove that the handler has not started, and that another node may not have. */
const movableCodes: ReadonlySet<string> = new Set([
  'ERR_NODOSUM_PEER_DRAINING',
  'ERR_NODOSUM_NOT_CONNECTED',
  'ERR_NODOSUM_PEER_UNKNOWN',
  'ERR_NODOSUM_LIMIT_PENDING',
  'ERR_NODOSUM_NO_HANDLER',
])

/** What the messages of one lane share. */
export interface Routes {
  readonly handlers: Handlers
  readonly links: PeerLinks
  readonly environment: Environment
  readonly laneTo: (node: string) => PeerLane
  readonly loadOf: (node: NodeId) => NodeLoad
}

/** A message that any of several nodes may handle. */
interface RoutedMessage {
  readonly rule: TargetRule
  readonly method: string | null
  readonly draw: number
  readonly payload: EncodedPayload
  readonly headers: Uint8Array | null
  readonly settings: SendSettings
  /** The caller's `send` and its deadline. Null if it did not have to wait. */
  call: (PromiseWithResolvers<string> & { readonly untilMs: number }) | null
  /** The id of the first attempt that a session accepted. */
  id: string | null
  /** The nodes that it has left, and whether each only had no session yet. */
  tried: Map<NodeId, boolean> | null
  /** How many nodes have refused the payload. One that was left for another reason has not seen it. */
  refusals: number
  /** Whether the sender's own node has had its chance. A first wait for its session or its queue is none. */
  wasOfferedHere: boolean
}

/** One attempt of such a message. If it is never sent, or its node is draining, lacks the method or refuses the payload, another node gets the next. */
export class RoutedSend implements AttemptListener, Confirmation {
  readonly isBudgeted: boolean
  readonly watcher: this = this
  readonly #message: RoutedMessage
  readonly #node: NodeId
  readonly #routes: Routes
  #stage: 'queued' | 'accepted' | 'abandoned' | 'moved' = 'queued'

  constructor(message: RoutedMessage, node: NodeId, routes: Routes) {
    this.#message = message
    this.#node = node
    this.#routes = routes
    this.isBudgeted = message.id !== null
    routes.handlers.policy.messageRoutes.sent(message.method, node)
  }

  /** Makes the first attempt. Most messages are accepted at once, and then need neither a queue entry nor a deadline. */
  send(): Promise<string> {
    const message = this.#message
    const { confirm, signal, timeoutMs, marks } = message.settings
    if (confirm === 'accepted' && signal?.aborted !== true) {
      const lane = this.#routes.laneTo(this.#node)
      const id = lane.offerNow(
        message.payload,
        message.headers,
        marks | envelopeBit.reroutable,
        this,
      )
      if (id !== null) {
        this.accepted(id)
        return Promise.resolve(id)
      }
    }
    const untilMs = this.#routes.environment.scheduler.nowMs() + timeoutMs
    message.call = Object.assign(Promise.withResolvers<string>(), { untilMs })
    this.#start(timeoutMs)
    return message.call.promise
  }

  #start(timeoutMs: number): void {
    const { payload, settings, id } = this.#message
    const { messageBytesMax } = this.#routes.environment
    let { headers } = this.#message
    if (id !== null) {
      this.#charge(1)
      const withId = withFirstId(headers, id)
      // A message at the size limit gets a new id instead of being lost.
      if (!isTooLarge(payload.bytes.length, withId.length, messageBytesMax)) headers = withId
    }
    const attempt = {
      confirm: settings.confirm,
      timeoutMs,
      signal: this.#isAwaited ? settings.signal : undefined,
      marks: settings.marks | envelopeBit.reroutable,
      isDurable: false,
    }
    try {
      this.#routes.laneTo(this.#node).sendWatched(payload, headers, attempt, this)
    } catch (error) {
      this.reject(error as NodosumError)
    }
  }

  accepted(id: string): void {
    this.#stage = 'accepted'
    this.#message.id ??= id
    if (!this.isBudgeted) return
    this.#charge(-1)
    // The ledger counts each attempt, but the counters are of messages.
    this.#routes.handlers.traffic.messages.accepted -= 1
  }

  resolve(): void {
    if (this.#message.settings.confirm === 'handled') this.#rate(null)
    this.#message.call?.resolve(this.#message.id as string)
  }

  reject(error: NodosumError): void {
    if (this.#stage === 'moved') return
    if (this.#stage === 'queued') {
      if (this.isBudgeted) this.#charge(-1)
      if (this.#move(error)) return
      this.#routes.handlers.traffic.messages[this.isBudgeted ? 'rejected' : 'refused'] += 1
      if (this.isBudgeted) this.#report(error)
    }
    if (error.code === 'ERR_NODOSUM_REMOTE_ERROR') this.#rate(error)
    this.#stage = 'abandoned'
    this.#message.call?.reject(error)
  }

  started(): void {
    if (this.#message.settings.confirm !== 'handled') this.#rate(null)
  }

  // Only `undelivered` matters once the message is accepted.
  confirmed(): void {}
  failed(): void {}

  undelivered(error: NodosumError): void {
    if (error.code === 'ERR_NODOSUM_NO_HANDLER') this.#rate(error)
    if (this.#move(error)) this.#routes.handlers.traffic.messages.rejected -= 1
    else this.#report(error)
  }

  canMove(): boolean {
    return !this.#isLastResort && this.#next() !== null
  }

  #rate(error: NodosumError | null): void {
    this.#routes.handlers.policy.messageRoutes.ended(this.#message.method, this.#node, error)
  }

  /** Others have refused the payload, so it waits for the sender's own node, however busy that is. */
  get #isLastResort(): boolean {
    return this.#message.refusals > 0 && this.#node === this.#routes.environment.self
  }

  get #isAwaited(): boolean {
    return this.#message.id === null || this.#message.settings.confirm !== 'accepted'
  }

  get #leftMs(): number {
    const nowMs = this.#routes.environment.scheduler.nowMs()
    return this.#isAwaited ? Math.floor((this.#message.call?.untilMs ?? 0) - nowMs) : rerouteMs
  }

  #move(error: NodosumError): boolean {
    const { code } = error
    if (this.#node === this.#routes.environment.self)
      this.#message.wasOfferedHere ||= this.#stage !== 'queued' || this.#isLastResort
    const isRefused = isInputRefusal(error)
    if (isRefused) this.#message.refusals += 1
    const next = isRefused || movableCodes.has(code) ? this.#next() : null
    if (next === null) return false
    this.#message.tried ??= new Map()
    this.#message.tried.set(
      this.#node,
      this.#stage === 'queued' && code === 'ERR_NODOSUM_NOT_CONNECTED',
    )
    this.#stage = 'moved'
    new RoutedSend(this.#message, next, this.#routes).#start(Math.max(1, this.#leftMs))
    return true
  }

  #next(): NodeId | null {
    if (this.#stage === 'abandoned' || this.#leftMs <= 0) return null
    const { handlers, environment, links, loadOf } = this.#routes
    const { rule, method, draw, tried, refusals, wasOfferedHere } = this.#message
    const { self } = environment
    const { application, policy } = handlers
    const busy = new Set([this.#node])
    for (const [node, wasOpening] of tried ?? [])
      if (!wasOpening || links.get(node) === null) busy.add(node)
    const avoided = { ...policy.avoidedBy(policy.messageRoutes, method), busy, isCommitted: true }
    // A node most likely accepts the payloads that it sends, so after a refusal it comes before all others.
    if (refusals > 0 && !wasOfferedHere && this.#node !== self) {
      busy.delete(self)
      avoided.isOpen = (node) => node !== self && policy.avoids(node)
      avoided.isDoubtful = (node) => node !== self
    }
    try {
      const { node } = chooseByRule(rule, application, environment, avoided, draw, loadOf)
      const isSpent = refusals >= refusalsMax && node !== self
      return isSpent || avoided.lacks?.(node) ? null : node
    } catch {
      return null
    }
  }

  /** Accounts for a message that was accepted, but that no session has at present. */
  #charge(sign: 1 | -1): void {
    const { memory, rerouting } = this.#routes.environment
    const bytes = this.#message.payload.bytes.length + waitingBytes
    rerouting.messages += sign
    if (sign === 1) memory.take(bytes)
    else memory.give(bytes)
  }

  #report(error: NodosumError): void {
    const { handlers, links, environment } = this.#routes
    const { id, method } = this.#message
    // The receiver has assumed that the message would move on.
    if (error.code === 'ERR_NODOSUM_NO_HANDLER')
      environment.canary.begin(
        handlers.application,
        method,
        environment.self,
        this.#node,
      )?.(error.code)
    handlers.traffic.countDropped(this.#node, error)
    links.reportDropped(handlers.application, this.#node, error.code, method, id)
  }
}
