import { setTimeout as sleep } from 'node:timers/promises'
import { expect } from 'vitest'
import { eventually, type Instance } from './instance.ts'

/** Enough keys that every instance is likely to own some. */
const users = Array.from({ length: 12 }, (_, index) => `user${index}`)

/** Uses the app through a round-robin load balancer, and compares it with what the app has confirmed. */
export class Shoppers {
  /** The instances behind the load balancer. */
  readonly instances = new Set<Instance>()
  readonly #carts = new Map(users.map((user) => [user, [] as string[]]))
  readonly #orders: string[] = []
  #requests = 0
  #sequence = 0

  /** Shops and chats while `change` runs. No request may fail, and no chat message may be lost. */
  async during<T>(change: () => Promise<T>): Promise<T> {
    const room = `room${++this.#sequence}`
    const speaker = await this.#next().openTab('ada', room)
    const outsider = await this.#next().openTab('eve', 'elsewhere')
    const listeners = await Promise.all([...this.instances].map((one) => one.openTab('bob', room)))
    const said: string[] = []
    let isDone = false
    const shop = async (): Promise<void> => {
      while (!isDone || said.length < users.length) {
        const user = users[said.length % users.length] as string
        speaker.socket.emit('say', String(said.length))
        said.push(`ada: ${said.length}`)
        await Promise.all([this.#addToCart(user), this.#addToCart(user), this.order()])
        // The load tapers off, so that a slow machine does not get more of it.
        if (!isDone) await sleep(said.length * 30)
      }
    }
    const changed = change().finally(() => {
      isDone = true
    })
    const [result] = await Promise.all([changed, shop()])
    for (const { lines } of listeners) await eventually(() => expect(lines).toEqual(said))
    expect(outsider.lines).toEqual([])
    await this.expectEverywhere(`/rooms/${room}/users`, ['ada', 'bob'])
    for (const { socket } of [speaker, outsider, ...listeners]) socket.close()
    await this.expectEverywhere(`/rooms/${room}/users`, [])
    return result
  }

  async order(): Promise<void> {
    const sku = `sku${++this.#sequence}`
    await this.#next().call('POST', `/users/ada/orders/${sku}`)
    this.#orders.push(sku)
  }

  /** Sends concurrent guesses for each user, and expects that `allowed` of them pass the rate limit. */
  async guess(
    group: string,
    { times, allowed }: { times: number; allowed: number },
  ): Promise<void> {
    const expected = Array.from({ length: times }, (_, index) => (index < allowed ? 200 : 429))
    for (const user of users) {
      const path = `/users/${group}-${user}/coupons/FREE`
      const statuses = await Promise.all(expected.map(() => this.#next().status('POST', path)))
      expect(
        statuses.sort((a, b) => a - b),
        path,
      ).toEqual(expected)
    }
  }

  async checkCarts(): Promise<void> {
    for (const [user, items] of this.#carts) {
      expect(await this.#next().call('GET', `/users/${user}/cart`)).toEqual(items.toSorted())
    }
  }

  /** Changes the price on each instance in turn. Each check fills the caches for the next. */
  async checkPrices(): Promise<void> {
    for (const instance of this.instances) {
      const price = { cents: ++this.#sequence }
      await instance.call('PUT', '/prices/tea', price)
      await this.expectEverywhere('/prices/tea', price)
    }
  }

  checkReceipts(): Promise<void> {
    return eventually(async () => {
      const receipts = await this.#next().call<{ sku: string }[]>('GET', '/users/ada/receipts')
      expect(receipts.map(({ sku }) => sku).sort()).toEqual(this.#orders.toSorted())
    })
  }

  /** @param printed the output of every instance that has run */
  checkConfirmations(printed: () => string): Promise<void> {
    return eventually(() => {
      expect(new Set(printed().match(/(?<=Confirmed )\w+/g))).toEqual(new Set(this.#orders))
    })
  }

  /** Waits for the schedule to reach the present, and returns the planned times, oldest first. */
  reportTimes(): Promise<number[]> {
    const nowMs = Date.now()
    return eventually(async () => {
      const reports = await this.#next().call<{ planned: string }[]>('GET', '/reports')
      const times = reports.map(({ planned }) => Date.parse(planned))
      expect(times[0]).toBeGreaterThan(nowMs)
      return times.reverse()
    })
  }

  async expectEverywhere(path: string, value: unknown): Promise<void> {
    for (const instance of this.instances) {
      await eventually(async () => expect(await instance.call('GET', path)).toEqual(value))
    }
  }

  async #addToCart(user: string): Promise<void> {
    const sku = `sku${++this.#sequence}`
    const confirmed = this.#carts.get(user) as string[]
    const expected = [...confirmed, sku]
    const cart = await this.#next().call('POST', `/users/${user}/cart/${sku}`)
    expect(cart).toEqual(expect.arrayContaining(expected))
    confirmed.push(sku)
  }

  #next(): Instance {
    return [...this.instances][this.#requests++ % this.instances.size] as Instance
  }
}
