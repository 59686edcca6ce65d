import { seededRandom } from '@nodosum/kernel'
import { Command } from 'commander'
import { planEventsFor, planKills, planRounds } from '../ordinary-day/plan.ts'
import { runRealDay } from '../ordinary-day/real-day.ts'
import { buildRelease } from '../releases.ts'
import { positive } from './options.ts'
import { printDay } from './print-results.ts'

interface Flags {
  readonly seconds: number
  readonly seed: number
  readonly release?: string
  readonly kills?: boolean
  readonly control?: boolean
}

const replicas = 3

export const ordinaryDay: Command = new Command('ordinary-day')
  .description('Deploy, scale, pause and stop a whole app on PostgreSQL. No call may fail.')
  .option('--seconds <number>', 'time after which no further event starts', positive, 1_800)
  .option('--seed <number>', 'selects the events', positive, 1)
  .option('--release <commit>', 'run this release instead of the workspace')
  .option('--kills', 'kill one replica at a time; no idempotent request may fail')
  .option('--control', 'run without events')
  .action(async ({ seconds, seed, release, kills, control }: Flags) => {
    const result = await runRealDay({
      replicas,
      release: release === undefined ? null : buildRelease(release),
      events: control
        ? [{ kind: 'nothing', afterMs: seconds * 1_000 }]
        : planEventsFor(seconds, seededRandom(seed), replicas, kills ? planKills : planRounds),
    })
    printDay(result)
  })
