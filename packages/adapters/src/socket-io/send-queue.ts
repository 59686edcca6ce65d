import { AsyncResource } from 'node:async_hooks'
import { isNodosumError, NodosumError } from 'nodosum'
import { announcesMore, batchBytesMax, maySkipServers, toFragment } from './fragments.ts'
import { type Labels, labelled, mergeLabels } from './messages.ts'
import { encodeRecord } from './records.ts'

/** The address of all servers. No node id is empty. */
export const everyServer = ''

export const fullBatchBytes = 32_000

/** Fits the lowest `messageBytesMax`. */
export const fragmentBytesMin = 500

/** An estimate of the heap that a queued record needs besides its bytes. */
const recordOverheadBytes = 128

type OnFailure = (error: unknown) => void
type Publish = (to: string, fragment: Uint8Array) => Promise<void>

interface Batch {
  readonly to: string
  /** Whether the batch takes no further record. */
  readonly isExclusive: boolean
  /** The async context that the batch's headers come from. Null for that of the flush. */
  readonly scope: AsyncResource | null
  readonly records: Buffer[]
  readonly onFailure: Set<OnFailure>
  labels: Labels
  bytes: number
}

/**
 * Publishes records in order. Those that are added together share one message. `emit` cannot wait, so this queue
 * absorbs the topic's backpressure, and follows each loss with a gap notice.
 */
export class SendQueue {
  readonly #ready: Promise<void>
  readonly #publish: Publish
  readonly #batches: Batch[] = []
  #bytes = 0
  /** The batches that wait behind the one being published. */
  #waiting = 0
  #batchId = 0
  #fragmentBytes = fullBatchBytes
  #owesGapNotice = false
  #hasAnnouncedMore = false
  /** Whether this flush has had an exclusive record, whose headers later batches must not inherit. */
  #keepsScopes = false
  #flushing: Promise<void> | null = null

  /** @param ready publishing starts when it resolves; it must not reject */
  constructor(ready: Promise<void>, publish: Publish) {
    this.#ready = ready
    this.#publish = publish
  }

  /** @param isExclusive whether the record travels alone, under the headers of the present caller */
  add(
    to: string,
    record: Buffer,
    labels: Labels,
    onFailure: OnFailure,
    isExclusive: boolean,
  ): void {
    this.#flushing ??= this.#flush()
    const cost = record.length + recordOverheadBytes
    if (this.#bytes + cost > batchBytesMax) {
      this.#owesGapNotice = true
      onFailure(overflow(cost))
      return
    }
    let batch = this.#batches.at(-1)
    if (
      isExclusive ||
      batch?.to !== to ||
      batch.isExclusive ||
      batch.bytes + record.length > fullBatchBytes
    ) {
      this.#keepsScopes ||= isExclusive
      const scope = this.#keepsScopes ? new AsyncResource('SocketIoBatch') : null
      batch = { to, isExclusive, scope, records: [], onFailure: new Set(), labels: [], bytes: 0 }
      this.#batches.push(batch)
      this.#waiting += 1
    }
    batch.records.push(record)
    batch.labels = mergeLabels(batch.labels, labels)
    batch.onFailure.add(onFailure)
    batch.bytes += record.length
    this.#bytes += cost
  }

  /** Resolves when every record has been published or has failed. */
  async flushed(): Promise<void> {
    await this.#flushing
  }

  async #flush(): Promise<void> {
    // Also lets the calling code add more records first.
    await this.#ready
    do {
      for (const { to, scope, records, labels, bytes, onFailure } of this.#batches.splice(0)) {
        this.#waiting -= 1
        try {
          const batch = Buffer.concat(records, bytes)
          await (scope?.runInAsyncScope(() => this.#publishBatch(to, batch, labels)) ??
            this.#publishBatch(to, batch, labels))
        } catch (error) {
          this.#owesGapNotice = true
          for (const listener of onFailure) listener(error)
        }
        this.#bytes -= bytes + records.splice(0).length * recordOverheadBytes
      }
      if (this.#owesGapNotice) await this.#publishGapNotice()
    } while (this.#batches.length > 0)
    this.#keepsScopes = false
    this.#flushing = null
  }

  async #publishGapNotice(): Promise<void> {
    try {
      while (this.#owesGapNotice) {
        this.#owesGapNotice = false
        await this.#publishBatch(everyServer, encodeRecord({ kind: 'gap' }), null)
      }
    } catch {
      // The loss has been reported on this node. The next flush tries again.
      this.#owesGapNotice = true
    }
  }

  async #publishBatch(to: string, batch: Buffer, labels: Labels): Promise<void> {
    this.#batchId += 1
    for (let offset = 0; offset < batch.length;) {
      try {
        const isLast = this.#waiting === 0 && !this.#owesGapNotice
        const fragment = toFragment(batch, this.#batchId, offset, this.#fragmentBytes, isLast)
        const maySkip = maySkipServers(fragment, this.#hasAnnouncedMore)
        await this.#publish(to, labelled(fragment, maySkip ? labels : null))
        this.#hasAnnouncedMore = announcesMore(fragment)
        offset += this.#fragmentBytes
      } catch (error) {
        // The node does not expose its message limit, so a lowered one is found by trial.
        const isTooLarge = isNodosumError(error, 'ERR_NODOSUM_MESSAGE_TOO_LARGE')
        if (!isTooLarge || this.#fragmentBytes <= fragmentBytesMin) throw error
        this.#fragmentBytes /= 2
      }
    }
  }
}

function overflow(cost: number): NodosumError {
  const dropped = 'Socket.IO event not sent to other nodes'
  return cost > batchBytesMax
    ? new NodosumError(
        'ERR_NODOSUM_MESSAGE_TOO_LARGE',
        `${dropped}: it exceeds ${batchBytesMax} bytes; split it`,
      )
    : new NodosumError(
        'ERR_NODOSUM_BACKPRESSURE',
        `${dropped}: the queue of ${batchBytesMax} bytes is full; emit more slowly`,
      )
}
