import { Command, Option } from 'commander'
import { faults } from '../cluster/faults.ts'
import { type ClusterRun, runCluster } from '../cluster/run-cluster.ts'
import { auditViews } from '../cluster/view-audit.ts'
import { ViewJournals } from '../cluster/view-journal.ts'
import { saveRecord } from '../save-record.ts'
import { positive } from './options.ts'
import { printFindings } from './print-results.ts'

const names = Object.entries(faults).map(([name, { summary }]) => `${name}: ${summary}`)

/** Exit codes for termination by a signal. */
const exitCodes = [
  ['SIGINT', 130],
  ['SIGTERM', 143],
] as const

export const cluster: Command = new Command('cluster')
  .description("Inject a fault into a cluster of real processes and audit each node's view.")
  .option('--nodes <number>', 'size of the cluster; above 10, nodes share processes', positive, 10)
  .addOption(
    new Option('--fault <name>', `the fault:\n${names.join('\n')}`)
      .choices(Object.keys(faults))
      .default('kill'),
  )
  .option('--brief', 'use the short durations of the tests', false)
  .option('--seed <text>', 'seed that selects the affected nodes', '1')
  .addOption(
    new Option('--from <what>', 'the code to run; dist needs npm run build')
      .choices(['source', 'dist'])
      .default('source'),
  )
  .option('--keep', 'keep the journals even if the run passes', false)
  .option('--json', 'print the findings as JSON', false)
  .option('--save <file>', 'append the findings, times and resource use to this JSON file')
  .action(async (given: Omit<ClusterRun, 'signal'> & { json: boolean; save?: string }) => {
    const interrupted = new AbortController()
    for (const [signal, exitCode] of exitCodes) {
      process.once(signal, () => interrupted.abort(exitCode))
    }
    const run = { ...given, signal: interrupted.signal }
    const result = await runCluster(run, (line) => console.error(line)).catch((error: unknown) => {
      if (!interrupted.signal.aborted) throw error
      process.exitCode = interrupted.signal.reason as number
      return null
    })
    if (result === null) return
    const { findings, directory, isKept } = result
    if (given.json) console.log(JSON.stringify(findings, null, 2))
    else printFindings(findings)
    if (given.save !== undefined) {
      const { nodes, fault, seed, brief, from } = run
      const { directory: _, ...found } = result
      saveRecord(given.save, { nodes, fault, seed, brief, from, ...found })
    }
    if (isKept) return
    console.error(`The journals are in ${directory}`)
    process.exitCode = 1
  })

export const audit: Command = new Command('audit')
  .description('Audit the journals of an earlier run of "cluster" again.')
  .argument('<directory>', 'the directory of the journals')
  .action((directory: string) => printFindings(auditViews(new ViewJournals(directory).read())))
