import type { HealthProblem } from '@nodosum/kernel'
import {
  type DrainStep,
  type Guest,
  type GuestReport,
  type GuestWork,
  type LeaveStep,
  type MemberNews,
  parseApplicationId,
  type TableSizes,
} from '@nodosum/kernel/internal'
import { invalid } from '../base/failure.ts'
import { isKeyedState, openState } from '../base/state-brand.ts'
import type { KeyedState, LocalState, OpenState, StateHost, StateStats } from './types.ts'

interface StateFactory {
  /** @param node identifies the node in the contexts of its handlers */
  [openState](host: StateHost, node: object): OpenState
}

export interface StateCluster extends Pick<StateHost, 'membership' | 'pauseMs' | 'identityOf'> {
  /** Marks this node as draining, in gossip and in the directory. */
  announceDrain(): void
}

interface StateDependencies extends Pick<StateHost, 'environment' | 'channel'> {
  readonly cluster: StateCluster | undefined
  readonly node: object
  readonly methodsOf: (application: string) => ReturnType<StateHost['methods']>
}

/** The state per key of a node's applications. Each definition brings the code, so other nodes load none. */
export class StateRegistry implements Guest {
  readonly inFlight = 0
  /** Bounded by `applicationsMax`, because each state registers a channel. */
  readonly #states = new Map<string, OpenState>()
  readonly #deps: StateDependencies

  constructor(deps: StateDependencies) {
    this.#deps = deps
  }

  /** @throws `CONFIG_INVALID` if the application has a different state */
  open<T>(id: string, definition: KeyedState<T> | object): LocalState<T> {
    const application = parseApplicationId(id, 'application')
    if (!isKeyedState(definition))
      throw invalid(`the state of ${id} must be created with keyedState()`)
    const { cluster, environment, channel, node, methodsOf } = this.#deps
    if (cluster === undefined)
      throw invalid(`the state of ${id} needs membership; pass \`membership\` to openMessaging()`)
    const state =
      this.#states.get(id) ??
      (definition as unknown as StateFactory)[openState](
        { ...cluster, application, environment, channel, methods: () => methodsOf(id) },
        node,
      )
    if (state.definition !== definition)
      throw invalid(`${id} already has a different state on this node`)
    this.#states.set(id, state)
    environment.keyGates.set(id, state)
    return state.local as LocalState<T>
  }

  get applications(): string[] {
    return [...this.#states.keys()]
  }

  has(work: GuestWork): boolean {
    const states = this.#states.values()
    if (work === 'confirmation') return states.some((state) => state.awaitsConfirmation())
    return work === 'handover' && states.some((state) => state.isBusy)
  }

  memberChanged(news: MemberNews): void {
    for (const state of this.#states.values()) {
      if (news.kind === 'changed') state.memberChanged(news.member)
      else state.review()
    }
  }

  /** The next owners pull the entries when they learn of the drain. */
  drain(step: DrainStep): void {
    for (const state of this.#states.values()) {
      if (step === 'undone') state.setEmptying(false)
      else state.review()
    }
  }

  stats(): Record<string, StateStats> {
    return Object.fromEntries([...this.#states].map(([id, state]) => [id, state.stats()]))
  }

  problems(): HealthProblem[] {
    return [...this.#states.values()].flatMap((state) => state.problems())
  }

  countTables(tables: TableSizes): void {
    for (const state of this.#states.values()) state.countTables(tables)
  }

  watchDrain(): () => Partial<GuestReport> {
    const watches = [...this.#states].map(([id, state]) => [id, state.watchHandover()] as const)
    return () => {
      const total = { lost: 0, remaining: 0 }
      for (const [application, read] of watches) {
        const { lost, remaining } = read()
        total.lost += lost
        total.remaining += remaining
        if (lost === 0) continue
        this.#deps.environment.logger.warn(
          { event: 'state.lost', application, count: lost },
          `the drain could not hand over or save ${lost} entries of ${application}; their next use loads them again`,
        )
      }
      return { isComplete: total.lost === 0, stateLost: total.lost + total.remaining }
    }
  }

  /** Lets the peers take this node's keys, if necessary, and closes. */
  async leave({ name }: LeaveStep): Promise<void> {
    const states = [...this.#states.values()]
    // The handover has ended, or the drain's time is nearly up.
    if (name === 'running') for (const state of states) state.setEmptying(true)
    if (name !== 'handOver') return
    if (states.some((state) => state.isBusy || state.hasUnsaved)) {
      this.#deps.cluster?.announceDrain()
      await Promise.all(states.map((state) => state.handOver()))
    }
    this.close()
  }

  close(): void {
    for (const state of this.#states.values()) state.close()
  }
}
