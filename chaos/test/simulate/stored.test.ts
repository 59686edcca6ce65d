import { seededRandom } from '@nodosum/kernel'
import { describe, expect, it } from 'vitest'
import { storeConformanceTests } from '../../../packages/store/src/conformance/index.ts'
import { searchBugs } from '../../src/simulate/bug-search.ts'
import { runCluster } from '../../src/simulate/cluster/run-cluster.ts'
import { scenarioOf } from '../../src/simulate/cluster-scenarios.ts'
import { SimulatedDisk } from '../../src/simulate/stored/simulated-store.ts'
import { storedBugs } from '../../src/simulate/stored/stored-bugs.ts'
import { storedScenarios } from '../../src/simulate/stored/stored-scenarios.ts'

/** Events that must occur in these seeds; otherwise the scenario tests nothing. */
const happens: Readonly<Record<string, readonly string[]>> = {
  'stored-crashes': ['killed processes', 'repeated', 'dead poison', 'dead deadly', 'no answer'],
  'stored-drain': ['drained nodes', 'repeated', 'dead poison'],
  'stored-swarm': ['killed processes', 'partitions', 'full disks', 'refused', 'drained nodes'],
}

describe('stored messages on simulated time', () => {
  it.each(storedScenarios.map(({ name }) => name))('meet their guarantees: %s', async (name) => {
    const total: Record<string, number> = {}
    // Together, these seeds cover every fault.
    for (const seed of [12, 13, 14, 15]) {
      const result = await runCluster(scenarioOf(name), seed)
      expect(result).toMatchObject({ seed, outcome: 'ok', violations: [] })
      for (const [what, count] of Object.entries(result.metrics)) {
        total[what] = (total[what] ?? 0) + count
      }
    }
    expect(total.handled).toBeGreaterThan(200)
    for (const what of happens[name] ?? []) expect.soft(total[what] ?? 0, what).toBeGreaterThan(0)
  })

  it('use up no attempt when their receiver closes while a session with it is opening', async () => {
    const result = await runCluster(scenarioOf('stored-drain'), 82, { nodes: 3 })
    expect(result).toMatchObject({ outcome: 'ok', violations: [] })
  })

  it('are deterministic for a given seed', async () => {
    const one = await runCluster(scenarioOf('stored-swarm'), 7)
    const again = await runCluster(scenarioOf('stored-swarm'), 7, { nodes: one.nodes })
    expect({ ...again, wallMs: 0 }).toEqual({ ...one, wallMs: 0 })
  })
})

describe('planted bugs in message storage and delivery', () => {
  it('are all detected, and the control runs pass', async () => {
    const catches = await searchBugs(storedBugs, true)
    expect(catches.length).toBeGreaterThanOrEqual(6)
    for (const { bug, result, without } of catches) {
      expect.soft(result?.outcome, bug).toMatch(/^(violation|crash)$/)
      expect.soft(without?.outcome, bug).toBe('ok')
    }
  })
})

describe('the simulated disk', () => {
  const newDisk = (): SimulatedDisk =>
    new SimulatedDisk((_, run) => void setImmediate(run), seededRandom('disk'))

  for (const conformanceTest of storeConformanceTests) {
    it(conformanceTest.name, async () => {
      await expect(conformanceTest.run(newDisk())).resolves.toBeUndefined()
    })
  }

  it('loses unsynced writes in a crash, and acknowledges none of them', async () => {
    const disk = newDisk()
    const first = await disk.open()
    const kept = { id: 'kept', application: 'shop', envelope: '', payload: new Uint8Array(1) }
    const times = { acceptedMs: 1, expiresMs: 9, dueMs: 1, attempts: 0 }
    await first.append({ ...kept, ...times })
    const lost = Array.from({ length: 3 }, () => first.append({ ...kept, ...times }))
    disk.losePower()
    for (const one of lost) await expect(one).rejects.toThrow('closed')
    // The first write was being committed, so it may have survived.
    expect((await disk.open()).figures.pending).toBeLessThan(3)
  })
})
