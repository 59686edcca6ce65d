/**
 * Makes `instanceof` also accept the instances from another copy of this package. In a monorepo, a package of
 * contracts may have its own copy, whose handlers then run on the application's node.
 */
export function shareClass(shared: { readonly prototype: object }, name: string): void {
  const brand = Symbol.for(`nodosum.${name}`)
  Object.defineProperty(shared.prototype, brand, { value: true })
  Object.defineProperty(shared, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      // A subclass inherits this method, but must not accept every instance of its base.
      if (this !== shared) return Function.prototype[Symbol.hasInstance].call(this, value)
      return typeof value === 'object' && value !== null && brand in value
    },
  })
}
