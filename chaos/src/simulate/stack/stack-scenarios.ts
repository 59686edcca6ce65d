/** Fault rates, as mean intervals in milliseconds; null for never. */
export interface StackFaults {
  /** Breaks the connections of one node, between two nodes, or all connections. */
  readonly breaksEveryMs: number | null
  /** Partitions the nodes into two groups for up to six seconds. */
  readonly partitionsEveryMs: number | null
  /** Kills a process and restarts it within six seconds. */
  readonly killsEveryMs: number | null
  /** Pauses a process for up to four seconds. */
  readonly pausesEveryMs: number | null
  /** Drains, closes and restarts a node. */
  readonly drainsEveryMs: number | null
  /** Rolling restart: drains, closes and restarts one node at a time. */
  readonly drainsInTurn: boolean
  /** Drops, duplicates and reorders packets, and delays connections. */
  readonly unreliableNetwork: boolean
}

/** Workload between the nodes. */
export interface StackTraffic {
  /** Longest pause between two bursts of a node, in milliseconds. */
  readonly pauseMaxMs: number
  /** Maximum calls per burst. */
  readonly burstMax: number
  /** Maximum handler duration in milliseconds. */
  readonly workMaxMs: number
  /** One in this many handlers hangs for up to three seconds; 0 for none. */
  readonly hangsOneOf: number
  /** One in this many handlers throws; 0 for none. */
  readonly throwsOneOf: number
  /** One in this many requests is cancelled by its caller; 0 for none. */
  readonly cancelsOneOf: number
  /** One in this many requests has a deadline under one second; 0 for none. */
  readonly hurriesOneOf: number
}

export interface StackScenario {
  readonly name: string
  readonly summary: string
  /** Duration of the workload in milliseconds. */
  readonly trafficMs: number
  readonly traffic: StackTraffic
  readonly faults: StackFaults
  /** `small` lowers the queue, window and handler limits so that they are reached. */
  readonly limits: 'ample' | 'small'
  /** Whether each seed randomizes the faults and limits. */
  readonly draws: boolean
}

const noFaults: StackFaults = {
  breaksEveryMs: null,
  partitionsEveryMs: null,
  killsEveryMs: null,
  pausesEveryMs: null,
  drainsEveryMs: null,
  drainsInTurn: false,
  unreliableNetwork: false,
}

const calm: StackTraffic = {
  pauseMaxMs: 120,
  burstMax: 3,
  workMaxMs: 40,
  hangsOneOf: 0,
  throwsOneOf: 20,
  cancelsOneOf: 12,
  hurriesOneOf: 10,
}

interface Given extends Partial<Omit<StackScenario, 'faults' | 'traffic'>> {
  readonly faults?: Partial<StackFaults>
  readonly traffic?: Partial<StackTraffic>
}

function scenario(name: string, summary: string, given: Given = {}): StackScenario {
  return {
    trafficMs: 5_000,
    limits: 'ample',
    draws: false,
    ...given,
    name: `stack-${name}`,
    summary,
    faults: { ...noFaults, ...given.faults },
    traffic: { ...calm, ...given.traffic },
  }
}

export const stackScenarios: readonly StackScenario[] = [
  scenario('quiet', 'calls of every kind, without faults'),
  scenario('overload', 'load exceeds the capacity of handlers, queues and windows', {
    limits: 'small',
    trafficMs: 2_000,
    traffic: { pauseMaxMs: 25, burstMax: 8, workMaxMs: 150, hangsOneOf: 25 },
  }),
  scenario('restarts', 'processes are killed and restarted while connections break', {
    trafficMs: 12_000,
    traffic: { pauseMaxMs: 250 },
    faults: { killsEveryMs: 2_500, breaksEveryMs: 1_500 },
  }),
  scenario('partitions', 'nodes are partitioned and paused', {
    trafficMs: 14_000,
    traffic: { pauseMaxMs: 250 },
    faults: { partitionsEveryMs: 4_000, pausesEveryMs: 4_000, unreliableNetwork: true },
  }),
  scenario('drain', 'rolling restart with draining, under load', {
    trafficMs: 6_000,
    traffic: { pauseMaxMs: 120, throwsOneOf: 0, cancelsOneOf: 0, hurriesOneOf: 0 },
    faults: { drainsInTurn: true },
  }),
  scenario('swarm', 'random faults, limits and node count per seed', {
    trafficMs: 8_000,
    draws: true,
    traffic: { pauseMaxMs: 400, burstMax: 6, workMaxMs: 120, hangsOneOf: 40 },
    faults: {
      breaksEveryMs: 1_500,
      partitionsEveryMs: 5_000,
      killsEveryMs: 4_000,
      pausesEveryMs: 4_000,
      drainsEveryMs: 5_000,
      unreliableNetwork: true,
    },
  }),
]
