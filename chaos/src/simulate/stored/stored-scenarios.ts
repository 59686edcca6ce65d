import type { Random } from '@nodosum/kernel'

/** Fault rates, as intervals in milliseconds; null for never. */
export interface StoredFaults {
  /** Kills one process, or two at once. */
  readonly killsEveryMs: number | null
  /** The process crashes at one in this many steps: a write, or the start or end of a handler. */
  readonly diesOneOf: number | null
  readonly partitionsEveryMs: number | null
  /** Disks are full for a while. */
  readonly fullDisksEveryMs: number | null
  readonly drainsEveryMs: number | null
}

export interface StoredScenario {
  readonly name: string
  readonly summary: string
  readonly faults: StoredFaults
  /** Whether each seed picks a random subset of the faults. */
  readonly draws: boolean
  /** Limit on failed deliveries of a valid message. */
  readonly deliveriesMax: number
}

const noFaults: StoredFaults = {
  killsEveryMs: null,
  diesOneOf: null,
  partitionsEveryMs: null,
  fullDisksEveryMs: null,
  drainsEveryMs: null,
}

/** More failures than any run produces. */
const patient = 100

export const storedScenarios: readonly StoredScenario[] = [
  {
    name: 'stored-crashes',
    summary: 'senders and receivers of stored messages crash at any step, one or two at once',
    faults: { ...noFaults, killsEveryMs: 1_500, diesOneOf: 60 },
    draws: false,
    deliveriesMax: patient,
  },
  {
    name: 'stored-drain',
    summary:
      'nodes with stored messages drain and restart; a single failed attempt would dead-letter a message',
    faults: { ...noFaults, drainsEveryMs: 800 },
    draws: false,
    deliveriesMax: 1,
  },
  {
    name: 'stored-swarm',
    summary: 'stored messages with random crashes, partitions, full disks and drains per seed',
    faults: {
      killsEveryMs: 2_500,
      diesOneOf: 120,
      partitionsEveryMs: 2_500,
      fullDisksEveryMs: 2_000,
      drainsEveryMs: 2_500,
    },
    draws: true,
    deliveriesMax: patient,
  },
]

/** In a randomized scenario, each seed enables about half of the faults. */
export function faultsOf({ faults, draws }: StoredScenario, random: Random): StoredFaults {
  if (!draws) return faults
  const keep = (value: number | null): number | null => (random.integer(0, 1) === 0 ? null : value)
  return {
    killsEveryMs: keep(faults.killsEveryMs),
    diesOneOf: keep(faults.diesOneOf),
    partitionsEveryMs: keep(faults.partitionsEveryMs),
    fullDisksEveryMs: keep(faults.fullDisksEveryMs),
    drainsEveryMs: keep(faults.drainsEveryMs),
  }
}
