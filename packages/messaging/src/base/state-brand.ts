/** The method by which a node opens the result of `keyedState`. */
export const openState: unique symbol = Symbol.for('nodosum.state')

export function isKeyedState(value: unknown): boolean {
  return typeof value === 'object' && value !== null && openState in value
}
