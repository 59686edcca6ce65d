/** The hedges that a method may lose before it has to earn more. */
const reserve = 5
const requestsPerHedge = 10

/**
 * Keeps hedges from overloading a method that is merely slow. Beyond a small reserve, one in ten of its requests may
 * send a hedge that loses.
 */
export class HedgeBudget {
  /** All hedges that were sent. */
  total = 0
  /** By method, the requests that it takes to restore the reserve. A method without any has no entry. */
  readonly #debts = new Map<string | null, number>()

  requested(method: string | null): void {
    if (this.#debts.size > 0) this.#change(method, -1)
  }

  allows(method: string | null): boolean {
    return (this.#debts.get(method) ?? 0) <= (reserve - 1) * requestsPerHedge
  }

  charge(method: string | null): void {
    this.#change(method, requestsPerHedge)
  }

  refund(method: string | null): void {
    this.#change(method, -requestsPerHedge)
  }

  #change(method: string | null, requests: number): void {
    const debt = (this.#debts.get(method) ?? 0) + requests
    if (debt > 0) this.#debts.set(method, debt)
    else this.#debts.delete(method)
  }
}
