import {
  contract,
  type ErrorCode,
  type Gap,
  isNodosumError,
  type Node,
  NodosumError,
  topic,
} from 'nodosum'
import { checkOptions } from '../check-options.ts'
import { marked, type WantedLabels } from '../own-traffic.ts'
import { Reporter } from '../reporter.ts'
import { decodePayload, encodePayload } from './payload.ts'

/** Options of the GraphQL adapters. */
export interface GraphqlOptions {
  /**
   * Adapters with the same name share their events. It is also the contract id in access rules and metrics.
   * Default: `graphql`.
   */
  readonly name?: string | undefined
  /**
   * Called when this node may have missed events; subscriptions then stay open, so it must tell their clients. Default: they end with
   * `ERR_NODOSUM_TOPIC_GAP`, and a process warning says so. Most clients do not subscribe again by themselves.
   */
  readonly onGap?: ((gap: Gap) => unknown) | undefined
  /**
   * Called for errors that have no caller: a failed publish in Yoga, a callback that throws, or an event that
   * this node's `middleware` refuses. Default: a process warning.
   */
  readonly onError?: ((error: Error) => unknown) | undefined
}

/** Published in place of an event that is too large. It is not JSON, so no event looks like it. */
const gapNotice = 'gap'

export interface Listener {
  /** @param size the length of the encoded payload */
  push(payload: unknown, size: number): void
  /** Ends the subscription. Missing for a plain callback, which cannot receive an error. */
  fail?(error: Error): void
}

/**
 * One topic subscription, shared by all GraphQL subscriptions of an adapter. Neither library waits for a
 * subscription to be confirmed, so this one is confirmed in advance, and adding a listener is synchronous.
 */
export class EventBus {
  readonly reporter: Reporter
  readonly #node: Node
  readonly #topic: ReturnType<typeof eventTopic>
  readonly #hasOnGap: boolean
  readonly #listeners = new Map<string, Set<Listener>>()
  readonly #closed = new AbortController()
  /** The triggers that have listeners. Set before `open` resolves. */
  #wanted: WantedLabels | null = null

  private constructor(node: Node, options: GraphqlOptions) {
    this.reporter = new Reporter('GraphQL', options)
    this.#node = node
    this.#topic = eventTopic(options.name ?? 'graphql', this.reporter, (wanted) => {
      this.#wanted = wanted
    })
    this.#hasOnGap = options.onGap !== undefined
  }

  /** @param caller the public function, for error messages */
  static async open(caller: string, node: Node, options: GraphqlOptions): Promise<EventBus> {
    if (typeof node?.subscribe !== 'function') {
      throw new NodosumError(
        'ERR_NODOSUM_CONFIG_INVALID',
        `${caller}: pass the result of await createNode()`,
      )
    }
    checkOptions(caller, options)
    const bus = new EventBus(node, options)
    await node.subscribe(
      bus.#topic,
      {},
      (text, { key, from }) => bus.#deliver(key.trigger, text as string, from),
      {
        onGap: (gap) => bus.#reportGap(gap),
        signal: bus.#closed.signal,
      },
    )
    void node.closed.then(() => bus.close())
    return bus
  }

  /** Throws synchronously where it can, because Yoga cannot pass a rejection to its caller. */
  publish(trigger: string, payload: unknown): Promise<void> {
    this.#closed.signal.throwIfAborted()
    const publish = (text: string) => this.#node.publish(this.#topic, { trigger }, text)
    return publish(encodePayload(payload)).catch((error: unknown) => {
      if (isNodosumError(error, 'ERR_NODOSUM_MESSAGE_TOO_LARGE'))
        publish(gapNotice).catch((failure: unknown) => this.reporter.error(failure))
      throw error
    })
  }

  add(trigger: string, listener: Listener): void {
    this.#closed.signal.throwIfAborted()
    if (!this.#listeners.has(trigger)) this.#wanted?.add(trigger)
    this.#listeners.getOrInsert(trigger, new Set()).add(listener)
  }

  remove(trigger: string, listener: Listener): void {
    const listeners = this.#listeners.get(trigger)
    listeners?.delete(listener)
    if (listeners?.size !== 0) return
    this.#listeners.delete(trigger)
    this.#wanted?.delete(trigger)
  }

  /** Runs an application's callback, and reports its error. */
  async runCallback(callback: () => unknown): Promise<void> {
    try {
      await callback()
    } catch (error) {
      this.reporter.error(error)
    }
  }

  close(): void {
    const error = clientError('ERR_NODOSUM_SHUT_DOWN', 'the GraphQL pub/sub is closed')
    this.#closed.abort(error)
    for (const listener of this.#allListeners()) listener.fail?.(error)
    this.#listeners.clear()
  }

  #deliver(trigger: string, text: string, from: string): void {
    // A copy, because a callback may subscribe again.
    const listeners = [...(this.#listeners.get(trigger) ?? [])]
    if (listeners.length === 0) {
      this.#wanted?.unwanted(from)
      return
    }
    let payload: unknown
    try {
      payload = decodePayload(text)
    } catch {
      const reason = text === gapNotice ? 'missed' : 'invalid'
      this.#reportGap({ reason, nodes: [from] }, listeners)
      return
    }
    for (const listener of listeners) listener.push(payload, text.length)
  }

  #reportGap(gap: Gap, listeners: readonly Listener[] = this.#allListeners()): void {
    if (!this.#hasOnGap) {
      const error = gapError(gap.reason)
      const ended = listeners.filter((listener) => listener.fail !== undefined)
      for (const listener of ended) listener.fail?.(error)
      if (ended.length > 0) this.reporter.warn('ended', endedWarning(gap, ended.length))
      // Callbacks stay subscribed, so they need the general warning.
      if (ended.length === listeners.length) return
    }
    this.reporter.gap(gap)
  }

  #allListeners(): Listener[] {
    // An iterator listens once for each of its triggers.
    return [...new Set([...this.#listeners.values()].flatMap((listeners) => [...listeners]))]
  }
}

function eventTopic(name: string, reporter: Reporter, narrow: (wanted: WantedLabels) => void) {
  const { event } = contract(name, { event: topic({ key: ['trigger'] }) })
  return marked(
    { ...event },
    {
      labelsOf: (key) => [(key as { trigger: string }).trigger],
      narrow,
      onIncomingRefusal: (cause) => reporter.incomingRefusal(cause),
      onOutgoingRefusal: (cause) => reporter.outgoingRefusal(cause),
    },
  )
}

function endedWarning({ reason, nodes }: Gap, count: number): string {
  const subscriptions = count === 1 ? '1 subscription' : `${count} subscriptions`
  return `a gap (${reason}: ${nodes.join(', ')}) ended ${subscriptions} with ERR_NODOSUM_TOPIC_GAP; their clients must subscribe and query again`
}

export function gapError(reason: string): NodosumError {
  return clientError(
    'ERR_NODOSUM_TOPIC_GAP',
    `events may be missing (${reason}); subscribe and query again`,
  )
}

/** GraphQL sends the message and `extensions` to clients, so they name no nodes. */
function clientError(code: ErrorCode, message: string): NodosumError {
  return Object.assign(new NodosumError(code, message), { extensions: { code } })
}
