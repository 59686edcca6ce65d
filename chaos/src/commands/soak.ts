import { Command, Option } from 'commander'
import { keepRecord } from '../save-record.ts'
import { runSoak } from '../soak/run-soak.ts'
import type { SoakSettings } from '../soak/soak-process.ts'
import { positive } from './options.ts'
import { printFindings } from './print-results.ts'

interface Given {
  readonly hours?: number
  readonly minutes: number
  readonly transport: SoakSettings['transport']
  readonly leak: number
  readonly save: string
  readonly virtual?: boolean
}

export const soak: Command = new Command('soak')
  .description('Run a cluster at 70 % of its capacity and check for leaks.')
  .option('--hours <number>', 'duration; overrides --minutes', positive)
  .option('--minutes <number>', 'duration', positive, 10)
  .addOption(
    new Option('--transport <name>', 'transport between the nodes')
      .choices(['auto', 'quic', 'h2'])
      .default('auto'),
  )
  .option(
    '--leak <MiB>',
    'leak this many MiB per hour in one process; the run must then fail',
    positive,
    0,
  )
  .option('--save <file>', 'JSON file for intermediate results', '.nodosum/soak.json')
  .addOption(
    new Option('--virtual', 'run a day under light load on virtual time instead').conflicts([
      'hours',
      'minutes',
      'transport',
      'leak',
      'save',
    ]),
  )
  .action(async ({ hours, minutes, transport, leak: leakMib, save, virtual }: Given) => {
    if (virtual === true) {
      const { runVirtualSoak } = await import('../soak/virtual-soak.ts')
      return printFindings(await runVirtualSoak())
    }
    const forMs = hours === undefined ? minutes * 60_000 : hours * 3_600_000
    const keep = keepRecord(save)
    console.log(`Intermediate results are in ${save}`)
    const report = (so: object): void => keep({ command: 'soak', transport, leakMib, ...so })
    const last = await runSoak({ forMs, transport, leakMib, isBrief: false, report })
    report(last)
    printFindings(last.findings)
  })
