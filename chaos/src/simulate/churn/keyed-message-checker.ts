import type { RunLog } from '../cluster/run-log.ts'
import type { SimulatedProcess } from '../cluster/simulated-process.ts'

interface Sent {
  readonly from: SimulatedProcess
  readonly key: string
  isAccepted: boolean
  stage: 'sent' | 'started' | 'applied'
}

/** Checks that one-way messages to `ownerOf(key)` follow their key. */
export class KeyedMessageChecker {
  readonly #log: RunLog
  readonly #isOrderly: boolean
  readonly #messages = new Map<number, Sent>()
  /** The last message that has started, by sender and key. */
  readonly #latest = new Map<string, number>()

  constructor(log: RunLog, isOrderly: boolean) {
    this.#log = log
    this.#isOrderly = isOrderly
  }

  /** Returns the id of a new message. */
  sent(from: SimulatedProcess, key: string): number {
    const id = this.#log.record('messages', `${key} from ${from.name}`)
    this.#messages.set(id, { from, key, isAccepted: false, stage: 'sent' })
    return id
  }

  accepted(id: number): void {
    this.#get(id).isAccepted = true
  }

  started(id: number, process: SimulatedProcess): void {
    const message = this.#get(id)
    const flow = `${message.key} from ${message.from.name}`
    const words = `message ${id} for ${flow} on ${process.name}`
    this.#log.record('messages started', words)
    if (message.stage !== 'sent') this.#log.violated('no message runs twice', words)
    if (this.#isExact && id < (this.#latest.get(flow) ?? 0))
      this.#log.violated('the messages of a key start in order', words)
    message.stage = 'started'
    this.#latest.set(flow, id)
  }

  applied(id: number): void {
    this.#get(id).stage = 'applied'
  }

  /** Describes a message that should have been applied, or returns null. */
  missing(): string | null {
    if (!this.#isExact) return null
    for (const [id, { from, key, isAccepted, stage }] of this.#messages) {
      if (isAccepted && stage !== 'applied')
        return `message ${id} for ${key} from ${from.name} was only ${stage}`
    }
    return null
  }

  get #isExact(): boolean {
    return this.#isOrderly && !this.#log.hasPausedNodeFailed
  }

  #get(id: number): Sent {
    return this.#messages.get(id) as Sent
  }
}
