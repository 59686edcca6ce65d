// @module-tag alone
/** Processes in separate network namespaces, where gossip to some is blocked but connections work. */
import { expect, it, onTestFinished } from 'vitest'
import { RelayCluster } from '../src/relays/relay-cluster.ts'

const nodes = ['a', 'b', 'c', 'd', 'e'] as const
/** Longer than it takes to declare a silent node dead. */
const lostMs = 10_000

it('two of five processes whose gossip is lost or refused stay members, and no message is lost', async () => {
  const cluster = await RelayCluster.start({ nodes, transport: 'auto' })
  onTestFinished(() => cluster.end())
  const looks = () => Promise.all(nodes.map((node) => cluster.look(node)))
  /** Every node sees all others alive. */
  const untilWhole = (timeout: number): Promise<void> =>
    expect
      .poll(async () => (await looks()).map(({ members }) => Object.values(members).join()), {
        timeout,
      })
      .toEqual(nodes.map(() => nodes.map(() => 'alive').join()))
  await untilWhole(30_000)
  for (const [at, node] of nodes.entries()) {
    await cluster.ask(node, nodes[(at + 1) % nodes.length] ?? '', 50)
  }

  for (const [deaf, which, verdict] of [
    ['d', 'gossip', 'drop'],
    // This rule blocks QUIC too.
    ['e', 'udp', 'reject'],
  ] as const) {
    for (const other of nodes.filter((node) => node !== deaf)) {
      cluster.block(other, deaf, which, verdict)
      cluster.block(deaf, other, which, verdict)
    }
  }
  await new Promise((resolve) => setTimeout(resolve, lostMs))
  // Each node probes its peers in a random order.
  for (const node of nodes) {
    await expect
      .poll(async () => (await cluster.look(node)).health)
      .toContain('UDP is blocked, so gossip uses the connections')
  }

  cluster.heal()
  await untilWhole(15_000)
  const asked = await Promise.all(nodes.map((node) => cluster.stop(node)))
  expect(asked.map(({ answered, errors }) => ({ answered, errors }))).toEqual(
    asked.map((each) => ({ answered: each.asked, errors: [] })),
  )
  for (const { changes, doubled } of await looks()) {
    expect(changes.filter((change) => / (failed|left)$/.test(change))).toEqual([])
    expect(doubled).toEqual([])
  }
})
