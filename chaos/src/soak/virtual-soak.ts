/** A soak test on virtual time. It finds what grows with time, with new keys and with replaced processes. */
import { setImmediate as turn } from 'node:timers/promises'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import type { Node } from 'nodosum'
import type { Finding } from '../cluster/view-audit.ts'
import { finding } from '../load/scenario.ts'
import { checkVirtualGrowth, type VirtualSample } from './virtual-checks.ts'
import { VirtualCluster } from './virtual-cluster.ts'
import { VirtualLoad } from './virtual-load.ts'

const hours = 24
const minuteMs = 60_000
const visitMinutes = 5
const membership = {
  // At the default rate, encrypting probes would take most of the run.
  probePeriodMs: 20_000,
  watchPeriodMs: 60_000,
  reconnectPeriodMs: 120_000,
  syncPeriodMs: 60_000,
  // With the default of a day, the run would end before it could see a member being forgotten.
  rememberFailedMs: 30 * minuteMs,
}

/** Two nodes run all day, with a round of calls each minute. Each hour a third joins, and is then killed or closed. */
export async function runVirtualSoak(): Promise<Finding[]> {
  const cluster = new VirtualCluster()
  const load = new VirtualLoad()
  const options = { applications: [load.implementation], peerMetrics: true, layers: { membership } }
  const lasting = [(await cluster.start(options)).node, (await cluster.start(options)).node]
  let minute = 0
  const runLoad = async (nodes: readonly Node[], minutes: number): Promise<void> => {
    for (let left = minutes; left > 0; left--) {
      await cluster.advanceTo(++minute * minuteMs)
      const [from, to] = [nodes[minute % nodes.length], nodes[(minute + 1) % nodes.length]]
      await cluster.run(load.round(from as Node, to as Node, nodes.length))
    }
    await cluster.advanceTo((minute + 0.25) * minuteMs)
  }
  const samples: VirtualSample[] = []
  for (let hour = 0; hour < hours; hour++) {
    const visitor = await cluster.start(options)
    await runLoad([...lasting, visitor.node], visitMinutes)
    await cluster.run(hour % 2 === 0 ? visitor.kill() : visitor.node.close())
    cluster.breakConnections()
    await runLoad(lasting, 60 - visitMinutes)
    samples.push(await sampleOf(cluster, lasting))
  }
  await cluster.run(Promise.all(lasting.map((node) => node.close())))
  return [
    finding('handlers that ran', load.handled, `${load.expected}`, load.handled === load.expected),
    ...checkVirtualGrowth(samples),
  ]
}

async function sampleOf(cluster: VirtualCluster, nodes: readonly Node[]): Promise<VirtualSample> {
  // Weak references keep their targets until the turn ends.
  await turn()
  const tables: Record<string, number> = {}
  for (const node of nodes) {
    for (const [name, { entries }] of Object.entries(node.metrics().tables)) {
      tables[name] = (tables[name] ?? 0) + entries
    }
  }
  return { heapKib: heapKib(), timers: cluster.scheduler.pendingTimers, tables }
}

/** Returns the size of the live objects and buffers. It omits compiled code, which the JIT keeps adding. */
function heapKib(): number {
  setFlagsFromString('--expose-gc')
  // The second collection waits until the first has freed its buffers.
  runInNewContext('gc(); gc()')
  const spaces = getHeapSpaceStatistics().filter(
    ({ space_name }) => !/code|trusted/.test(space_name),
  )
  const bytes = spaces.reduce((sum, { space_used_size }) => sum + space_used_size, 0)
  return Math.round((bytes + process.memoryUsage().arrayBuffers) / 1_024)
}
