import type { Application, Node } from 'nodosum'
import { keyedState, type LocalState } from 'nodosum/state'
import {
  applyCommand,
  type Command,
  type Counter,
  clock,
  createCounter,
  isUnused,
} from './counter.ts'
import { encodeBatch, handoverSchema, parseCommands, parseResults, type Result } from './wire.ts'

/** One for all limiters, because every application takes space in gossip. */
const applicationId = 'rate-limits'
const pingTimeoutMs = 30_000
/** Requests wait in their handlers during a handover, and must not crowd out pings or other keys. */
const handlerConcurrencyMax = 16_384

/** Serves the counters that this node owns, and reaches those of other nodes. */
export class ClusterCounters {
  readonly #self: string
  readonly #state: LocalState<Counter>
  readonly #application: Application
  readonly #pings = new Map<string, Promise<boolean>>()

  constructor(node: Node) {
    this.#self = node.id
    this.#state = node.state(
      applicationId,
      keyedState({ load: createCounter, handover: handoverSchema }),
    )
    this.#application = node
      .application(applicationId)
      .configure({ handlerConcurrencyMax })
      .onRequest((payload) => this.#apply(parseCommands(payload)).then(encodeBatch))
  }

  owner(key: string): string | null {
    return this.#state.owner(key)
  }

  isLocal(key: string): boolean {
    return this.owner(key) === this.#self
  }

  async send(
    owner: string,
    commands: readonly Command[],
    timeoutMs: number,
  ): Promise<readonly Result[]> {
    if (owner === this.#self) return await this.#apply(commands)
    // One attempt, because the keys may have different owners by the next.
    const reply = await this.#application.request(owner, encodeBatch(commands), {
      timeoutMs,
      attemptsMax: 1,
    })
    return parseResults(reply, commands.length)
  }

  /** Resolves with whether the owner replies. Concurrent callers share one request. */
  ping(owner: string): Promise<boolean> {
    const ping =
      this.#pings.get(owner) ??
      this.send(owner, [], pingTimeoutMs)
        .then(
          () => true,
          () => false,
        )
        .finally(() => this.#pings.delete(owner))
    this.#pings.set(owner, ping)
    return ping
  }

  #apply(commands: readonly Command[]): Promise<Result[]> {
    return Promise.all(
      commands.map((command) =>
        this.#state
          .use(command[0], (entry) => {
            const count = applyCommand(entry.value, command, clock.nowMs)
            if (isUnused(entry.value)) entry.delete()
            return count
          })
          .catch((error: Error) => error.message),
      ),
    )
  }
}
