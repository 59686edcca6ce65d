import { Command, Option } from 'commander'
import { disklessFaults } from '../ordinary-day/diskless-faults.ts'
import { type DisklessDay, runDiskless } from '../ordinary-day/presets.ts'
import { positive } from './options.ts'
import { printDay } from './print-results.ts'

const names = Object.keys(disklessFaults)

export const diskless: Command = new Command('diskless')
  .description('Replace, kill and pause nodes that have only a PostgreSQL URL and a secret.')
  .option('--nodes <number>', 'number of processes, at least 2', positive, 3)
  .option('--lease-ms <number>', 'lease duration', positive, 8_000)
  .option('--join-ms <number>', 'longest acceptable start of a node', positive, 5_000)
  .option('--ipv6', 'use a network without IPv4')
  .addOption(
    new Option('--faults <names...>', 'faults to inject, in order')
      .choices(names)
      .default(names, 'all'),
  )
  .action(async (day: DisklessDay) => printDay(await runDiskless(day)))
