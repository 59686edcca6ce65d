import { parseApplicationId, type TableSizes } from '@nodosum/kernel'
import type {
  KeyedState,
  LocalState,
  OpenState,
  StateHost,
  StateMember,
  StateStats,
} from '../state/types.ts'
import { invalid } from './failure.ts'
import type { MessagingService } from './messaging-service.ts'
import { isKeyedState, openState } from './state-brand.ts'

interface StateFactory {
  /** @param node identifies the node in the contexts of its handlers */
  [openState](host: StateHost, node: object): OpenState
}

type StateDependencies = Pick<StateHost, 'membership' | 'pauseMs' | 'identityOf'>

/** The state per key of a node's applications. Each definition brings the code, so other nodes load none. */
export class StateRegistry {
  /** Bounded by `applicationsMax`, because each state registers a channel. */
  readonly #states = new Map<string, OpenState>()
  readonly #messaging: MessagingService
  readonly #deps: StateDependencies

  constructor(messaging: MessagingService, deps: StateDependencies) {
    this.#messaging = messaging
    this.#deps = deps
  }

  /** @throws `CONFIG_INVALID` if the application has a different state */
  open<T>(id: string, definition: KeyedState<T> | object): LocalState<T> {
    const application = parseApplicationId(id, 'application')
    if (!isKeyedState(definition))
      throw invalid(`the state of ${id} must be created with keyedState()`)
    const messaging = this.#messaging
    const state =
      this.#states.get(id) ??
      (definition as unknown as StateFactory)[openState](
        {
          ...this.#deps,
          application,
          environment: messaging.environment,
          channel: (name) => messaging.application(name),
          methods: () => messaging.methodsOf(id),
        },
        messaging.calls,
      )
    if (state.definition !== definition)
      throw invalid(`${id} already has a different state on this node`)
    this.#states.set(id, state)
    return state.local as LocalState<T>
  }

  get isBusy(): boolean {
    return [...this.#states.values()].some((state) => state.isBusy)
  }

  /** Call this after the directory shows the change. */
  memberChanged(member: StateMember): void {
    for (const state of this.#states.values()) state.memberChanged(member)
  }

  stats(): Record<string, StateStats> {
    return Object.fromEntries([...this.#states].map(([id, state]) => [id, state.stats()]))
  }

  countTables(tables: TableSizes): void {
    for (const state of this.#states.values()) state.countTables(tables)
  }

  /** Lets the peers take this node's keys, if necessary, and closes. @param drain announces a drain */
  async leave(drain: () => void): Promise<void> {
    if (this.isBusy) {
      drain()
      await Promise.all([...this.#states.values()].map((state) => state.handOver()))
    }
    this.close()
  }

  close(): void {
    for (const state of this.#states.values()) state.close()
  }
}
