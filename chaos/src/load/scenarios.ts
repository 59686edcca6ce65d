import { runSoak } from '../soak/run-soak.ts'
import { broadcastStorm } from './broadcast-storm.ts'
import { crowd } from './crowd.ts'
import { fewLinks } from './few-links.ts'
import { type GoodputOptions, goodput } from './goodput/goodput.ts'
import { growth } from './growth.ts'
import { largestMessages } from './largest-messages.ts'
import { overload } from './overload.ts'
import type { LoadReport, LoadRun } from './scenario.ts'

interface ScenarioRun extends LoadRun {
  readonly goodput?: GoodputOptions
  /** Receives intermediate results. */
  readonly log?: (text: string) => void
}

interface LoadScenario {
  readonly summary: string
  run(run: ScenarioRun): Promise<LoadReport>
}

export type LoadScenarioName =
  | 'goodput'
  | 'soak'
  | 'overload'
  | 'growth'
  | 'crowd'
  | 'few-links'
  | 'largest-messages'
  | 'broadcast-storm'

/** All scenarios, by name. */
export const loadScenarios: Readonly<Record<LoadScenarioName, LoadScenario>> = {
  goodput: {
    summary: 'goodput from half to five times the capacity, and beside a slow node',
    run: (run) => goodput(run.isBrief, run.goodput, run.log),
  },
  soak: {
    summary: 'a cluster at 70 % of its capacity; the command soak has more options',
    run: ({ isBrief, forMs }) => runSoak({ isBrief, forMs, transport: 'auto', leakMib: 0 }),
  },
  overload: {
    summary: 'a node at 200 % of its capacity, then at 50 %',
    run: overload,
  },
  growth: {
    summary: 'a cluster grows to 100 nodes while the first two send to each other',
    run: growth,
  },
  crowd: {
    summary: 'each of 50 nodes sends its first request to all peers within one second',
    run: crowd,
  },
  'few-links': {
    summary: 'each of 100 nodes calls random peers while keeping few connections',
    run: fewLinks,
  },
  'largest-messages': {
    summary: 'messages of 1 and 16 MiB alongside small requests',
    run: largestMessages,
  },
  'broadcast-storm': {
    summary: 'ten processes broadcast as fast as they can',
    run: broadcastStorm,
  },
}
