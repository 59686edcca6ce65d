import { Command, Option } from 'commander'
import { type FaultName, faults } from '../failover/failover-faults.ts'
import { defaultOutageMs, type FailoverRun, runFailover } from '../failover/run-failover.ts'
import { positive } from './options.ts'
import { printProblems } from './print-results.ts'

const names = Object.keys(faults)

export const failover: Command = new Command('failover')
  .description('Promote a standby after the PostgreSQL primary went silent, or make it read-only.')
  .option('--nodes <number>', 'number of processes', positive, 3)
  .option('--outage-ms <number>', 'length of the outage, at least 20000', positive, defaultOutageMs)
  .option('--log-level <level>', 'log level of the nodes', 'silent')
  .addOption(
    new Option('--faults <names...>', 'faults to inject, each into a cluster of its own')
      .choices(names)
      .default(names, 'both'),
  )
  .action(async (options: Omit<FailoverRun, 'fault'> & { readonly faults: FaultName[] }) => {
    for (const fault of options.faults) {
      const { counts, resumedMs, problems } = await runFailover({ ...options, fault })
      const times = Object.entries(resumedMs).map(([work, ms]) => `${work} after ${ms} ms`)
      console.log(`${fault}: resumed ${times.join(', ')}; ${JSON.stringify(counts)}`)
      printProblems(problems, fault)
    }
  })
