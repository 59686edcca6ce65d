import { Command } from 'commander'
import { runStored, type StoredDay } from '../ordinary-day/presets.ts'
import { positive } from './options.ts'
import { printDay } from './print-results.ts'

export const stored: Command = new Command('stored')
  .description('Kill the senders and workers of jobs that are stored in SQLite.')
  .option('--kills <number>', 'number of kills', positive, 1_000)
  .option('--seconds-max <number>', 'time limit for handling the last messages', positive, 120)
  .action(async (day: StoredDay) => printDay(await runStored(day)))
