import { Command } from 'commander'
import { runTransactions, type TransactionsDay } from '../ordinary-day/presets.ts'
import { percentile } from '../statistics.ts'
import { positive } from './options.ts'
import { printDay, printProblems } from './print-results.ts'

/** Commit-to-handler latency. On two cores it holds only if process startups do not saturate the CPU. */
const p50MsMax = 10

export const transactions: Command = new Command('transactions')
  .description('Kill nodes that send and handle messages in PostgreSQL transactions.')
  .option('--orders <number>', 'number of orders to place', positive, 10_000)
  .option('--pause-ms <number>', 'longest time between two kills', positive, 6_000)
  .option('--seconds-max <number>', 'time limit for paying the last orders', positive, 120)
  .action(async (day: TransactionsDay) => {
    const result = await runTransactions(day)
    printDay(result)
    const p50Ms = percentile(result.startDelaysMs, 0.5)
    console.log(JSON.stringify({ p50Ms, p99Ms: percentile(result.startDelaysMs, 0.99) }))
    if (p50Ms > p50MsMax) printProblems([`p50 is not within ${p50MsMax} ms`])
  })
