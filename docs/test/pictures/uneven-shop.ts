/** Five nodes, of which one is slow for a method and another throws, beside a method that is slow everywhere. */
import { setTimeout as sleep } from 'node:timers/promises'
import { contract, type Node, type NodeOptions, request } from 'nodosum'
import { z } from 'zod'

const call = request({ input: z.number(), output: z.number() })
const prices = contract('prices', { quote: call, list: call })
const reports = contract('reports', { build: call })

export const unevenNodes = ['shop-1', 'shop-2', 'shop-3', 'shop-4', 'shop-5']

/** @param isFaulty says whether the faults have begun */
export function unevenShop(nodeId: string, isFaulty: () => boolean): Partial<NodeOptions> {
  const list = (id: number): number => {
    if (nodeId === 'shop-2' && isFaulty()) throw new TypeError(`no currency for product ${id}`)
    return id
  }
  const quote = (id: number) => sleep(nodeId === 'shop-4' && isFaulty() ? 1_400 : 20, id)
  return {
    nodeId,
    applications: [
      prices.implement({ quote, list }),
      reports.implement({ build: (id) => sleep(2_000, id) }),
    ],
  }
}

/** Calls every method on every node, four times a second. */
export function callUnevenShop(caller: Node): Disposable {
  let id = 0
  const timer = setInterval(() => {
    for (const to of unevenNodes)
      for (const method of [prices.quote, prices.list, reports.build])
        caller.request(method, ++id, { to }).catch(() => undefined)
  }, 250)
  return { [Symbol.dispose]: () => clearInterval(timer) }
}
