import type { Random } from '@nodosum/kernel'
import type { MembershipOptions } from '@nodosum/membership'
import type { Fault } from '@nodosum/testkit'

/** One step of a scenario, as plain data. Steps run in sequence. */
export type Step =
  /** Starts hosts at even intervals, advancing the clock meanwhile. */
  | {
      readonly do: 'start'
      readonly hosts: readonly string[]
      readonly overMs: number
      /** Cluster name; default 'simulated'. */
      readonly cluster?: string
      /** Hosts that may bootstrap a cluster alone; the others wait to join one. */
      readonly alone?: readonly string[]
      /** The cluster forms once this many nodes see each other. */
      readonly expect?: number
      /** Seed nodes; default the first three hosts. */
      readonly seeds?: readonly string[]
      /** Nodes that these hosts do not admit; default none. */
      readonly refuses?: readonly string[]
      /** Supported packet versions; default all. */
      readonly speaks?: { readonly min: number; readonly max: number }
      /** Hosts that refute suspicions with impossibly high incarnations. */
      readonly liars?: readonly string[]
      /** Interval of connection traffic to all known members; default none. */
      readonly trafficEveryMs?: number
      /** Mean interval of each node's requests to a random member; default none. */
      readonly requestEveryMs?: number
      /** Whether the nodes have TCP ports, which refuse connections after the process exits; default false. */
      readonly listens?: boolean
    }
  /** Injects a fault, which ends after `forMs` while later steps continue. */
  | {
      readonly do: 'fault'
      readonly fault: Fault
      /** Duration in milliseconds; null lasts until a `heal` or the end of the run. */
      readonly forMs: number | null
      /** Hosts that the fault allows to be declared dead; default the affected hosts. */
      readonly excuses?: readonly string[]
    }
  /** The hosts share this many cores until a `heal`. Their work takes time, and their input waits. */
  | { readonly do: 'limit-cpu'; readonly hosts: readonly string[]; readonly cores: number }
  /** Each host receives `count` packets at once that each take `costMs` of CPU time, like handshakes. */
  | {
      readonly do: 'burst'
      readonly hosts: readonly string[]
      readonly count: number
      readonly costMs: number
    }
  /** The nodes leave gracefully and exit. */
  | { readonly do: 'leave'; readonly hosts: readonly string[] }
  /** The nodes announce that they are draining. */
  | { readonly do: 'drain'; readonly hosts: readonly string[] }
  /** Replaces the applications of the nodes. */
  | {
      readonly do: 'applications'
      readonly hosts: readonly string[]
      readonly applications: readonly string[]
    }
  /** Replaces the tags of the nodes. */
  | {
      readonly do: 'tags'
      readonly hosts: readonly string[]
      readonly tags: Readonly<Record<string, string>>
    }
  /** Each node gossips `count` events in sequence. */
  | { readonly do: 'emit'; readonly hosts: readonly string[]; readonly count: number }
  /** Restarts the hosts that have no process. */
  | { readonly do: 'restart'; readonly hosts: readonly string[] }
  /** Kills the process on a host and immediately starts a node with a different id there. */
  | { readonly do: 'replace'; readonly host: string; readonly by: string }
  /** Discovery returns nothing until a `heal`. */
  | { readonly do: 'lose-discovery' }
  | { readonly do: 'run'; readonly forMs: number }
  /** Ends all faults. */
  | { readonly do: 'heal' }
  /** Fails the scenario unless the goal is reached in time. */
  | { readonly do: 'await'; readonly until: Goal; readonly withinMs: number }
  /** Asserts that a metric does not exceed `max`. */
  | { readonly do: 'expect'; readonly metric: string; readonly max: number }
  /** Resets the counters of bytes, deaths and detections. */
  | { readonly do: 'measure' }

export type Goal =
  /** Every running node sees exactly the running nodes, each with its current boot. */
  | { readonly kind: 'converged' }
  /** Every other running node has declared these hosts failed. */
  | { readonly kind: 'failed'; readonly hosts: readonly string[] }
  /** Every running node sees these hosts as left. */
  | { readonly kind: 'left'; readonly hosts: readonly string[] }
  /** Converged, with equal tags and applications everywhere, compared by digest and in full. */
  | { readonly kind: 'agreed' }
  /** Every node has received `count` events from each of these hosts. */
  | { readonly kind: 'heard'; readonly hosts: readonly string[]; readonly count: number }

/** A situation that a cluster must handle. */
export interface Scenario {
  readonly name: string
  /** One sentence with the faults and the expected result. */
  readonly summary: string
  /** Default node count. */
  readonly nodes: number
  readonly nodesMin: number
  /** Link latency; default 1 ms plus up to 4 ms of jitter. */
  readonly delayMs?: number
  readonly jitterMs?: number
  /** Socket buffer size of a paused node, in bytes; default as on Linux. */
  readonly socketBytesMax?: number
  /** Option overrides for every node. */
  readonly options?: Partial<MembershipOptions>
  /** Uses a separate random stream, so that the steps do not depend on the nodes' random numbers. */
  steps(setting: Setting): readonly Step[]
}

export interface Setting {
  /** `n0` to `n<nodes - 1>`. */
  readonly hosts: readonly string[]
  readonly random: Random
}

/** Whether shrinking may remove this step: true for steps that act on the cluster. */
export function isRemovable(step: Step): boolean {
  return ['fault', 'leave', 'drain', 'applications', 'tags', 'emit', 'restart', 'replace'].includes(
    step.do,
  )
}
