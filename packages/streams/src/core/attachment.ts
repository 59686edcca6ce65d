import type { NodeId } from '@nodosum/kernel'

/** The place of one connection among all that the same two processes have had. */
export class Attachment {
  /** Rises with each connection. */
  readonly number: number
  readonly dialer: NodeId

  constructor(number: number, dialer: NodeId) {
    this.number = number
    this.dialer = dialer
  }

  /**
   * Whether another connection takes the place of this one: the higher number wins; for equal numbers,
   * which two nodes produce that dial each other at once, the one dialed by the lower node id. Both ends
   * compute it from the same values, so they agree without a further message.
   *
   * A node raises the number when it dials again after it lost a connection, which is how the other end
   * learns that the connection it still holds is dead.
   */
  yieldsTo(other: Attachment): boolean {
    return other.number === this.number ? other.dialer < this.dialer : other.number > this.number
  }

  /** Converts to the number, because users of the deprecated `Carriage` compare and print it as one. */
  [Symbol.toPrimitive](): number {
    return this.number
  }
}
