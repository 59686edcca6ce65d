import type { Random } from '@nodosum/kernel'
import type { DrainReport, Node } from 'nodosum'

export type Phase = 'starting' | 'running' | 'draining' | 'closing' | 'closed' | 'killed'

interface Clock {
  nowMs(): number
  wallMs(): number
  after(delayMs: number, run: () => void): void
}

/** One start of a node. Application code waits through it, so that a pause stops that code too. */
export class SimulatedProcess {
  /** The id of the node. */
  readonly id: string
  readonly name: string
  readonly random: Random
  phase: Phase = 'starting'
  drainReport: DrainReport | null = null
  /** When the process was killed or began to close. */
  endedMs = Number.POSITIVE_INFINITY
  isPaused = false
  pauses = 0
  resumedMs = 0
  readonly #clock: Clock
  readonly #deferred: (() => void)[] = []
  #node: Node | null = null

  constructor(id: string, name: string, random: Random, clock: Clock) {
    this.id = id
    this.name = name
    this.random = random
    this.#clock = clock
  }

  get node(): Node {
    if (this.#node === null) throw new Error(`${this.name} has not joined`)
    return this.#node
  }

  get isServing(): boolean {
    return this.phase === 'running' && !this.isPaused
  }

  get isUp(): boolean {
    return this.phase === 'running' || this.phase === 'draining'
  }

  get hasExited(): boolean {
    return this.phase === 'closed' || this.phase === 'killed'
  }

  /** A killed node's code still runs in the simulator, so checkers must ignore what it does. */
  get isKilled(): boolean {
    return this.phase === 'killed'
  }

  wallMs(): number {
    return this.#clock.wallMs()
  }

  after(delayMs: number, run: () => void): void {
    this.#clock.after(delayMs, () => {
      if (this.isPaused) this.#deferred.push(run)
      else run()
    })
  }

  wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, resolve))
  }

  joined(node: Node): void {
    this.#node = node
    this.phase = 'running'
  }

  ended(phase: 'closing' | 'killed'): void {
    this.phase = phase
    this.endedMs = this.#clock.nowMs()
  }

  paused(): void {
    this.isPaused = true
    this.pauses += 1
  }

  resumed(): void {
    this.isPaused = false
    this.resumedMs = this.#clock.nowMs()
    for (const run of this.#deferred.splice(0)) run()
  }

  /** Keeps the details of violations short. */
  toJSON(): string {
    return `${this.name} (${this.phase})`
  }
}
