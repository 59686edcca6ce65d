import { type ClusterResult, type ClusterScenario, runCluster } from './cluster/run-cluster.ts'
import { clusterScenarios } from './cluster-scenarios.ts'

type Say = (text: string) => void

const exitCodes: Readonly<Record<ClusterResult['outcome'], number>> = {
  ok: 0,
  violation: 1,
  crash: 3,
}

/** Parsed command line for a full-stack scenario. */
export interface ClusterCommand {
  readonly scenario: ClusterScenario
  /** Null to derive the count from each seed. */
  readonly nodes: number | null
  readonly seeds: { readonly first: number; readonly last: number }
  /** Runs per seed, to compare the traces. */
  readonly repeat: number
  readonly json: boolean
}

/** Lists the full-stack scenarios, one per line. */
export function formatClusterList(): string {
  return [...clusterScenarios.values()]
    .map(({ name, summary }) => `${name.padEnd(20)} 3-5  ${summary}`)
    .join('\n')
}

/** Runs a scenario with every seed of a range; resolves to the exit code. */
export async function simulateCluster(command: ClusterCommand, say: Say): Promise<number> {
  const { scenario, seeds, json } = command
  const failed: ClusterResult[] = []
  const total: Record<string, number> = {}
  const isOne = seeds.first === seeds.last
  for (let seed = seeds.first; seed <= seeds.last; seed += 1) {
    const result = await repeated(command, seed)
    for (const [name, count] of Object.entries(result.metrics)) {
      total[name] = (total[name] ?? 0) + count
    }
    if (result.outcome !== 'ok') failed.push(result)
    const isFirstFailure = result.outcome !== 'ok' && failed.length === 1
    if (isOne) say(json ? JSON.stringify(result) : formatResult(result))
    else if (isFirstFailure && !json) say(formatResult(result))
  }
  if (!isOne) {
    const runs = seeds.last - seeds.first + 1
    const failedSeeds = failed.map(({ seed }) => seed)
    const summary = { scenario: scenario.name, seeds, runs, failed: failed.length, failedSeeds }
    const kinds = seedsByInvariant(failed)
    const which = failed.length === 0 ? '' : `: seeds ${failedSeeds.join(', ')}`
    const lines = [
      `${scenario.name}: ${runs} seeds, ${failed.length} failed${which}`,
      ...countsOf(total),
      ...Object.entries(kinds).map(
        ([kind, where]) =>
          `  ${where.length} failed: ${kind} (seeds ${where.slice(0, 8).join(', ')})`,
      ),
    ]
    say(json ? JSON.stringify({ ...summary, kinds, metrics: total }) : lines.join('\n'))
  }
  return Math.max(0, ...failed.map(({ outcome }) => exitCodes[outcome]))
}

/** Groups the failed seeds by what they violated, the most frequent invariant first. */
function seedsByInvariant(failed: readonly ClusterResult[]): Record<string, number[]> {
  const seeds = new Map<string, number[]>()
  for (const { seed, violations } of failed) {
    for (const invariant of new Set(violations.map((one) => one.invariant)))
      seeds.set(invariant, [...(seeds.get(invariant) ?? []), seed])
  }
  return Object.fromEntries([...seeds].sort(([, a], [, b]) => b.length - a.length))
}

/** Returns the first result, or a violation if a repetition produced a different trace. */
async function repeated(
  { scenario, nodes, repeat }: ClusterCommand,
  seed: number,
): Promise<ClusterResult> {
  const first = await runCluster(scenario, seed, { nodes })
  for (let run = 2; run <= repeat; run += 1) {
    const { traceHash } = await runCluster(scenario, seed, { nodes })
    if (traceHash === first.traceHash) continue
    const detail = `run ${run} has trace ${traceHash}, but the first run had ${first.traceHash}`
    const violation = { invariant: 'the same seed gives the same run', atMs: 0, detail }
    return { ...first, outcome: 'violation', violations: [violation, ...first.violations] }
  }
  return first
}

/** Returns the command that reproduces a run. */
export function replayCommand({ scenario, nodes, seed }: ClusterResult): string {
  return `npm run simulate -- --scenario ${scenario} --nodes ${nodes} --seed ${seed}`
}

function formatResult(result: ClusterResult): string {
  const { scenario, nodes, seed, outcome, virtualMs, wallMs, violations, metrics } = result
  const seconds = `${(virtualMs / 1_000).toFixed(1)} s simulated in ${(wallMs / 1_000).toFixed(1)} s`
  return [
    `${scenario}, ${nodes} nodes, seed ${seed}: ${outcome}`,
    `  ${seconds}, trace ${result.traceHash}`,
    ...countsOf(metrics),
    ...violations
      .filter(
        ({ invariant }, at) =>
          at < 5 || violations.findIndex((one) => one.invariant === invariant) === at,
      )
      .map(({ atMs, invariant, detail }) => `  at ${atMs} ms: ${invariant}: ${detail}`),
    ...(outcome === 'ok' ? [] : [`  replay: ${replayCommand(result)}`]),
  ].join('\n')
}

function countsOf(metrics: Readonly<Record<string, number>>): string[] {
  return Object.entries(metrics).map(([name, count]) => `  ${name.padEnd(28)} ${count}`)
}
