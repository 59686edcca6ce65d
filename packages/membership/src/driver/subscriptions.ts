import type { Supervisor } from '@nodosum/kernel'
import type { MembershipView } from '../core/effects.ts'
import type { MemberChange } from '../core/member.ts'
import type { UserEvent } from '../core/user-events.ts'

interface Events {
  readonly change: MemberChange
  readonly view: MembershipView
  readonly event: UserEvent
  /** The duration of this node's absence in milliseconds. */
  readonly away: number
}

/** The listeners of a membership service. A listener's error is logged and counted; the others still run. */
export class Subscriptions {
  readonly #listeners: { readonly [Kind in keyof Events]: Set<(value: Events[Kind]) => void> } = {
    change: new Set(),
    view: new Set(),
    event: new Set(),
    away: new Set(),
  }
  readonly #supervisor: Supervisor

  constructor(supervisor: Supervisor) {
    this.#supervisor = supervisor
  }

  /** Returns a function that removes the listener. */
  add<Kind extends keyof Events>(kind: Kind, listener: (value: Events[Kind]) => void): () => void {
    const guarded = this.#supervisor.guard('listener', listener)
    this.#listeners[kind].add(guarded)
    return () => this.#listeners[kind].delete(guarded)
  }

  emit<Kind extends keyof Events>(kind: Kind, value: Events[Kind]): void {
    for (const listener of [...this.#listeners[kind]]) listener(value)
  }

  clear(): void {
    for (const listeners of Object.values(this.#listeners)) listeners.clear()
  }
}
