/** What the state of an application tells the lanes that receive its messages. */
export interface KeyGate {
  /** Whether this node owns the key, but a peer may still hold it. */
  isClaiming(key: string): boolean
  /** Keeps a key on this node until the returned function is called. Returns null if the key is not here. */
  reserve(key: string, context: object): (() => void) | null
}
