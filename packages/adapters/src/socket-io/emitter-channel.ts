import { AsyncResource } from 'node:async_hooks'
import { isNodosumError, type Node, NodosumError } from 'nodosum'
import type { Reporter } from '../reporter.ts'
import { type TravelsAlone, travelsAloneOn } from './caller-headers.ts'
import type { Channel } from './channel.ts'
import { batchBytesMax, maySkipServers, toFragment } from './fragments.ts'
import {
  type Command,
  commandLabels,
  eventsTopic,
  type Labels,
  labelled,
  labelsOfFragment,
  mergeLabels,
} from './messages.ts'
import { encodeRecord } from './records.ts'
import { everyServer, fragmentBytesMin, fullBatchBytes } from './send-queue.ts'

/**
 * Publishes an emitter's commands, without subscribing, so that no request waits for this node.
 *
 * Unlike a server's `SendQueue`, it hands everything to the node in the turn of the call, because `node.close()`
 * sends only what the node has. The node's memory budget bounds the publishes in flight.
 */
export class EmitterChannel {
  readonly #node: Node
  readonly #travelsAlone: TravelsAlone
  readonly #topic: ReturnType<typeof eventsTopic>
  readonly #reporter: Reporter
  readonly #serverChannel: () => Channel | undefined
  readonly #records: Buffer[] = []
  /** Each resolves with its error, if any. */
  readonly #inFlight = new Set<Promise<unknown>>()
  #bytes = 0
  #labels: Labels = []
  /** The async context of the first waiting record, which the batch's headers come from. */
  #scope: AsyncResource | null = null
  #batchId = 0
  #fragmentBytes = fullBatchBytes
  /** The first error that no `flush` has reported. */
  #failure: unknown

  /** @param serverChannel returns the channel of this node's own server of that name, if it has one */
  constructor(
    node: Node,
    name: string,
    reporter: Reporter,
    serverChannel: () => Channel | undefined,
  ) {
    this.#node = node
    this.#travelsAlone = travelsAloneOn(node, name)
    this.#topic = eventsTopic(name, {
      labelsOf: labelsOfFragment,
      onOutgoingRefusal: (cause) => reporter.outgoingRefusal(cause),
    })
    this.#reporter = reporter
    this.#serverChannel = serverChannel
  }

  /**
   * Finds a lowered message limit with a fragment that no server reads. A later retry with smaller fragments
   * would reorder events.
   */
  async open(): Promise<void> {
    for (; this.#fragmentBytes > fragmentBytesMin; this.#fragmentBytes /= 2) {
      const probe = toFragment(Buffer.alloc(this.#fragmentBytes), 0, 0, this.#fragmentBytes, true)
      try {
        return await this.#publish(this.#node.id, probe)
      } catch (error) {
        // Other failures may pass, as when a worker starts before the servers.
        if (!isNodosumError(error, 'ERR_NODOSUM_MESSAGE_TOO_LARGE')) return
      }
    }
  }

  /** Throws only if the command cannot be encoded. */
  send(command: Command): void {
    const record = encodeRecord(command)
    const labels = commandLabels(command)
    const isServerEvent = command.kind === 'server-event'
    // The listeners of this node's own server run in the batch's async context, even without headers.
    if (
      this.#travelsAlone(isServerEvent) ||
      (isServerEvent && this.#serverChannel() !== undefined)
    ) {
      this.#sendBatch()
      this.#start(record, labels, isServerEvent)
      return
    }
    if (this.#bytes + record.length > this.#fragmentBytes) this.#sendBatch()
    if (this.#scope === null) {
      this.#scope = new AsyncResource('SocketIoBatch')
      queueMicrotask(() => this.#sendBatch())
    }
    this.#records.push(record)
    this.#bytes += record.length
    this.#labels = mergeLabels(this.#labels, labels)
  }

  async flush(): Promise<void> {
    this.#sendBatch()
    const errors = [this.#failure, ...(await Promise.all(this.#inFlight))]
    if (errors.includes(this.#failure)) this.#failure = undefined
    for (const error of errors) if (error !== undefined) throw error as Error
  }

  #sendBatch(): void {
    const scope = this.#scope
    if (scope === null) return
    const batch = Buffer.concat(this.#records.splice(0))
    const labels = this.#labels
    this.#bytes = 0
    this.#labels = []
    this.#scope = null
    scope.runInAsyncScope(() => this.#start(batch, labels, false))
  }

  #start(batch: Buffer, labels: Labels, isServerEvent: boolean): void {
    const outcome: Promise<unknown> = this.#publishBatch(batch, labels, isServerEvent)
      .catch((error: unknown) => {
        this.#failure ??= error
        this.#reporter.error(error)
        // If the notice fails too, only this process learns of the loss.
        this.#publishBatch(encodeRecord({ kind: 'gap' }), null).catch(() => {})
        return error
      })
      .finally(() => this.#inFlight.delete(outcome))
    this.#inFlight.add(outcome)
  }

  async #publishBatch(batch: Buffer, labels: Labels, isServerEvent = false): Promise<void> {
    // Receivers join one batch per node at a time, so these fragments must not mix with those of a server.
    const channel = this.#serverChannel()
    if (channel !== undefined)
      return await channel.sendIncludingSelf(batch, labels, this.#node.id, isServerEvent)
    if (batch.length > batchBytesMax) {
      const message = `Socket.IO event not sent: it exceeds ${batchBytesMax} bytes; split it`
      throw new NodosumError('ERR_NODOSUM_MESSAGE_TOO_LARGE', message)
    }
    this.#batchId += 1
    const published: Promise<void>[] = []
    for (let offset = 0; offset < batch.length; offset += this.#fragmentBytes) {
      const fragment = toFragment(batch, this.#batchId, offset, this.#fragmentBytes, true)
      const maySkip = maySkipServers(fragment, false)
      published.push(this.#publish(everyServer, labelled(fragment, maySkip ? labels : null)))
    }
    await Promise.all(published)
  }

  #publish(to: string, fragment: Buffer): Promise<void> {
    return this.#node.publish(this.#topic, { to }, fragment, { includeSelf: false })
  }
}
