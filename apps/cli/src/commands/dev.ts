import { existsSync } from 'node:fs'
import type { Command } from 'commander'
import { Failure } from '../failure.ts'
import { integerIn } from '../format.ts'
import { invocation } from '../invocation.ts'
import { isScript } from '../user-program.ts'

interface Flags {
  readonly copies: number
  readonly watch: boolean
  readonly json?: boolean
  readonly postgres?: boolean
}

export function dev(program: Command): void {
  program
    .command('dev')
    .description('Run several instances of your program as a local cluster.')
    .argument(
      '<program...>',
      'a script such as "app.ts", or a command such as "-- npm start", with its arguments',
    )
    .option('-n, --copies <count>', 'number of instances, up to 20', integerIn(1, 20), 3)
    .option('--no-watch', 'do not restart the instances when a source file changes')
    .option('--postgres', 'start an empty PostgreSQL in memory, and pass it as DATABASE_URL')
    .option('--json', 'print each output line as a JSON object that includes the instance name')
    .passThroughOptions()
    .addHelpText('after', help)
    .action(async (argv: string[], flags: Flags) => {
      const [file = ''] = argv
      if (isScript(argv) && !existsSync(file)) throw new Failure('usage', `${file} does not exist`)
      const { dev } = await import('../dev/dev.ts')
      invocation().exitCode = await dev(argv, {
        count: flags.copies,
        watch: flags.watch,
        json: flags.json === true,
        postgres: flags.postgres === true,
      })
    })
}

const help = `
The instances need no certificates, keys or seeds. Each gets its own PORT, counting up from $PORT (default: 3000).
If your program sets dataDirectory, each instance gets an empty directory that is deleted on exit. In a terminal, use the
keyboard to kill, pause, disconnect, drain or restart an instance. From a script, write commands such as "kill 2" to stdin.

Examples:
  nodosum dev -n 3 app.ts
  nodosum dev --postgres app.ts
  nodosum dev -n 3 -- npm start`
