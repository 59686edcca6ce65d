import { setTimeout as sleep } from 'node:timers/promises'
import { Copy, type CopyOptions } from './copy.ts'
import { Dashboard } from './dashboard.ts'
import { Guard } from './guard.ts'
import type { Log } from './log.ts'
import type { CopyMessage, Order } from './messages.ts'

/** Restart delay after a kill: long enough to see the failure on the dashboard. */
const restartAfterMs = 5_000

/** Faults injected from the dashboard expire, because it cannot reach the instance to undo them. */
const buttonFaultMs = { pause: 10_000, cut: 15_000 } as const

/** How long a rolling restart waits for an instance to join. */
const joinWithinMs = 30_000

/** Print a hint if the program has not called `createNode` within this time. */
const callWithinMs = 10_000

/** An injected fault, tracked until all other instances have detected it. */
interface Fault {
  /** Describes the fault in log lines, such as `was killed`. */
  readonly text: string
  readonly atMs: number
  readonly noticedBy: Set<string>
}

/** Supervises the instances of a program. */
export class Copies {
  readonly #copies: readonly Copy[]
  readonly #log: Log
  readonly #guard = new Guard()
  readonly #faults = new Map<string, Fault>()
  readonly #over = Promise.withResolvers<void>()
  #dashboard: Dashboard | null = null
  #isFormed = false
  #isClosing = false
  #hasCalled = false
  #rolls: Promise<void> | null = null
  #changed: string | null = null
  /** True if neither a file watcher nor the keyboard can restart an instance that exits. */
  readonly #endsAlone: boolean
  #hasFailed = false

  constructor(
    copies: readonly CopyOptions[],
    options: { readonly log: Log; readonly endsAlone: boolean },
  ) {
    this.#log = options.log
    this.#endsAlone = options.endsAlone
    this.#copies = copies.map(
      (copy) =>
        new Copy(copy, {
          message: (from, message) => this.#onMessage(from, message),
          started: () => this.#watch(),
          ended: (from, how) => this.#ended(from, how),
        }),
    )
  }

  /** @returns the URL of the dashboard */
  async start(): Promise<string> {
    this.#dashboard = await Dashboard.open(
      () => this.#copies.find((copy) => copy.isReachable)?.adminUrl ?? null,
      (text) => this.#log.info(text),
    )
    for (const copy of this.#copies) copy.start()
    setTimeout(() => {
      if (this.#hasCalled || this.#isClosing) return
      this.#log.info('The program has not called createNode() yet, so there is no cluster.')
    }, callWithinMs).unref()
    return this.#dashboard.url
  }

  /** Resolves once all instances have exited, with true if none failed. */
  async over(): Promise<boolean> {
    await this.#over.promise
    return !this.#hasFailed
  }

  /** @param number 1 for the first instance */
  order(number: number, order: Order): void {
    const copy = this.#copies[number - 1]
    if (copy === undefined || this.#isClosing) return
    if (order === 'restart') return void this.#restart(copy)
    if (!copy.isRunning) return this.#log.info(`${copy.name} is not running; press r to start it`)
    switch (order) {
      case 'kill':
        this.#recordFault(copy, 'was killed')
        return copy.signal('SIGKILL')
      case 'pause':
        return this.#pause(copy)
      case 'cut':
        return this.#cut(copy)
      case 'drain':
        this.#log.info(
          `${copy.name} is draining: it finishes in-flight work and rejects new work; press r to restart it`,
        )
        return copy.send('drain')
    }
  }

  /** Starts a rolling restart, so that the cluster stays up. */
  sourcesChanged(file: string): void {
    this.#changed = file
    this.#rolls ??= this.#roll().finally(() => {
      this.#rolls = null
    })
  }

  /** Drains and stops all instances. */
  async close(): Promise<void> {
    if (this.#isClosing) return
    this.#isClosing = true
    await Promise.all(this.#copies.map((copy) => this.#end(copy)))
    this.#finish()
  }

  /** Kills all instances immediately. */
  kill(): void {
    this.#isClosing = true
    for (const copy of this.#copies) copy.signal('SIGKILL')
  }

  #finish(): void {
    for (const copy of this.#copies) copy.close()
    this.#dashboard?.close()
    this.#guard.close()
    this.#over.resolve()
  }

  async #roll(): Promise<void> {
    while (this.#changed !== null) {
      this.#log.info(`${this.#changed} changed; restarting the instances one at a time`)
      this.#changed = null
      for (const copy of this.#copies) {
        await this.#end(copy)
        if (this.#isClosing) return
        copy.start()
        if (!this.#hasCalled || (await copy.joins(joinWithinMs))) continue
        if (this.#isClosing) return
        if (this.#changed === null && this.#copies.some(({ isRunning }) => isRunning)) {
          this.#log.info(`${copy.name} did not join, so the other instances were not restarted`)
        }
        break
      }
    }
  }

  async #restart(copy: Copy): Promise<void> {
    this.#log.info(`${copy.name} is ${copy.isRunning ? 'draining and restarting' : 'starting'}`)
    await this.#end(copy)
    if (!this.#isClosing) copy.start()
  }

  async #end(copy: Copy): Promise<void> {
    if (await copy.end()) return
    this.#log.info(`${copy.name} did not exit after SIGTERM and was killed`)
  }

  #pause(copy: Copy): void {
    if (process.platform === 'win32')
      return this.#log.info('Pausing a process is not supported on Windows')
    copy.isPaused = !copy.isPaused
    copy.signal(copy.isPaused ? 'SIGSTOP' : 'SIGCONT')
    if (copy.isPaused) this.#onSuspended(copy, 'was paused')
    else this.#onResumed(copy, 'was resumed')
  }

  #cut(copy: Copy): void {
    copy.isCut = !copy.isCut
    copy.send(copy.isCut ? 'cut' : 'heal')
    if (copy.isCut) this.#onSuspended(copy, 'was disconnected')
    else this.#onResumed(copy, 'was reconnected')
  }

  #onSuspended(copy: Copy, text: string): void {
    this.#recordFault(copy, text)
    this.#dashboard?.leave(copy.adminUrl)
  }

  #onResumed(copy: Copy, text: string): void {
    this.#faults.delete(copy.name)
    this.#log.info(`${copy.name} ${text}`)
  }

  /** Runs a dashboard action. A pause or disconnect is undone after `buttonFaultMs`. */
  async #onButton(copy: Copy, order: Order): Promise<void> {
    if ((order === 'pause' && copy.isPaused) || (order === 'cut' && copy.isCut)) return
    this.order(copy.number, order)
    if (order !== 'pause' && order !== 'cut') return
    const { pid } = copy
    await sleep(buttonFaultMs[order], undefined, { ref: false })
    const isOn = order === 'pause' ? copy.isPaused : copy.isCut
    if (isOn && copy.pid === pid) this.order(copy.number, order)
  }

  /** Records a fault, to time how long the other instances take to detect it. */
  #recordFault(copy: Copy, text: string): void {
    this.#faults.set(copy.name, { text, atMs: performance.now(), noticedBy: new Set() })
    this.#log.info(`${copy.name} ${text}`)
  }

  #onMessage(copy: Copy, message: CopyMessage): void {
    switch (message.kind) {
      case 'called':
        if (!this.#hasCalled && message.leftOut.length > 0) {
          const names = message.leftOut.join(', ')
          this.#log.info(`This cluster is local, so these settings are ignored: ${names}`)
        }
        this.#hasCalled = true
        return
      case 'lost':
        return this.#lost(copy, message.member)
      case 'sees':
        return this.#announceIfFormed()
      case 'asked':
        return void this.#onButton(copy, message.order)
    }
  }

  #lost(by: Copy, member: string): void {
    const fault = this.#faults.get(member)
    if (fault === undefined) return
    fault.noticedBy.add(by.name)
    const others = this.#copies.filter((copy) => copy.isReachable && copy.name !== member)
    if (!others.every(({ name }) => fault.noticedBy.has(name))) return
    this.#faults.delete(member)
    const seconds = ((performance.now() - fault.atMs) / 1_000).toFixed(1)
    this.#log.info(
      `The other instances detected the failure ${seconds} s after ${member} ${fault.text}`,
    )
  }

  /** Logs that the cluster has formed, once every instance sees all the others. */
  #announceIfFormed(): void {
    const all = this.#copies.map(({ name }) => name)
    const isFormed = this.#copies.every(({ sees }) => all.every((name) => sees.includes(name)))
    if (isFormed && !this.#isFormed && !this.#isClosing) {
      this.#log.info(`${all.join(', ')} formed a cluster`)
    }
    this.#isFormed = isFormed
  }

  #watch(): void {
    this.#guard.watch(this.#copies.flatMap(({ pid }) => pid ?? []))
  }

  #ended(copy: Copy, how: string | null): void {
    this.#watch()
    this.#isFormed = false
    if (how === null || this.#isClosing) return
    if (how === 'SIGKILL') {
      this.#log.info(`${copy.name} restarts in ${restartAfterMs / 1_000} s`)
      setTimeout(() => {
        if (!this.#isClosing) copy.start()
      }, restartAfterMs).unref()
      return
    }
    if (how !== 'exit code 0') this.#hasFailed = true
    // Offer no restart after a spawn error: editing a source file cannot fix a missing command.
    const isLast = this.#endsAlone || how.startsWith('spawn ')
    const next = isLast ? '' : '; change a file or press r to restart it'
    this.#log.info(`${copy.name} exited (${how})${next}`)
    if (isLast && this.#copies.every(({ isRunning }) => !isRunning)) this.#finish()
  }
}
