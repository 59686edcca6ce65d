import { parseArgs } from 'node:util'
import { closestKey } from '@nodosum/kernel/options/internal'
import { nodesMax as stackNodesMax, nodesMin as stackNodesMin } from './cluster/run-cluster.ts'
import type { ClusterCommand } from './cluster-command.ts'
import { clusterScenarios } from './cluster-scenarios.ts'
import { gates } from './gates.ts'
import type { RoutingCommand } from './routing/routing-command.ts'
import { routingScenarios } from './routing/routing-scenarios.ts'
import { scenarios } from './scenarios/all.ts'
import { type SessionScenario, sessionScenarios } from './sessions/session-scenarios.ts'
import type { Scenario } from './step.ts'

/** A parsed command line. */
export type Command =
  | { readonly kind: 'help' }
  | { readonly kind: 'list' }
  | { readonly kind: 'planted-bugs'; readonly brief: boolean; readonly json: boolean }
  | {
      readonly kind: 'gates'
      readonly seed: number
      readonly nodesMax: number
      /** Only the gates of this scenario; null for all. */
      readonly scenario: string | null
      readonly json: boolean
    }
  | {
      readonly kind: 'sessions'
      readonly scenario: SessionScenario
      readonly seeds: { readonly first: number; readonly last: number }
      readonly json: boolean
    }
  | ({ readonly kind: 'stack' } & ClusterCommand)
  | ({ readonly kind: 'routing' } & RoutingCommand)
  | {
      readonly kind: 'run'
      readonly scenario: Scenario
      readonly nodes: number
      /** Inclusive range of seeds. */
      readonly seeds: { readonly first: number; readonly last: number }
      /** Removable steps to run; null for all. */
      readonly keep: readonly number[] | null
      /** Runs per seed, to compare the traces. */
      readonly repeat: number
      /** Print the steps without running them. */
      readonly print: boolean
      readonly json: boolean
    }

/** Invalid command line; the message includes the remedy. */
export class UsageError extends Error {}

/** Maximum nodes per run: the views take quadratic memory. */
const nodesMax = 5_000
/** Higher, because nodes in routing scenarios share their views. */
const routingNodesMax = 10_000
const seedsMax = 1_000_000
const briefNodesMax = 60

export const usage: string = `npm run simulate -- --scenario NAME [--nodes N] [--seed S | --seeds A..B] [--json]

  --list           list the scenarios
  --gates          measure the benchmark gates against published results; takes minutes.
                   --brief: at most ${briefNodesMax} nodes, less conclusive. --scenario: only that
                   scenario's gates. --seed: use a seed other than 1
  --planted-bugs   inject bugs into the cores and check that each is detected. --brief: use
                   seeds known to detect them
  --scenario NAME  scenario to run; --list shows its default node count.
                   sessions-* accept only --seed, --seeds and --json. Those with whole nodes also
                   accept --repeat and --nodes from ${stackNodesMin} to ${stackNodesMax} (default: derived from the seed).
                   state-large* have more nodes, and accept up to that number.
                   routing* accept --nodes up to ${routingNodesMax}
  --nodes N        number of nodes, up to ${nodesMax}
  --seed S         default 1; the same seed gives the same run
  --seeds A..B     run a range of seeds and list those that failed
  --repeat N       run each seed N times and compare the traces
  --keep 0,3,7     run only these removable steps; a failure prints the list
  --print          print the steps as data without running them
  --json           print one JSON document instead of text

Exit codes: 0 success, 1 invariant violated, 2 liveness condition not met, 3 uncaught exception,
64 invalid command line.
`

/** @throws UsageError */
export function parseCommandLine(args: readonly string[]): Command {
  const flags = parseFlags(args)
  if (flags.help) return { kind: 'help' }
  if (flags.list) return { kind: 'list' }
  const seeds = seedsOf(flags.seed, flags.seeds)
  if (flags['planted-bugs']) {
    return { kind: 'planted-bugs', brief: flags.brief, json: flags.json }
  }
  if (flags.gates) {
    const { brief, scenario: only, json } = flags
    // Each gate sets its own node count and runs one seed.
    refuse(flags, '--gates', ['nodes', 'seeds', 'keep', 'repeat'])
    return {
      kind: 'gates',
      seed: seeds.first,
      nodesMax: brief ? briefNodesMax : nodesMax,
      scenario: only === undefined ? null : scenarioWithGates(only),
      json,
    }
  }
  const ofSessions = sessionScenarios.get(flags.scenario ?? '')
  if (ofSessions !== undefined) {
    return { kind: 'sessions', scenario: ofSessions, seeds, json: flags.json }
  }
  const repeat = flags.repeat === undefined ? 1 : number('--repeat', flags.repeat, 2, 10_000)
  const ofCluster = clusterScenarios.get(flags.scenario ?? '')
  if (ofCluster !== undefined) {
    refuse(flags, ofCluster.name, ['keep', 'print'])
    const nodes =
      flags.nodes === undefined
        ? null
        : number('--nodes', flags.nodes, stackNodesMin, ofCluster.nodes ?? stackNodesMax)
    return { kind: 'stack', scenario: ofCluster, nodes, seeds, repeat, json: flags.json }
  }
  const ofRouting = routingScenarios.get(flags.scenario ?? '')
  if (ofRouting !== undefined) {
    refuse(flags, ofRouting.name, ['keep', 'print', 'repeat'])
    const nodes =
      flags.nodes === undefined ? null : number('--nodes', flags.nodes, 3, routingNodesMax)
    return { kind: 'routing', scenario: ofRouting, nodes, seeds, json: flags.json }
  }
  const scenario = scenarioOf(flags.scenario)
  const nodes =
    flags.nodes === undefined
      ? scenario.nodes
      : number('--nodes', flags.nodes, scenario.nodesMin, nodesMax)
  return {
    kind: 'run',
    scenario,
    nodes,
    seeds,
    keep: flags.keep === undefined ? null : keepOf(flags.keep),
    repeat,
    print: flags.print,
    json: flags.json,
  }
}

function parseFlags(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        help: { type: 'boolean', default: false },
        list: { type: 'boolean', default: false },
        gates: { type: 'boolean', default: false },
        'planted-bugs': { type: 'boolean', default: false },
        brief: { type: 'boolean', default: false },
        scenario: { type: 'string' },
        nodes: { type: 'string' },
        seed: { type: 'string' },
        seeds: { type: 'string' },
        keep: { type: 'string' },
        repeat: { type: 'string' },
        print: { type: 'boolean', default: false },
        json: { type: 'boolean', default: false },
      },
    }).values
  } catch (error) {
    throw new UsageError(`${error instanceof Error ? error.message : error}; see --help`)
  }
}

function scenarioOf(name: string | undefined): Scenario {
  if (name === undefined) throw new UsageError('missing --scenario; see --list')
  const scenario = scenarios.get(name)
  if (scenario !== undefined) return scenario
  const close = closestKey(name, [
    ...scenarios.keys(),
    ...sessionScenarios.keys(),
    ...clusterScenarios.keys(),
    ...routingScenarios.keys(),
  ])
  const hint = close === undefined ? 'see --list' : `did you mean '${close}'?`
  throw new UsageError(`unknown scenario '${name}'; ${hint}`)
}

/** Rejects a scenario without gates, which would pass vacuously. */
function scenarioWithGates(name: string): string {
  const found = scenarioOf(name).name
  const measured = new Set(gates.map(({ run }) => run))
  if (measured.has(found)) return found
  throw new UsageError(
    `no gate is measured in '${found}'; scenarios with gates: ${[...measured].join(', ')}`,
  )
}

/** Rejects flags that do not apply to this kind of run. */
function refuse(
  flags: Readonly<Record<string, unknown>>,
  what: string,
  names: readonly string[],
): void {
  const wrong = names.find((name) => flags[name] !== undefined && flags[name] !== false)
  if (wrong !== undefined) throw new UsageError(`${what} does not take --${wrong}; see --help`)
}

function seedsOf(
  seed: string | undefined,
  seeds: string | undefined,
): { first: number; last: number } {
  if (seed !== undefined && seeds !== undefined) {
    throw new UsageError('--seed and --seeds are mutually exclusive')
  }
  if (seeds === undefined) {
    const one = number('--seed', seed ?? '1', 0, Number.MAX_SAFE_INTEGER)
    return { first: one, last: one }
  }
  const [from, to, more] = seeds.split('..')
  if (from === undefined || to === undefined || more !== undefined) {
    throw new UsageError(`--seeds takes a range such as 1..100, not '${seeds}'`)
  }
  const first = number('--seeds', from, 0, Number.MAX_SAFE_INTEGER)
  return { first, last: number('--seeds', to, first, first + seedsMax - 1) }
}

function keepOf(text: string): number[] {
  if (text === 'none') return []
  return text.split(',').map((part) => number('--keep', part, 0, 1_000_000))
}

function number(flag: string, text: string, min: number, max: number): number {
  const value = Number(text)
  if (/^\d+$/.test(text) && value >= min && value <= max) return value
  throw new UsageError(`${flag} takes a whole number from ${min} to ${max}, not '${text}'`)
}
