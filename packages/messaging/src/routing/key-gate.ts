/** What the state of an application tells the lanes that receive its messages. */
export interface KeyGate {
  /** Whether this node cannot use a key that it owns: a peer may still hold it, or the state has closed. */
  lacks(key: string): boolean
  /** Keeps a key on this node until the returned function is called. Returns null if the key is not here. */
  reserve(key: string, context: object): (() => void) | null
}
