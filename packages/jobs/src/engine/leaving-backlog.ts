import type { StoredMessage } from '@nodosum/kernel'
import type { Envelope } from '../ports.ts'
import { updatedEnvelope } from '../records/run-history.ts'
import type { Completer, CompleterDependencies } from './completer.ts'
import { type Executor, earliestMs } from './executor.ts'
import type { LeavingJob } from './handoff.ts'
import type { HandoffTurns } from './handoff-turns.ts'
import { markInDoubt } from './retry-policy.ts'

/** Its time is the latest that a Date can hold, so every waiting message is due. */
export const handoffClaim = {
  nowMs: 8_640_000_000_000_000,
  limit: 256,
  bytesMax: 4_194_304,
} as const

/** How many jobs without a receiver a handoff passes over. */
const keptMax = 50_000

/** Resolves when another node has stored the message. */
export type Give = (message: LeavingJob, nowMs: number) => Promise<void>

interface LeavingBacklogDependencies<Call extends Envelope>
  extends Pick<CompleterDependencies<Call>, 'store' | 'lease' | 'workers' | 'nowMs'> {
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
    const { store, lease, completer, turns, nowMs } = this.#dependencies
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
    const claim = { ...handoffClaim, untilMs: lease.untilMs(nowMs()) }
    try {
      while (!isOver()) {
        const batch = turns.handOff(
          async () => await Promise.all((await store.due(claim)).map(handOff)),
        )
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
          // The handler of a stopped job may still be running.
          const isStopped = (await store.shared.find(message.id, nowMs())).length === 0
          if (isStopped || executor.running.find(message) === undefined) return
          const call = executor.startedCall(attempt)
          const envelope = updatedEnvelope(message.envelope, call) ?? message.envelope
          attempt.isGivenUp = await this.#give({ ...message, envelope }, give)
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
    const { store, completer, nowMs } = this.#dependencies
    const isWoken = store.queues.isWoken(message.id)
    try {
      // The next node counts the attempt when it starts it, or finds it running.
      await give({ ...message, attempts: message.attempts - 1, isWoken }, nowMs())
    } catch {
      return false
    }
    await completer.ack(message)
    return true
  }
}
