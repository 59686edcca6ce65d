import type { Scheduler } from '@nodosum/kernel'

/** CPU time of one operation in milliseconds, roughly as in a mostly idle Node.js process. */
export const cpuCostMs = {
  timer: 0.05,
  send: 0.1,
  packet: 0.2,
  /** A request or its reply. */
  call: 0.5,
  /** A TCP probe, at each end. */
  portCheck: 0.6,
} as const

/** Datagrams that libuv reads from a socket before it runs timers again. */
const readsPerTurn = 32
/** Small datagrams that fit in a socket buffer of 4 MiB. */
const backlogMax = 5_000

/** CPU capacity that busy processes share equally: a machine, or the quota of one container. */
export interface SharedCpu {
  readonly cores: number
  /** The number of processes that are computing now. */
  busy: number
}

interface Task {
  readonly costMs: number
  readonly run: () => void
}

/** The event loop of a process. Under a CPU limit, work takes time and input waits in the socket. */
export class EventLoop {
  /** Null for unlimited capacity, where work takes no time. */
  cpu: SharedCpu | null = null
  readonly #scheduler: Scheduler
  readonly #timers: Task[] = []
  readonly #inputs: Task[] = []
  #reads = 0
  #owedMs = 0
  /** The CPU on which the process is computing now. */
  #occupied: SharedCpu | null = null

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Runs a callback that is due, after the input of the current turn. */
  timer(run: () => void, costMs: number = cpuCostMs.timer): void {
    this.#timers.push({ costMs, run })
    this.#work()
  }

  /** Queues input. It is dropped if the socket buffer is full. */
  input(costMs: number, run: () => void): void {
    if (this.#inputs.length < backlogMax) this.#inputs.push({ costMs, run })
    this.#work()
  }

  /** Adds CPU time to the current task. */
  charge(costMs: number): void {
    if (this.cpu !== null) this.#owedMs += costMs
  }

  /** Releases the CPU. Must be called when the process ends. */
  release(): void {
    if (this.#occupied !== null) this.#occupied.busy -= 1
    this.#occupied = null
  }

  #work(): void {
    while (this.#occupied === null) {
      const task = this.#next()
      if (task === undefined) return
      const { cpu } = this
      if (cpu === null) task.run()
      else this.#compute(cpu, task)
    }
  }

  #compute(cpu: SharedCpu, { costMs, run }: Task): void {
    this.#occupied = cpu
    cpu.busy += 1
    run()
    const takesMs = (costMs + this.#owedMs) * Math.max(1, cpu.busy / cpu.cores)
    this.#owedMs = 0
    this.#scheduler.after(takesMs, () => {
      this.release()
      this.#work()
    })
  }

  #next(): Task | undefined {
    if (this.#inputs.length > 0 && this.#reads < readsPerTurn) {
      this.#reads += 1
      return this.#inputs.shift()
    }
    const timer = this.#timers.shift()
    if (timer !== undefined) return timer
    this.#reads = Math.min(1, this.#inputs.length)
    return this.#inputs.shift()
  }
}
