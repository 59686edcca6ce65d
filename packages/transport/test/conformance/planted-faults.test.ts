// @module-tag release
import { describe, expect, it } from 'vitest'
import { type ConformanceHarness, conformanceTests } from '../../src/conformance/index.ts'
import { breakTransport, override, type PlantedFault } from './broken-transport.ts'
import { connectionFaults } from './faults-of-connections.ts'
import { streamFaults } from './faults-of-streams.ts'
import { type SimulatedHarness, simulatedHarness } from './simulated-harness.ts'

const faults = [...connectionFaults, ...streamFaults]
const volumes = { streamsInTurn: 160, streamsAtOnce: 40, bulkBytes: 3 * 1024 * 1024 }

/** Creates a fresh harness for one test, on a transport with this fault. */
function faultyHarness(fault: PlantedFault, seed: string): SimulatedHarness {
  const plain = simulatedHarness({
    seed,
    volumes,
    patienceMs: 30_000,
    wrap: (transport, scheduler) => breakTransport(transport, scheduler, fault),
  })
  const { node = (options) => options } = fault
  const changed: Partial<ConformanceHarness> = {
    start: (options) => plain.start(node(options)),
    ...fault.harness?.(plain),
  }
  return override(plain, changed as Partial<SimulatedHarness>)
}

async function failingTests(fault: PlantedFault): Promise<string[]> {
  const red: string[] = []
  for (const test of conformanceTests) {
    const harness = faultyHarness(fault, test.name)
    try {
      await harness.run(test, harness)
    } catch {
      red.push(test.name)
    }
  }
  return red
}

describe('exactly the intended conformance tests fail for a transport that', () => {
  it('has no fault', async () => {
    expect(await failingTests({ name: 'keeps every promise', red: [] })).toEqual([])
  })

  for (const fault of faults) {
    it(fault.name, async () => {
      const red = await failingTests(fault)
      expect(red.toSorted()).toEqual([...fault.red].toSorted())
    })
  }

  it('breaks any guarantee: every test has a fault that it detects', () => {
    const missed = conformanceTests.filter(
      ({ name }) => !faults.some(({ red }) => red.includes(name)),
    )
    expect(missed.map(({ name }) => name)).toEqual([])
  })
})
