import type { Random, Scheduler } from '@nodosum/kernel'

/** One start of a node. Application code waits through it, so that a pause or kill stops that code too. */
export class ChurnProcess {
  readonly id: string
  /** The id and the number of the start, such as `n2.3`. */
  readonly name: string
  readonly random: Random
  phase: 'starting' | 'running' | 'draining' | 'closing' | 'closed' | 'killed' = 'starting'
  /** When the process was killed or began to close. */
  endedMs = Number.POSITIVE_INFINITY
  isPaused = false
  pauses = 0
  readonly #scheduler: () => Scheduler
  readonly #deferred: (() => void)[] = []

  constructor(id: string, start: number, random: Random, scheduler: () => Scheduler) {
    this.id = id
    this.name = `${id}.${start}`
    this.random = random.stream(this.name)
    this.#scheduler = scheduler
  }

  get isUp(): boolean {
    return this.phase === 'running' || this.phase === 'draining'
  }

  /** A killed node's code still runs in the simulator, so checkers must ignore what it does. */
  get isKilled(): boolean {
    return this.phase === 'killed'
  }

  wallMs(): number {
    return this.#scheduler().wallMs()
  }

  wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.#scheduler().after(delayMs, () => {
        if (this.isPaused) this.#deferred.push(resolve)
        else resolve()
      })
    })
  }

  end(phase: 'closing' | 'killed'): void {
    this.phase = phase
    this.endedMs = this.#scheduler().nowMs()
  }

  pause(): void {
    this.isPaused = true
    this.pauses += 1
  }

  resume(): void {
    this.isPaused = false
    for (const run of this.#deferred.splice(0)) run()
  }
}
