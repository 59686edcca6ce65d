import { errorFields, type Logger, type NodeId, type Random, type Scheduler } from '@nodosum/kernel'
import type { PeerEntry } from './peer-entry.ts'
import type { Session } from './session.ts'

/** The first pause between two attempts. */
const baseMs = 20

/** The end that was dialed last lets the other end dial first for this time. */
const dialedGraceMs = 100

/** After a connection that lasted this long, the pauses start from the beginning. */
const lastingMs = 1_000

/** Reconnects sessions that have lost their connection, with growing pauses. */
export class Redialer {
  readonly #scheduler: Scheduler
  readonly #random: Random
  readonly #logger: Logger
  readonly #pauseMaxMs: number
  readonly #ensure: (peer: NodeId) => Promise<Session>

  constructor(options: {
    scheduler: Scheduler
    random: Random
    logger: Logger
    pauseMaxMs: number
    ensure: (peer: NodeId) => Promise<Session>
  }) {
    this.#scheduler = options.scheduler
    this.#random = options.random
    this.#logger = options.logger
    this.#pauseMaxMs = options.pauseMaxMs
    this.#ensure = options.ensure
  }

  /** A session needs a connection. The last one lasted `stoodMs`. */
  schedule(session: Session, entry: PeerEntry, stoodMs: number): void {
    if (stoodMs >= lastingMs) entry.redials = 0
    if (entry.dial !== null || entry.redial !== null || entry.answering) return
    const graceMs = session.wasDialedByPeer ? dialedGraceMs : 0
    const most = Math.min(baseMs * 2 ** entry.redials, this.#pauseMaxMs)
    const pauseMs = entry.redials === 0 ? 0 : this.#random.float() * most
    entry.redials += 1
    entry.redial = this.#scheduler.after(graceMs + pauseMs, () => {
      entry.redial = null
      this.dial(session, entry)
    })
  }

  /** Dials at once. */
  dial(session: Session, entry: PeerEntry): void {
    if (entry.session !== session || !session.needsConnection) return
    // When it fails, the table asks again.
    this.#ensure(session.peer).catch((error: unknown) => {
      const fields = {
        event: 'session.redial_failed',
        peer_id: session.peer,
        ...errorFields(error),
      }
      this.#logger.debug(fields, `no connection to ${session.peer} yet`)
    })
  }
}
