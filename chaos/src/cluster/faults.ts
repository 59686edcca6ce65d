import type { ProcessCluster } from './process-cluster.ts'

/** Context for a running fault. */
export interface Stage {
  readonly cluster: ProcessCluster
  /** Use shorter durations, for tests. */
  readonly isBrief: boolean
  /** Returns a seeded random number below the argument. */
  readonly pick: (below: number) => number
  /** Sleeps. */
  pass(ms: number): Promise<void>
  /** Resolves when all views have converged, or on timeout. */
  untilRight(): Promise<void>
  /** Resolves when all others have declared these nodes dead, or after the time limit. */
  untilDead(nodes: readonly string[]): Promise<void>
}

export interface Fault {
  readonly summary: string
  /** Whether it needs network namespaces. */
  readonly needsNetwork: boolean
  run(stage: Stage): Promise<void>
}

/** Picks a process other than those of the first and the last node. */
function victimOf({ cluster, pick }: Stage): number {
  return cluster.processes < 3 ? cluster.processes - 1 : 1 + pick(cluster.processes - 2)
}

const pauseOf =
  (ms: number): ((stage: Stage) => Promise<void>) =>
  async (stage) => {
    const victim = victimOf(stage)
    stage.cluster.pause(victim)
    await stage.pass(ms)
    stage.cluster.resume(victim)
    // Leave time for a false death to be reported.
    await stage.pass(stage.isBrief ? 4_000 : 20_000)
    await stage.untilRight()
  }

const splitFor = (briefMs: number, longMs: number): Fault => ({
  summary: 'half of the nodes cannot reach the other half',
  needsNetwork: true,
  run: async (stage) => {
    stage.cluster.split()
    await stage.pass(stage.isBrief ? briefMs : longMs)
    stage.cluster.heal()
    await stage.untilRight()
  },
})

export type FaultName =
  'none' | 'kill' | 'pause-3' | 'pause-60' | 'restart-storm' | 'churn' | 'partition' | 'loss-20'

/** All faults, by name. */
export const faults: Readonly<Record<FaultName, Fault>> = {
  none: {
    summary: 'no fault: the idle processes are measured',
    needsNetwork: false,
    run: (stage) => stage.pass(stage.isBrief ? 2_000 : 30_000),
  },
  kill: {
    summary: 'one process is killed and restarted',
    needsNetwork: false,
    run: async (stage) => {
      const victim = victimOf(stage)
      await stage.cluster.kill([victim])
      await stage.untilDead(stage.cluster.nodesOf(victim))
      stage.cluster.start([victim])
      await stage.untilRight()
    },
  },
  'pause-3': {
    summary: 'one process is paused for 3 s',
    needsNetwork: false,
    run: pauseOf(3_000),
  },
  'pause-60': {
    summary: 'one process is paused for 60 s',
    needsNetwork: false,
    run: pauseOf(60_000),
  },
  'restart-storm': {
    summary: 'all processes are killed and restarted at once',
    needsNetwork: false,
    run: async (stage) => {
      const all = Array.from({ length: stage.cluster.processes }, (_, at) => at)
      for (let round = 0; round < (stage.isBrief ? 1 : 3); round += 1) {
        await stage.cluster.kill(all)
        stage.cluster.start(all)
        await stage.untilRight()
      }
    },
  },
  churn: {
    summary: 'one process after another is killed and restarted',
    needsNetwork: false,
    run: async (stage) => {
      const rounds = stage.isBrief ? 3 : stage.cluster.processes * 3
      for (let round = 0; round < rounds; round += 1) {
        const victim = stage.pick(stage.cluster.processes)
        await stage.cluster.kill([victim])
        stage.cluster.start([victim])
        await stage.untilRight()
      }
    },
  },
  partition: splitFor(14_000, 60_000),
  'loss-20': {
    summary: 'every link loses 20 % of its packets',
    needsNetwork: true,
    run: async (stage) => {
      stage.cluster.lose(0.2)
      await stage.pass(stage.isBrief ? 8_000 : 300_000)
      stage.cluster.heal()
      await stage.untilRight()
    },
  },
}
