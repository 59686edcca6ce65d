/** Runs one scenario of `behind-firewalls.test.ts` in a network namespace, and prints what it has seen. */
import { execFileSync } from 'node:child_process'
import { silentLogger } from '@nodosum/kernel'
import { createNode, generateSecret, type Node } from 'nodosum'
import { until } from '../../tools/test-support/src/patience.ts'

const secret = generateSecret()
const nodes: Node[] = []
/** The members for which each node has logged a detour. */
const detours = new Map<string, Set<unknown>>()

const nft = (commands: string): unknown => execFileSync('nft', [commands])
const portsOf = (some: readonly Node[]): string => `{ ${some.map(({ address }) => address.port)} }`
const hubsOf = (node: Node): readonly string[] => node.metrics().hubs?.hubs ?? []
const call = (from: Node, to: Node): Promise<unknown> =>
  from.application('echo').request(to.id, 'tea', { timeoutMs: 20_000 })

/** The nodes use QUIC, because only UDP packets show their sender's port. TCP serves the probes of a host. */
function separate(one: Node, others: readonly Node[], silentHosts: readonly Node[]): void {
  const [own, theirs] = [portsOf([one]), portsOf(others)]
  nft(`add rule inet test in udp sport ${own} udp dport ${theirs} drop;
       add rule inet test in udp sport ${theirs} udp dport ${own} drop;
       add rule inet test in tcp dport ${portsOf(silentHosts)} drop`)
}

/** Counts the connections between nodes of which neither is a hub. */
function connectionsBesideHubs(among: readonly Node[], hubs: readonly string[]): number {
  const spokes = among.filter(({ id }) => !hubs.includes(id))
  const ids: readonly unknown[] = spokes.map(({ id }) => id)
  const ends = spokes.flatMap((node) => node.metrics().connections.connections)
  return ends.filter(({ peer }) => ids.includes(peer)).length / 2
}

async function start(at: number): Promise<Node> {
  const logged = new Set()
  detours.set(`n${at}`, logged)
  const info = ({ event, peer_id }: Record<string, unknown>): void => {
    if (event === 'relay.used') logged.add(peer_id)
  }
  const logger = { ...silentLogger, info, child: () => logger }
  const node = await createNode({
    ...{ cluster: 'shop', nodeId: `n${at}`, secret, hubs: true, transport: 'quic', logger },
    listen: { host: '127.0.0.1', port: 7_000 + at },
    discovery: { seeds: ['127.0.0.1:7000'] },
    join: { alone: at === 0 },
  })
  node.application('echo').onRequest((payload) => payload)
  return node
}

/** Returns how many connections the other members open to each other while they try to reach this one. */
async function silence(victim: Node): Promise<object> {
  const survivors = nodes.filter((node) => node !== victim)
  const count = (): number => connectionsBesideHubs(survivors, survivors.flatMap(hubsOf))
  const isPresent = (node: Node): boolean =>
    node.members().some(({ nodeId, state }) => nodeId === victim.id && state !== 'failed')
  const before = count()
  separate(victim, survivors, [victim])
  for (const node of survivors) call(node, victim).catch(() => undefined)
  let [most, presentMs] = [before, 0]
  // The dials go on after it has been declared failed, so the count does too.
  await until(() => {
    most = Math.max(most, count())
    if (survivors.some(isPresent)) presentMs = performance.now()
    return performance.now() - presentMs > 4_000
  })
  return { opened: most - before }
}

const scenarios: Record<string, (hubs: Node[], spokes: Node[]) => Promise<object>> = {
  'silent hub': ([hub]) => silence(hub as Node),
  'silent member': (_, [member]) => silence(member as Node),
  async cut([hub], [member]) {
    const pair = [member, hub] as [Node, Node]
    separate(pair[0], [pair[1]], pair)
    const replies = [await call(...pair), await call(pair[1], pair[0])]
    await until(() => pair.some(({ id }, at) => detours.get(id)?.has(pair[1 - at]?.id)))
    return { replies }
  },
  async walled(hubs, [member]) {
    separate(member as Node, hubs, hubs)
    const replies = await Promise.all(hubs.map((hub) => call(member as Node, hub)))
    return { replies, isRelayed: Number(member?.metrics().relays.relayed.length) > 0 }
  },
}

execFileSync('ip', ['link', 'set', 'lo', 'up'])
nft('add table inet test; add chain inet test in { type filter hook input priority 0; }')
for (let at = 0; at < 10; at++) nodes.push(await start(at))
const ids = (): readonly string[] => hubsOf(nodes[0] as Node)
const isLinked = (node: Node, hub: string): boolean =>
  node.id === hub || node.metrics().connections.connections.some(({ peer }) => peer === hub)
await until(() =>
  nodes.every(
    (node) =>
      node.application('echo').nodes().length === nodes.length &&
      `${hubsOf(node)}` === `${ids()}` &&
      ids().every((hub) => isLinked(node, hub)),
  ),
)
const [hubs, spokes] = [true, false].map((isHub) =>
  nodes.filter(({ id }) => ids().includes(id) === isHub),
) as [Node[], Node[]]
console.log(JSON.stringify(await scenarios[process.argv[2] ?? '']?.(hubs, spokes)))
process.exit(0)
