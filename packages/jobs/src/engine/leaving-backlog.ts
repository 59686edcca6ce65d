import type { ClaimTerms, MessageStore, StoredMessage } from '@nodosum/kernel'
import type { Envelope } from '../ports.ts'
import { updatedEnvelope } from '../records/run-history.ts'
import { findPending } from '../store/any-store.ts'
import type { Completer, CompleterDependencies } from './completer.ts'
import { type Executor, earliestMs } from './executor.ts'
import { type HandoffMessage, toHandoff } from './handoff.ts'
import { markInDoubt } from './retry-policy.ts'

/** The batches of a handoff. Their claims do not end. */
const handoffTerms: Omit<ClaimTerms, 'nowMs'> = {
  untilMs: Number.MAX_SAFE_INTEGER,
  limit: 256,
  bytesMax: 4_194_304,
}

/** How many jobs without a receiver a handoff passes over. */
const keptMax = 50_000

/** Resolves when another node has stored the message. */
export type Give = (message: StoredMessage, nowMs: number) => Promise<void>

/**
 * Lets handoffs and changes of jobs take turns, in the order of their arrival. A handoff sends a copy of the job and
 * then deletes the row, so a change in between would be lost.
 */
export class HandoffTurns {
  readonly #handoffs = new Set<Promise<unknown>>()
  readonly #changes = new Set<Promise<unknown>>()

  handOff<Result>(work: () => Promise<Result>): Promise<Result> {
    return inTurn(work, this.#handoffs, this.#changes)
  }

  /** @param write only writes to the store, because a drain waits for it */
  change<Result>(write: () => Promise<Result>): Promise<Result> {
    return inTurn(write, this.#changes, this.#handoffs)
  }
}

function inTurn<Result>(
  work: () => Promise<Result>,
  own: Set<Promise<unknown>>,
  others: ReadonlySet<Promise<unknown>>,
): Promise<Result> {
  const done = others.size === 0 ? work() : Promise.allSettled(others).then(work)
  own.add(done)
  return done.finally(() => own.delete(done))
}

interface LeavingBacklogDependencies<Call extends Envelope> extends CompleterDependencies<Call> {
  readonly completer: Completer<Call>
  readonly executor: Executor<Call>
  readonly turns: HandoffTurns
}

/** Gives the jobs of a draining node's own store to other nodes. */
export class LeavingBacklog<Call extends Envelope> {
  readonly #dependencies: LeavingBacklogDependencies<Call>

  constructor(dependencies: LeavingBacklogDependencies<Call>) {
    this.#dependencies = dependencies
  }

  /** @param onBatch gets a promise that settles when the claimed messages have moved or are back in their queues */
  async handOver(
    give: Give,
    isOver: () => boolean,
    hasReceiver: (application: string) => boolean,
    onBatch: (batch: Promise<unknown>) => void,
  ): Promise<void> {
    const { store, completer, turns, nowMs } = this.#dependencies
    /** The jobs without a receiver stay claimed until the end, so that the claims reach those behind them. */
    const kept: (() => Promise<unknown>)[] = []
    const handOff = async (message: StoredMessage): Promise<boolean> => {
      const call = completer.callOf(message)
      if (call === null) {
        await completer.deadLetterMalformed(message)
        return true
      }
      if (!hasReceiver(message.application)) {
        const bare = { ...message, payload: new Uint8Array() }
        return kept.push(this.#takeBack.bind(this, bare, call, message.failures)) < keptMax
      }
      if (await this.#give(message, give)) return true
      await this.#takeBack(message, call, markInDoubt(message.failures, nowMs()))
      return false
    }
    const claim = () => store.claimForHandoff({ ...handoffTerms, nowMs: nowMs() })
    try {
      while (!isOver()) {
        const batch = turns.handOff(async () => await Promise.all((await claim()).map(handOff)))
        onBatch(batch)
        // Continue after a partial failure: one node may be full while the next has capacity.
        if (!(await batch).includes(true)) return
      }
    } finally {
      await Promise.allSettled(kept.map((takeBack) => takeBack()))
    }
  }

  async handOverRunning(give: Give): Promise<void> {
    const { store, executor, workers, turns, nowMs } = this.#dependencies
    await Promise.all(
      executor.running.all.map(async (attempt) => {
        if (attempt.isGivenUp) return
        const { message } = attempt
        const hasStarted = typeof (await workers.locate(message)) === 'object'
        if (!hasStarted) return
        await turns.handOff(async () => {
          const [stored] = await findPending(store, message.id, nowMs())
          // The handler of a stopped job may still be running.
          if (stored === undefined || executor.running.find(message) === undefined) return
          const call = executor.startedCall(attempt)
          const envelope = updatedEnvelope(message.envelope, call) ?? message.envelope
          attempt.isGivenUp = await this.#give(
            { ...message, envelope, isWoken: stored.isWoken },
            give,
          )
        })
      }),
    )
  }

  #takeBack(
    message: StoredMessage,
    call: Call,
    failures: StoredMessage['failures'],
  ): Promise<unknown> {
    return this.#dependencies.completer.requeue(message, call, {
      to: 'unrouted',
      attempts: message.attempts - 1,
      dueMs: earliestMs(message, call),
      failures,
    })
  }

  async #give(message: StoredMessage, give: Give): Promise<boolean> {
    const { completer, nowMs } = this.#dependencies
    try {
      // The next node counts the attempt when it starts it, or finds it running.
      await give({ ...message, attempts: message.attempts - 1 }, nowMs())
    } catch {
      return false
    }
    await completer.ack(message)
    return true
  }
}

/** Empties a store that has no outbox. A message is deleted only after its copy is on disk. */
export async function moveMessages(
  source: MessageStore,
  adopt: (message: HandoffMessage) => Promise<void>,
  isOver: () => boolean,
  nowMs: () => number,
): Promise<number> {
  const move = async (message: StoredMessage): Promise<void> => {
    const { position, failures, runAtMs = nowMs() } = message
    // The claim has counted an attempt that does not take place.
    const attempts = message.attempts - 1
    try {
      await adopt(toHandoff({ ...message, attempts }, nowMs()))
    } catch (error) {
      await source.settle(position, { kind: 'postponed', dueMs: runAtMs, attempts, failures })
      throw error
    }
    await source.settle(position, { kind: 'delivered' })
  }
  let count = 0
  while (!isOver()) {
    const claimed = await source.claimForHandoff({ ...handoffTerms, nowMs: nowMs() })
    const results = await Promise.allSettled(claimed.map(move))
    const failure = results.find((result) => result.status === 'rejected')
    if (failure !== undefined) throw failure.reason
    if (results.length === 0) break
    count += results.length
  }
  return count
}
