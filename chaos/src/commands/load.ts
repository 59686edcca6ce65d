import { Command, InvalidArgumentError, Option } from 'commander'
import { type Finding, falseDeathsCheck } from '../cluster/view-audit.ts'
import { type GoodputOptions, goodputDefaults } from '../load/goodput/goodput.ts'
import { type LoadScenarioName, loadScenarios } from '../load/scenarios.ts'
import { saveRecord } from '../save-record.ts'
import { positive } from './options.ts'
import { printFindings } from './print-results.ts'

const names = Object.entries(loadScenarios).map(([name, { summary }]) => `${name}: ${summary}`)

interface Given extends GoodputOptions {
  readonly scenario: LoadScenarioName
  readonly minutes: number
  readonly rounds: number
  readonly brief: boolean
  readonly save?: string
}

/** Duration of a brief run. */
const briefMs = 2_000

function parseLoads(text: string): number[] {
  const loads = text.split(',').map(Number)
  if (loads.every((load) => Number.isFinite(load) && load > 0)) return loads
  throw new InvalidArgumentError('Expected positive numbers, separated by commas.')
}

/** One line for a round: its false deaths, and the other checks that failed. */
function summarize(findings: readonly Finding[]): string {
  const shown = findings.filter(({ what, isKept }) => !isKept || what === falseDeathsCheck)
  return shown.map(({ what, measured }) => `${what}: ${measured}`).join('; ') || 'ok'
}

export const load: Command = new Command('load')
  .description('Drive a cluster to its limits and check its guarantees.')
  .addOption(
    new Option('--scenario <name>', `the kind of load:\n${names.join('\n')}`)
      .choices(Object.keys(loadScenarios))
      .default('goodput'),
  )
  .option('--minutes <number>', 'duration of the load, except for goodput', positive, 10)
  .option('--rounds <number>', 'repeat the scenario, each time with a new cluster', positive, 1)
  .option(
    '--brief',
    'use the short durations of the tests; skip the latency and memory checks',
    false,
  )
  .option('--save <file>', 'append the findings and measurements to this JSON file')
  .optionsGroup('Options of the goodput scenario:')
  .option(
    '--cells <names>',
    "cells, separated by commas, such as async-40ms,'*-quota','slow-node-*'",
    (text): readonly string[] => text.split(','),
    goodputDefaults.cells,
  )
  .option(
    '--loads <numbers>',
    'the load of each step, as multiples of the capacity',
    (text): readonly number[] => parseLoads(text),
    goodputDefaults.loads,
  )
  .option(
    '--step-seconds <number>',
    'duration of a step above the capacity',
    positive,
    goodputDefaults.stepSeconds,
  )
  .addOption(
    new Option('--transport <name>', 'the transport of all nodes')
      .choices(['auto', 'quic', 'h2'])
      .default(goodputDefaults.transport),
  )
  .addOption(
    new Option('--throttle <method>', 'how CPU quotas are enforced; cgroup falls back to signals')
      .choices(['cgroup', 'signals'])
      .default(goodputDefaults.throttle),
  )
  .action(async ({ scenario, minutes, rounds, brief: isBrief, save, ...goodput }: Given) => {
    // Exit handlers remove the cgroups and resume stopped processes; a signal alone would skip them.
    process.once('SIGINT', () => process.exit(130)).once('SIGTERM', () => process.exit(143))
    const run = { isBrief, forMs: isBrief ? briefMs : minutes * 60_000 }
    const summaries: string[] = []
    for (let round = 1; round <= rounds; round += 1) {
      if (rounds > 1) console.log(`Round ${round} of ${rounds}`)
      const report = await loadScenarios[scenario].run({ ...run, goodput, log: console.log })
      const { findings, measured, text = JSON.stringify(measured, null, 2) } = report
      console.log(text)
      printFindings(findings)
      if (save !== undefined) saveRecord(save, { scenario, ...run, findings, measured })
      summaries.push(`round ${round}: ${summarize(findings)}`)
    }
    if (rounds > 1) console.log(summaries.join('\n'))
  })
