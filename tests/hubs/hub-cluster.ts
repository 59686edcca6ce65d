import { contract, message, type Node, request } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { onTestFinished } from 'vitest'
import { z } from 'zod'
import type { TestNodeOptions } from '../../packages/nodosum/src/testing/test-cluster-options.ts'

export const shop = contract('shop', {
  pay: request({ input: z.object({ id: z.number(), ms: z.number() }), output: z.number() }),
  upload: request({ input: z.instanceof(Uint8Array), output: z.instanceof(Uint8Array) }),
  note: message({ payload: z.number() }),
})

export const hubsOf = (node: Node) => {
  const { hubs } = node.metrics()
  if (hubs === undefined) throw new Error(`${node.id} uses no hubs`)
  return hubs
}

/** The hub through which one node reaches another, if any. */
export const viaOf = (from: Node, to: Node) =>
  hubsOf(from).routes.find(({ peer }) => peer === to.id)?.via

export const peersOf = (node: Node) =>
  node.metrics().connections.connections.map(({ peer }) => peer as string)

/** A cluster with hubs on virtual time, whose links have settled. */
export async function hubCluster(
  size: number,
  optionsOf: (id: string) => TestNodeOptions = () => ({}),
  seed = 1,
) {
  const runs = new Map<number, number>()
  const notes: number[] = []
  const warnings: string[] = []
  const sleep = (ms: number) =>
    new Promise<void>((resolve) => void cluster.scheduler.after(ms, resolve))
  const application = shop.implement({
    pay: async ({ id, ms }) => {
      runs.set(id, (runs.get(id) ?? 0) + 1)
      await sleep(ms)
      return id
    },
    upload: (bytes) => bytes,
    note: (number) => void notes.push(number),
  })
  const ignore = () => undefined
  const warn = ({ event }: { event?: string }) => void warnings.push(String(event))
  const detours: Record<string, unknown>[] = []
  const info = (fields: Record<string, unknown>) => {
    if (fields.event === 'relay.used') detours.push(fields)
  }
  const logger = { debug: ignore, info, warn, error: warn, child: () => logger }
  const cluster = await createTestCluster({
    nodes: Array.from({ length: size }, (_, index) => `shop-${index}`),
    time: 'virtual',
    seed,
    logger,
    network: { delayMs: 1 },
    options: (id) => ({ hubs: true, applications: [application], ...optionsOf(id) }),
  })
  onTestFinished(() => cluster.close())
  await cluster.advance(35_000)
  const users = cluster.nodes.filter((node) => node.metrics().hubs !== undefined)
  const { hubs } = hubsOf(users[0] as Node)
  const spokes = users.filter(({ id }) => !hubs.includes(id)) as [Node, Node, ...Node[]]
  let ids = 0
  const pay = (from: Node, to: Node, ms = 30) =>
    from.request(shop.pay, { id: ++ids, ms }, { to: to.id })
  const everyPair = (nodes: readonly Node[], ms = 30) =>
    cluster.run(
      Promise.all(
        nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => pay(from, to, ms))),
      ),
    )
  /** Makes a call every `everyMs` between changing pairs, and resolves with the errors. */
  const traffic = async (nodes: readonly Node[], forMs: number, everyMs = 50) => {
    const calls = Array.from({ length: forMs / everyMs }, async (_, index) => {
      await sleep(index * everyMs)
      const from = index % nodes.length
      const step = 1 + (Math.floor(index / nodes.length) % (nodes.length - 1))
      const [caller, callee] = [nodes[from], nodes[(from + step) % nodes.length]] as [Node, Node]
      return pay(caller, callee).then(
        () => [],
        ({ code, message }) => [`${code}: ${message}`],
      )
    })
    return (await Promise.all(calls)).flat()
  }
  const connections = () => cluster.nodes.reduce((sum, node) => sum + peersOf(node).length, 0) / 2
  const twice = () => [...runs].filter(([, count]) => count > 1)
  return {
    cluster,
    hubs,
    spokes,
    notes,
    warnings,
    detours,
    sleep,
    pay,
    everyPair,
    traffic,
    connections,
    twice,
  }
}
