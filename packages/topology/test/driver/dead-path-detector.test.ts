import { type NodeId, parseNodeId, silentLogger } from '@nodosum/kernel'
import { simulatedScheduler } from '@nodosum/testkit'
import { expect, it } from 'vitest'
import { DeadPathDetector } from '../../src/driver/dead-path-detector.ts'
import { topologyOptions } from '../../src/options.ts'

it('probes no host after the event loop was blocked, because received data is still unread', () => {
  const asked: NodeId[] = []
  const probed: NodeId[] = []
  let nowMs = 0
  let look = (): void => {}
  const paths = new DeadPathDetector({
    unanswered: () => [
      { peer: parseNodeId('peer'), isRelayed: false },
      { peer: parseNodeId('far'), isRelayed: true },
    ],
    knock: async (peer) => {
      asked.push(peer)
      return 'open'
    },
    probe: (peer) => probed.push(peer),
    scheduler: {
      nowMs: () => nowMs,
      wallMs: () => nowMs,
      immediate: () => ({ cancel: () => {} }),
      after: (delayMs, callback) => {
        if (delayMs === 1_000) look = callback
        return { cancel: () => {} }
      },
    },
    options: topologyOptions.defaults(),
    logger: silentLogger,
  })
  nowMs = 2_000
  look()
  expect(asked).toEqual([])
  nowMs = 3_000
  look()
  expect(asked).toEqual(['peer'])
  // Relayed connections have no host to probe, and their ping already tolerates a busy process.
  expect(probed).toEqual(['far', 'far'])
  paths.close()
})

it.each([
  [10, {}],
  [30, { hostReprobeMs: 30_000 }],
])(
  'probes the host of a busy member every %i s, and at once when the member stalls again',
  async (intervalS, options) => {
    const scheduler = simulatedScheduler()
    let isUnanswered = true
    let probes = 0
    const paths = new DeadPathDetector({
      unanswered: () => (isUnanswered ? [{ peer: parseNodeId('peer'), isRelayed: false }] : []),
      knock: async () => {
        probes += 1
        return 'open'
      },
      probe: () => expect.unreachable('the host responds'),
      scheduler,
      options: topologyOptions.parse(options),
      logger: silentLogger,
    })
    const pass = async (seconds: number): Promise<void> => {
      for (let second = 0; second < seconds; second++) {
        scheduler.runFor(1_000)
        await new Promise((resolve) => setImmediate(resolve))
      }
    }
    await pass(1.5 * intervalS)
    expect(probes).toBe(2)
    isUnanswered = false
    await pass(1)
    isUnanswered = true
    await pass(1)
    expect(probes).toBe(3)
    paths.close()
  },
)

it.each([
  { answer: 'open', polls: 1, hosts: 3, pinged: 0 },
  { answer: 'open', polls: 7, hosts: 20, pinged: 0 },
  { answer: 'silent', polls: 1, hosts: 20, pinged: 20 },
] as const)(
  'of 20 late members whose hosts are $answer, probes $hosts in $polls polls',
  async (given) => {
    const scheduler = simulatedScheduler()
    const hosts = new Set<NodeId>()
    const pinged = new Set<NodeId>()
    const paths = new DeadPathDetector({
      unanswered: () =>
        Array.from({ length: 20 }, (_, at) => ({ peer: parseNodeId(`n${at}`), isRelayed: false })),
      knock: async (peer) => {
        hosts.add(peer)
        return given.answer
      },
      probe: (peer) => pinged.add(peer),
      scheduler,
      options: topologyOptions.defaults(),
      logger: silentLogger,
    })
    for (let poll = 0; poll < given.polls; poll++) {
      scheduler.runFor(1_000)
      await new Promise((resolve) => setImmediate(resolve))
    }
    expect([hosts.size, pinged.size]).toEqual([given.hosts, given.pinged])
    paths.close()
  },
)
