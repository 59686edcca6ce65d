/**
 * Compatibility tests for the public API of @nodosum/testkit. Documented behaviour must keep working: only
 * add lines here, never change or remove one.
 */
import { type Random, type Scheduler, seededRandom } from '@nodosum/kernel'
import {
  InvariantChecks,
  minimise,
  type PlannedFault,
  randomFaults,
  SimulatedHost,
  Simulation,
  settle,
  simulatedDisk,
  simulatedMesh,
  simulatedNetwork,
  simulatedScheduler,
  TraceHash,
  unkindPath,
} from '@nodosum/testkit'
import { expect, it } from 'vitest'

const names = ['a', 'b', 'c']

function run(seed: number, plan: readonly PlannedFault[]): { heard: number; trace: string } {
  const heard = new Set<string>()
  const simulation = new Simulation({
    seed,
    quality: { delayMs: 1, jitterMs: 10, loss: 0.01, duplication: 0.01, reordering: 0.01 },
    hostsMax: 10,
    socketBytesMax: 100_000,
    program: (process) => {
      const port = process.attach(7_000)
      port.onPacket = (_, from) => heard.add(`${from.host}>${process.host}`)
      const beat = (): void => {
        for (const host of names) port.send(new Uint8Array(8), { host, port: 7_000 })
        process.files.write('beats', new Uint8Array(1))
        process.scheduler.after(100, beat)
      }
      beat()
    },
  })
  simulation.checks.afterEachStep('no host has another name', ({ name }) =>
    names.includes(name) ? null : name,
  )
  for (const name of names) simulation.start(name)
  simulation.plan(plan)
  simulation.scheduler.runFor(20_000)
  simulation.heal()
  heard.clear()
  simulation.scheduler.runFor(1_000)
  const { network, faultCounts, checks, trace, hosts } = simulation
  expect(Object.values(faultCounts).reduce((a, b) => a + b)).toBe(plan.length)
  expect([network.counters.delivered > 0, hosts.length, checks.violations]).toEqual([true, 3, []])
  return { heard: heard.size, trace: trace.digest() }
}

it('a simulation survives random faults deterministically', () => {
  const random: Random = seededRandom(3)
  const plan = randomFaults({ random, hosts: names, untilMs: 20_000, faultsMax: 5 })
  const first = run(3, plan)
  expect([first.heard, run(3, plan)]).toEqual([9, first])
  const fault: PlannedFault = { atMs: 10, forMs: 100, fault: { kind: 'pause', hosts: ['a'] } }
  expect(minimise([fault, ...plan], (some) => some.includes(fault)).items).toEqual([fault])
})

it('hosts, disks and networks work standalone', () => {
  const scheduler = simulatedScheduler({ startMs: 5, wallStartMs: 7 })
  const random = seededRandom(1)
  const network = simulatedNetwork({ scheduler, random, quality: { delayMs: 1 } })
  network.setLink('a', 'b', { loss: 0 })
  network.setHost('a', 'egress', { jitterMs: 1 })
  const host = new SimulatedHost({ name: 'a', scheduler, network, random })
  const heard: number[] = []
  const program = (process: { attach: (port: number) => { onPacket: unknown } }): void => {
    process.attach(1).onPacket = (bytes: Uint8Array) => heard.push(bytes.length)
  }
  host.start(program)
  const port = network.attach({ host: 'b', port: 1 })
  const send = (): void => port.send(new Uint8Array(3), { host: 'a', port: 1 })
  send()
  scheduler.runUntil(() => heard.length === 1, 1_000)
  network.partition(['a'], ['b'])
  send()
  scheduler.runFor(100)
  network.heal()
  network.cut('b', 'a')
  send()
  scheduler.runFor(100)
  expect([heard, network.counters.blocked]).toEqual([[3], 2])
  host.pause(10)
  host.stall({ everyMs: 2_000, stalledMs: 4 })
  host.setClockRate(1.01)
  host.crash()
  host.start(program)
  host.losePower()
  expect([host.counters.starts, host.counters.crashes, host.isRunning]).toEqual([2, 1, false])
  const disk = simulatedDisk({ scheduler, random, syncMs: 5, filesMax: 1, bytesMax: 10 })
  const results: string[] = []
  disk.write('a', new Uint8Array(1), (result) => results.push(result))
  disk.write('b', new Uint8Array(1), (result) => results.push(result))
  scheduler.runFor(100)
  disk.stall(10)
  expect([results.sort(), disk.read('a')?.length]).toEqual([['durable', 'full'], 1])
  const checks = new InvariantChecks<string>(() => scheduler.nowMs())
  checks.atCheckpoints('always wrong', () => ['a', 'b'])
  checks.checkpoint()
  const hash = new TraceHash()
  hash.text('a')
  hash.number(1)
  hash.bytes(new Uint8Array(1))
  expect([checks.violationCount, hash.digest()]).toEqual([2, expect.any(String)])
})

it('connections are simulated with their paths', async () => {
  const scheduler = simulatedScheduler()
  const shared: Scheduler = scheduler
  const mesh = simulatedMesh({ scheduler: shared, random: seededRandom(1), quality: unkindPath })
  const node = (name: string, host: string) =>
    mesh.transport({
      address: { host, port: 7_000 },
      authority: 'ca',
      certificate: {
        uri: `spiffe://test/nodosum/shop/${name}`,
        authority: 'ca',
        notAfterMs: scheduler.wallMs() + 86_400_000,
      },
      limits: { idleTimeoutMs: 10_000 },
    })
  const [a, b] = [node('a', '10.0.0.1'), node('b', '10.0.0.2')]
  let bytes = 0
  await b.listen((connection) => {
    connection.onStream = (stream) => {
      stream.onData = (chunk) => {
        bytes += chunk.length
      }
    }
  })
  const connection = await settle(scheduler, a.connect({ host: '10.0.0.2', port: 7_000 }))
  connection.openStream().write(new Uint8Array(1_000))
  scheduler.runUntil(() => bytes === 1_000, 60_000)
  mesh.setQuality({ breakAfterBytes: 1 })
  mesh.cut('10.0.0.1', '10.0.0.2')
  mesh.isolate('10.0.0.2')
  expect((await settle(scheduler, connection.closed)).error?.code).toBe(
    'ERR_NODOSUM_CONNECTION_LOST',
  )
  mesh.heal()
  expect(mesh.counters.broken).toBeGreaterThanOrEqual(0)
})
