import {
  type FailedDelivery,
  isNodosumError,
  NodosumError,
  type StoredMessage,
} from '@nodosum/kernel'
import { BoundedMap, isBytes, packFailure, type TableSizes } from '@nodosum/kernel/internal'
import type { Application, MessageContext } from '@nodosum/messaging'
import type { Envelope } from '../ports.ts'

/**
 * A receiver that times out may still store the message, which would then run twice. Each attempt therefore
 * waits for a share of the drain's remaining time, within these bounds.
 */
const timeoutShare = 1 / 3
const timeoutMinMs = 1_500
const lastTimeoutMinMs = 5_000
const timeoutMaxMs = 30_000

const attemptsMax = 8

const anyTarget = { kind: 'any', key: null } as const

/** Keeps a handoff within the bytes that a frame allows beside the largest payload. */
const failuresMax = 32

const acceptedMax = 4_096
const timedOutMax = 256

/** Reaches the other nodes that have a store. */
export type HandoffChannel = Pick<Application, 'nodes' | 'request' | 'onRequest'>

/** A job in transit to another node. */
export interface HandoffMessage {
  readonly id: string
  readonly application: string
  readonly envelope: string
  readonly payload: Uint8Array
  /** Time until the message expires. It is a duration, because the nodes' clocks differ. */
  readonly leftMs: number
  /** The attempt count that the receiver stores. */
  readonly attempts: number
  /** The time since the message was enqueued, and its failures. */
  readonly history: { readonly ageMs: number; readonly failures: readonly FailedDelivery[] }
  /** Whether `runNow` was called during the attempt that a worker may still be running. */
  readonly isWoken: boolean
}

/**
 * Moves jobs from a draining node to other nodes with a store. A lost reply can leave a job on
 * several nodes, so the message keeps its id and is marked as a possible redelivery.
 */
export class Handoff {
  readonly #channel: HandoffChannel
  /** Recent handoffs, so that one that is repeated after a timeout is stored once. */
  readonly #accepted = new BoundedMap<string, Promise<void>>(acceptedMax)
  /** The writes of received jobs that have not ended, by message id. The channel limits its concurrent requests. */
  readonly #arriving = new Map<string, Promise<void>>()
  /** Receivers to try last, so that one with a hung disk delays only one batch. */
  readonly #timedOut = new BoundedMap<unknown, true>(timedOutMax)
  #chosen = 0

  /** @param accept resolves when a received message is on this node's disk */
  constructor(
    channel: HandoffChannel,
    accept: (message: HandoffMessage, sender: MessageContext) => Promise<void>,
  ) {
    this.#channel = channel
    channel.onRequest(async (payload, sender) => {
      const message = parseHandoff(payload)
      const key = `${message.application} ${message.id} ${message.attempts}`
      const stored = this.#accepted.get(key) ?? accept(message, sender)
      this.#accepted.setNewest(key, stored)
      stored.catch(() => this.#accepted.delete(key))
      this.#arriving.set(message.id, stored)
      await stored.finally(() => this.#arriving.delete(message.id))
    })
  }

  /** Resolves when the write of this received job has ended. Undefined if none is in progress. */
  arrivalOf(id: string): Promise<void> | undefined {
    return this.#arriving.get(id)?.catch(() => undefined)
  }

  countTables(tables: TableSizes): void {
    tables.add('job_caches', this.#accepted)
    tables.add('job_caches', this.#timedOut)
  }

  get hasReceivers(): boolean {
    return this.#channel.nodes().length > 0
  }

  hasReceiver(isAllowed: ((node: string) => boolean) | undefined): boolean {
    return isAllowed === undefined || this.#channel.nodes().some(isAllowed)
  }

  /**
   * Resolves when the message is on another node's disk.
   *
   * @param leftMs returns the time until the drain's deadline
   * @param isAllowed limits the receivers. Default: any node with a store
   * @throws the errors of the channel's `request`
   */
  async send(
    message: StoredMessage,
    nowMs: number,
    leftMs: () => number = () => 0,
    isAllowed?: (node: string) => boolean,
  ): Promise<void> {
    // A message that leaves may come back.
    this.#accepted.clear()
    const payload = toHandoff(message, nowMs)
    const failed: unknown[] = []
    let lastError: Error | undefined
    do {
      const nodes = this.#channel
        .nodes()
        .filter((node) => !failed.includes(node) && isAllowed?.(node) !== false)
      if (nodes.length === 0) break
      const node = this.#choose(nodes, failed.length > 0 || isAllowed !== undefined)
      const minMs = nodes.length === 1 ? lastTimeoutMinMs : timeoutMinMs
      const timeoutMs = Math.min(timeoutMaxMs, Math.max(minMs, Math.ceil(leftMs() * timeoutShare)))
      try {
        await this.#channel.request(node ?? anyTarget, payload, { attemptsMax: 1, timeoutMs })
        return
      } catch (error) {
        const receiver = node ?? (isNodosumError(error) ? error.details.node : undefined)
        if (isNodosumError(error, 'ERR_NODOSUM_REQUEST_TIMEOUT'))
          this.#timedOut.setNewest(receiver, true)
        failed.push(receiver)
        lastError = error as Error
      }
    } while (failed.length < attemptsMax && leftMs() > -timeoutMinMs)
    throw lastError ?? new NodosumError('ERR_NODOSUM_NO_TARGET', 'no other node has a store')
  }

  /** Returns undefined to leave the choice to the channel, which knows the load of each node. */
  #choose(nodes: readonly string[], isFiltered: boolean): string | undefined {
    const responsive = nodes.filter((node) => !this.#timedOut.has(node))
    if (!isFiltered && responsive.length === nodes.length) return undefined
    const choices = responsive.length > 0 ? responsive : nodes
    return choices[this.#chosen++ % choices.length]
  }
}

export function toHandoff(message: StoredMessage, nowMs: number): HandoffMessage {
  const { id, application, payload, attempts, expiresMs, isWoken = false } = message
  const call = JSON.parse(message.envelope) as Envelope
  // The format of a handoff has one more attempt and a limit raised by one, which the receiver takes back.
  const envelope = JSON.stringify({
    ...call,
    notBeforeMs: message.runAtMs ?? call.notBeforeMs,
    deliveriesMax: call.deliveriesMax + 1,
  })
  const leftMs = Math.max(1, expiresMs - nowMs)
  const history = {
    ageMs: Math.max(0, nowMs - message.acceptedMs),
    failures: message.failures.slice(-failuresMax).map(packFailure),
  }
  return { id, application, envelope, payload, attempts: attempts + 1, leftMs, history, isWoken }
}

export function parseHandoff(given: unknown): HandoffMessage {
  const { id, application, envelope, payload, leftMs, attempts, history } = (given ??
    {}) as HandoffMessage
  const areStrings = [id, application, envelope].every((text) => typeof text === 'string')
  const areCounts =
    isDuration(leftMs) && leftMs > 0 && Number.isSafeInteger(attempts) && attempts > 0
  const hasHistory =
    isDuration(history?.ageMs) &&
    Array.isArray(history.failures) &&
    history.failures.every(isFailure)
  if (!areStrings || !hasHistory || !areCounts || !isBytes(payload)) {
    throw new NodosumError('ERR_NODOSUM_PAYLOAD_INVALID', 'malformed message handoff')
  }
  const isWoken = (given as Partial<HandoffMessage>).isWoken === true
  return { id, application, envelope, payload, leftMs, attempts, history, isWoken }
}

function isDuration(ms: unknown): boolean {
  return typeof ms === 'number' && ms >= 0 && ms <= Number.MAX_SAFE_INTEGER
}

function isFailure(given: Partial<FailedDelivery> | null): boolean {
  return (
    typeof given?.atMs === 'number' &&
    typeof given.code === 'string' &&
    typeof given.message === 'string'
  )
}
