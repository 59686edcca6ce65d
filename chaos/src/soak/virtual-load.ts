import { contract, job, message, type Node, ownerOf, request, streaming, topic } from 'nodosum'
import { z } from 'zod'

const shop = contract('shop', {
  price: request({ input: z.string(), output: z.string() }),
  sold: message({ payload: z.string() }),
  watch: streaming({ input: z.string(), item: z.string() }),
  ship: job({ payload: z.string() }),
  changed: topic({ key: ['order'], payload: z.string() }),
})

const callsPerRound = 25

/** Calls of every kind. No key or name is used twice, so whatever a node keeps for each of them adds up. */
export class VirtualLoad {
  /** The number of times that a handler should have run, and that one has. */
  expected = 0
  handled = 0
  #keys = 0

  readonly #handle = (): void => {
    this.handled += 1
  }

  readonly implementation = shop.implement({
    price: (key) => {
      this.#handle()
      return key
    },
    sold: this.#handle,
    ship: this.#handle,
    async *watch(key) {
      yield key
    },
  })

  async round(from: Node, to: Node, nodes: number): Promise<void> {
    const order = this.#newKey()
    const subscription = await to.subscribe(shop.changed, { order }, this.#handle)
    const lease = await from.lock(order)
    const keys = Array.from({ length: callsPerRound }, () => this.#newKey())
    const calls = [
      ...keys.map((key) => from.request(shop.price, key, { to: ownerOf(key) })),
      ...keys.map((key) => from.send(shop.sold, key, { to: to.id })),
      from.request(shop.price, order, { to: to.id, idempotencyKey: order }),
      from.publish(shop.changed, { order }, order),
      from.enqueue(shop.ship, order),
    ]
    await Promise.all([...calls, from.broadcast(shop.sold, order)])
    for await (const _ of from.stream(shop.watch, order, { to: to.id })) this.#handle()
    // The broadcast reaches the other nodes, and the stream has one item.
    this.expected += calls.length + nodes
    await lease.release()
    subscription.close()
  }

  #newKey(): string {
    return `order-${++this.#keys}`
  }
}
