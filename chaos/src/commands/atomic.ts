import { Command } from 'commander'
import { runAtomic } from '../ordinary-day/presets.ts'
import { positive } from './options.ts'
import { printDay } from './print-results.ts'

export const atomic: Command = new Command('atomic')
  .description('Kill nodes during atomic broadcasts.')
  .option('--kills <number>', 'number of kills', positive, 100)
  .action(async ({ kills }: { readonly kills: number }) => printDay(await runAtomic(kills)))
