/** Holds at least the `size` keys that were set last, and at most twice as many. */
export class RecentMap<Value> {
  readonly #size: number
  readonly #onDrop: ((entries: ReadonlyMap<string, Value>) => void) | undefined
  #current = new Map<string, Value>()
  #previous = new Map<string, Value>()

  constructor(size: number, onDrop?: (entries: ReadonlyMap<string, Value>) => void) {
    this.#size = size
    this.#onDrop = onDrop
  }

  /** Returns a value only if setting it again would change nothing. */
  getFresh(key: string): Value | undefined {
    return this.#current.get(key)
  }

  get(key: string): Value | undefined {
    return this.#current.get(key) ?? this.#previous.get(key)
  }

  set(key: string, value: Value): void {
    const { size } = this.#current
    if (this.#current.set(key, value).size === size) return
    this.#previous.delete(key)
    if (this.#current.size < this.#size) return
    this.#onDrop?.(this.#previous)
    this.#previous = this.#current
    this.#current = new Map()
  }

  keys(): string[] {
    return [...this.#current.keys(), ...this.#previous.keys()]
  }

  clear(): void {
    this.#current.clear()
    this.#previous.clear()
  }
}
