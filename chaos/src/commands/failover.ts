import { Command, Option } from 'commander'
import { failovers } from '../ordinary-day/outages.ts'
import { defaultOutageMs, type FailoverDay, runFailover } from '../ordinary-day/presets.ts'
import { positive } from './options.ts'
import { printDay } from './print-results.ts'

const names = Object.keys(failovers)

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
  .action(
    async (flags: Omit<FailoverDay, 'fault'> & { readonly faults: FailoverDay['fault'][] }) => {
      for (const fault of flags.faults) printDay(await runFailover({ ...flags, fault }))
    },
  )
