/** Where `createNode` looks for the hook with which `nodosum dev` cuts a node off. */
const supervisor = Symbol.for('nodosum.supervisor')

type Create = (options: unknown, context: unknown) => unknown

/** Cuts one node off from all others. */
export class NetworkSwitch {
  isActive = false
  readonly #listeners = new Set<() => void>()

  /** Puts the node that `create` starts behind this switch. */
  connect<Starting>(create: () => Starting): Starting {
    const createNode = (options: unknown, context: unknown, next: Create) => next(options, context)
    Reflect.set(globalThis, supervisor, { createNode, partition: this })
    try {
      return create()
    } finally {
      Reflect.deleteProperty(globalThis, supervisor)
    }
  }

  disconnect(): void {
    this.isActive = true
    for (const listener of this.#listeners) listener()
  }

  reconnect(): void {
    this.isActive = false
  }

  onBegin(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }
}
