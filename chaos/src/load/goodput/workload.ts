/** The application under load. Every payload is the caller's deadline, as a wall-clock time. */
import { setTimeout as sleep } from 'node:timers/promises'
import { contract, type Implementation, message, request, streaming } from 'nodosum'
import { z } from 'zod'
import type { Cell, Work } from './cells.ts'

const call = { input: z.number(), output: z.null() }

export const workload = contract('workload', {
  ping: request(call),
  main: request(call),
  second: request(call),
  message: message({ payload: z.number() }),
  stream: streaming({ input: z.number(), item: z.null() }),
})

/** Duration of the query that an async handler awaits first. */
const queryMs = 2
/** Under a quota, a pool-bound handler parses its rows for this share of the query's duration. */
const parseShare = 0.05
/** A longer gap between two readings of the clock means that the process was not running. */
const descheduledMs = 0.1
const neverNotified = new Int32Array(new SharedArrayBuffer(4))

/** Connections of a server's pool. Small enough that one caller can overload it. */
export function poolSize({ ms }: Work): number {
  return ms < 10 ? 1 : 2
}

/** The handlers of a server, and their counts. */
export class Handlers {
  slowdown = 1
  readonly counts: Record<'finishedInTime' | 'startedLate' | 'finishedLate', number> = {
    finishedInTime: 0,
    startedLate: 0,
    finishedLate: 0,
  }
  readonly #cell: Cell
  /** For each connection of the pool, the time at which its queued queries end. */
  readonly #busyUntilMs: number[]

  constructor(cell: Cell) {
    this.#cell = cell
    this.#busyUntilMs = Array.from({ length: poolSize(cell.main) }, () => 0)
  }

  implementation(): Implementation {
    const { main, second = main } = this.#cell
    const handleMain = (deadlineMs: number): null | Promise<null> => this.#handle(main, deadlineMs)
    return workload.implement({
      ping: () => null,
      main: handleMain,
      second: (deadlineMs) => this.#handle(second, deadlineMs),
      message: async (deadlineMs) => void (await handleMain(deadlineMs)),
      async *stream(deadlineMs) {
        yield null
        yield await handleMain(deadlineMs)
      },
    })
  }

  #handle(work: Work, deadlineMs: number): null | Promise<null> {
    const isLate = Date.now() > deadlineMs
    if (isLate) this.counts.startedLate += 1
    const finish = (): null => {
      if (!isLate) this.counts[Date.now() > deadlineMs ? 'finishedLate' : 'finishedInTime'] += 1
      return null
    }
    return this.#work(work.handler, work.ms * this.slowdown)?.then(finish) ?? finish()
  }

  #work(handler: Work['handler'], ms: number): Promise<void> | null {
    switch (handler) {
      case 'sync':
        this.#compute(ms)
        return null
      case 'async':
        return sleep(queryMs).then(() => this.#compute(ms))
      case 'pool':
        return this.#query(ms)
      case 'wait':
        return sleep(ms)
    }
  }

  /** A FIFO pool, computed as a schedule because timers cannot measure half a millisecond. */
  async #query(ms: number): Promise<void> {
    const nowMs = performance.now()
    const freeMs = Math.min(...this.#busyUntilMs)
    const endMs = Math.max(nowMs, freeMs) + ms
    this.#busyUntilMs[this.#busyUntilMs.indexOf(freeMs)] = endMs
    await sleep(Math.ceil(endMs - nowMs))
    if (this.#cell.quota !== undefined) burnCpu(ms * parseShare)
  }

  /** Without a quota, blocking the event loop has the effect of computing and leaves the cores free. */
  #compute(ms: number): void {
    if (this.#cell.quota === undefined) Atomics.wait(neverNotified, 0, 0, ms)
    else burnCpu(ms)
  }
}

/** Uses CPU time; time during which the process is throttled does not count. */
function burnCpu(ms: number): void {
  let lastMs = performance.now()
  for (let leftMs = ms; leftMs > 0;) {
    const nowMs = performance.now()
    leftMs -= Math.min(nowMs - lastMs, descheduledMs)
    lastMs = nowMs
  }
}
