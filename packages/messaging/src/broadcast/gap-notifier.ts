import { isNodosumError } from '@nodosum/kernel'
import { backoffMs } from '@nodosum/kernel/internal'
import type { Environment } from '../environment/environment.ts'
import type { LaneLinks } from '../links/peer-links.ts'
import type { PeerLane, SendSettings } from '../send/peer-lane.ts'
import { encodeHeaders, envelopeBit } from '../wire/envelope.ts'
import { encodeGapNotice, gapMethod } from '../wire/gap-notice.ts'

const firstRetryMs = 1_000
const retryMaxMs = 30_000

const noticeSettings: SendSettings = {
  confirm: 'received',
  timeoutMs: retryMaxMs,
  // Durable sends get a long timeout, which a slow receiver needs to work through its backlog first.
  isDurable: true,
  signal: undefined,
  marks: envelopeBit.broadcast | envelopeBit.gap,
}

interface Gap {
  readonly bootId: string
  readonly firstMs: number
  lastMs: number
}

export type GapNotifierDependencies = Pick<Environment, 'idleWatch' | 'scheduler' | 'waits'> & {
  readonly broadcasts: { notices: number }
  readonly directory: Pick<Environment['directory'], 'isPresent' | 'bootId'>
}

/**
 * Notifies one receiver that it has missed broadcasts on one lane.
 *
 * The notice follows all earlier broadcasts on that lane. Otherwise an old broadcast could refill a cache
 * that the notice has just flushed. Only one notice is in flight at a time, and it covers all earlier misses.
 */
export class GapNotifier {
  readonly #lane: PeerLane
  readonly #links: LaneLinks
  readonly #deps: GapNotifierDependencies
  /** Missed broadcasts that the gap notice in flight does not cover. */
  #gap: Gap | null = null
  #isSending = false

  constructor(lane: PeerLane, links: LaneLinks, deps: GapNotifierDependencies) {
    this.#lane = lane
    this.#links = links
    this.#deps = deps
  }

  /** Whether a notice has yet to be confirmed. */
  get isPending(): boolean {
    return this.#gap !== null || this.#isSending
  }

  /** Records that the process `bootId` missed a broadcast made at `calledMs`. */
  missed(calledMs: number, bootId: string): void {
    if (this.#gap?.bootId === bootId) this.#gap.lastMs = Math.max(this.#gap.lastMs, calledMs)
    else this.#gap = { bootId, firstMs: calledMs, lastMs: calledMs }
    if (this.#deps.directory.isPresent(this.#lane.peer)) this.resume()
  }

  /** Sends the pending notice, if any. A notice stays pending while the receiver is not a member. */
  resume(): void {
    if (this.#gap === null || this.#isSending) return
    this.#isSending = true
    this.#deps.broadcasts.notices += 1
    void this.#sendAll()
  }

  async #sendAll(): Promise<void> {
    const { waits } = this.#deps
    // Defer sending, because the lane may be in the middle of modifying its queue.
    await Promise.resolve()
    let retries = 0
    while (this.#gap !== null && this.#links.problem(this.#lane.peer) === null) {
      const gap = this.#gap
      this.#gap = null
      if (await this.#send(gap)) continue
      this.#gap ??= gap
      // The pause rejects when the node closes. Ignore that: the loop condition then fails.
      await waits
        .pause(backoffMs(firstRetryMs, retryMaxMs, retries++), undefined)
        .catch(() => undefined)
    }
    this.#isSending = false
    this.#deps.broadcasts.notices -= 1
    this.#deps.idleWatch.notify()
  }

  /** Resolves with false if the notice must be sent again. */
  async #send({ bootId, firstMs, lastMs }: Gap): Promise<boolean> {
    const { directory, scheduler } = this.#deps
    const current = directory.bootId?.(this.#lane.peer) ?? bootId
    // The process that missed the broadcasts has exited, so no notice is needed.
    if (bootId !== '' && current !== bootId) return true
    const nowMs = scheduler.nowMs()
    const bytes = encodeGapNotice({ bootId, durationMs: nowMs - firstMs, ageMs: nowMs - lastMs })
    const headers = encodeHeaders({ method: gapMethod })
    try {
      await new Promise<string>((resolve, reject) =>
        this.#lane.sendCopy({ bytes, cbor: false }, headers, noticeSettings, { resolve, reject }),
      )
      return true
    } catch (error) {
      // A peer that may not run the application gets no broadcasts, and so needs no notice.
      return isNodosumError(error, 'ERR_NODOSUM_ACL_DENIED')
    }
  }
}
