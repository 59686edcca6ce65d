/** `npm run simulate`: runs single layers or the whole stack on simulated time; see `--help`. */
import { machine } from '../save-record.ts'
import { reportBugSearch } from './bug-search.ts'
import { churnBugs } from './churn/churn-bugs.ts'
import { formatClusterList, simulateCluster } from './cluster-command.ts'
import { type Command, parseCommandLine, UsageError, usage } from './command-line.ts'
import { formatGates, measureGates } from './gates.ts'
import { formatBugSearch, searchPlantedBugs } from './planted-bugs.ts'
import { formatFailure, formatResult, formatScenarioList, json } from './report.ts'
import { routingBugs } from './routing/routing-bugs.ts'
import { formatRoutingList, simulateRouting } from './routing/routing-command.ts'
import { type Outcome, type RunResult, runScenario, stepsOf } from './run-scenario.ts'
import { sessionBugs } from './sessions/session-bugs.ts'
import { formatSessionList, simulateSessions } from './sessions/session-command.ts'
import { shrinkFailure } from './shrink.ts'
import { stackBugs } from './stack/stack-bugs.ts'
import { isRemovable } from './step.ts'
import { storedBugs } from './stored/stored-bugs.ts'

const exitCodes: Readonly<Record<Outcome, number>> = { ok: 0, violation: 1, liveness: 2, crash: 3 }
const usageExitCode = 64

function say(text: string): void {
  process.stdout.write(`${text}\n`)
}

/** @returns the exit code */
async function main(args: readonly string[]): Promise<number> {
  const command = parseCommandLine(args)
  if (command.kind === 'help') say(usage)
  else if (command.kind === 'list') {
    say(
      [formatScenarioList(), formatSessionList(), formatClusterList(), formatRoutingList()].join(
        '\n',
      ),
    )
  } else if (command.kind === 'gates') return gates(command)
  else if (command.kind === 'planted-bugs') return await bugs(command)
  else if (command.kind === 'sessions') return await simulateSessions(command, say)
  else if (command.kind === 'stack') return await simulateCluster(command, say)
  else if (command.kind === 'routing') return await simulateRouting(command, say)
  else if (command.print) printSteps(command)
  else return simulate(command)
  return 0
}

function printSteps({ scenario, nodes, seeds }: Extract<Command, { kind: 'run' }>): void {
  let removable = 0
  for (const step of stepsOf(scenario, nodes, seeds.first)) {
    const label = isRemovable(step) ? String(removable++) : ''
    say(`${label.padStart(4)}  ${JSON.stringify(step)}`)
  }
}

function gates(command: Extract<Command, { kind: 'gates' }>): number {
  const { json: asJson } = command
  if (!asJson) say(JSON.stringify(machine()))
  const results = measureGates(command, (result) => {
    if (!asJson) say(formatResult(result, 1))
  })
  say(asJson ? JSON.stringify(results) : `\n${formatGates(results)}`)
  return results.every(({ passes }) => passes) ? 0 : exitCodes.violation
}

async function bugs({
  brief,
  json: asJson,
}: Extract<Command, { kind: 'planted-bugs' }>): Promise<number> {
  const catches = searchPlantedBugs(brief, (one) => {
    if (!asJson) say(formatBugSearch(one))
  })
  const missed = catches.filter(({ result }) => result === null).length
  if (asJson) say(JSON.stringify(catches))
  else say(`${catches.length} planted bugs, ${missed} missed`)
  const tell = asJson ? () => undefined : say
  const missedInSessions = await reportBugSearch('sessions', sessionBugs, brief, tell)
  const missedInStack = await reportBugSearch('messaging and the facade', stackBugs, brief, tell)
  const missedInStored = await reportBugSearch('stored messages', storedBugs, brief, tell)
  const missedInRouting = await reportBugSearch('routing', routingBugs, brief, tell)
  const missedInChurn = await reportBugSearch('topics and state', churnBugs, brief, tell)
  const missedElsewhere =
    missedInChurn + missedInSessions + missedInStack + missedInStored + missedInRouting
  return missed + missedElsewhere === 0 ? 0 : exitCodes.violation
}

function simulate(command: Extract<Command, { kind: 'run' }>): number {
  const { scenario, nodes, seeds, keep, repeat } = command
  const failed: RunResult[] = []
  const isOne = seeds.first === seeds.last
  for (let seed = seeds.first; seed <= seeds.last; seed += 1) {
    const options = { scenario, nodes, seed, ...(keep !== null && { keep }) }
    const result = repeated(runScenario(options), repeat, () => runScenario(options))
    if (isOne) say(command.json ? json(result) : formatResult(result, repeat))
    if (result.outcome !== 'ok') failed.push(result)
    // A run with --keep is already shrunk. Of several failures, shrink only the first.
    const isFirst = failed.length === 1 && failed[0] === result
    if (result.outcome !== 'ok' && isFirst && keep === null && !command.json) {
      say(formatFailure(shrinkFailure(scenario, result)))
    }
  }
  if (!isOne) sayRange(command, failed)
  return Math.max(0, ...failed.map(({ outcome }) => exitCodes[outcome]))
}

function sayRange(
  { scenario, nodes, seeds, json: asJson }: Extract<Command, { kind: 'run' }>,
  failed: readonly RunResult[],
): void {
  const runs = seeds.last - seeds.first + 1
  const failedSeeds = failed.map(({ seed }) => seed)
  const summary = {
    scenario: scenario.name,
    nodes,
    seeds,
    runs,
    failed: failed.length,
    failedSeeds,
  }
  if (asJson) return say(JSON.stringify(summary))
  const which = failed.length === 0 ? '' : `: seeds ${failedSeeds.join(', ')}`
  say(`${scenario.name}, ${nodes} nodes: ${runs} seeds, ${failed.length} failed${which}`)
}

/** Returns the first result, or a violation if a repetition produced a different trace. */
function repeated(first: RunResult, times: number, again: () => RunResult): RunResult {
  for (let run = 2; run <= times; run += 1) {
    const { traceHash } = again()
    if (traceHash === first.traceHash) continue
    const detail = `run ${run} has trace ${traceHash}, but the first run had ${first.traceHash}`
    const violation = { invariant: 'the same seed gives the same run', atMs: 0, detail }
    return { ...first, outcome: 'violation', violations: [violation, ...first.violations] }
  }
  return first
}

try {
  process.exitCode = await main(process.argv.slice(2))
} catch (error) {
  if (!(error instanceof UsageError)) throw error
  process.stderr.write(`${error.message}\n`)
  process.exitCode = usageExitCode
}
