import { readFileSync } from 'node:fs'
import { Command, CommanderError } from 'commander'
import { closeClients } from './admin-command.ts'
import { applications } from './commands/applications.ts'
import { audit } from './commands/audit.ts'
import { backup } from './commands/backup.ts'
import { bundle } from './commands/bundle.ts'
import { call } from './commands/call.ts'
import { canary } from './commands/canary.ts'
import { capacity } from './commands/capacity.ts'
import { cert } from './commands/cert.ts'
import { check } from './commands/check.ts'
import { config } from './commands/config.ts'
import { connections } from './commands/connections.ts'
import { deadLetters } from './commands/dead-letters.ts'
import { demo } from './commands/demo.ts'
import { dev } from './commands/dev.ts'
import { doctor } from './commands/doctor.ts'
import { drain, undrain } from './commands/drain.ts'
import { events } from './commands/events.ts'
import { jobs } from './commands/jobs.ts'
import { keys } from './commands/keys.ts'
import { loadTest } from './commands/load-test.ts'
import { locks } from './commands/locks.ts'
import { members } from './commands/members.ts'
import { methods } from './commands/methods.ts'
import { pending } from './commands/pending.ts'
import { profile } from './commands/profile.ts'
import { remove } from './commands/remove.ts'
import { schedules } from './commands/schedules.ts'
import { secret } from './commands/secret.ts'
import { streams } from './commands/streams.ts'
import { tap } from './commands/tap.ts'
import { top } from './commands/top.ts'
import { voters } from './commands/voters.ts'
import { exitCodes, Failure } from './failure.ts'
import { invocation } from './invocation.ts'
import { commanderOutput, keepLines, printError } from './output.ts'
import { beginAnswer } from './partial-answer.ts'
import { suggestArgument } from './unknown-names.ts'

/** Registers one command with its flags, example and action. */
export type AddCommand = (program: Command) => void

/** Commands in help order. Each imports its heavy dependencies only when it runs. */
const commands: Readonly<Record<string, readonly AddCommand[]>> = {
  'Start:': [demo, dev, capacity, loadTest],
  'Inspect:': [
    top,
    members,
    connections,
    streams,
    applications,
    pending,
    locks,
    methods,
    events,
    tap,
    audit,
  ],
  'Operate:': [
    call,
    jobs,
    schedules,
    deadLetters,
    secret,
    keys,
    voters,
    cert,
    drain,
    undrain,
    remove,
    canary,
    backup,
    profile,
    bundle,
  ],
  'Troubleshoot:': [doctor, config, check],
}

/** Builds the CLI with all its commands. */
export function nodosum(): Command {
  const program = new Command('nodosum')
    .description('Run, inspect and operate a Nodosum cluster.')
    .version(versionOfPackage(), '-v, --version')
    .exitOverride()
    .showSuggestionAfterError()
    // Arguments after the user's program belong to that program.
    .enablePositionalOptions()
    .configureOutput(commanderOutput)
  for (const [heading, group] of Object.entries(commands)) {
    program.commandsGroup(heading)
    for (const add of group) add(program)
  }
  return program
}

/** Runs the CLI with these arguments and returns the exit code. */
export async function run(argv: readonly string[]): Promise<number> {
  let running: Command | undefined
  const program = nodosum().hook('preAction', (_, command) => {
    running = command
    const group = command.parent?.parent ? `${command.parent.name()} ` : ''
    beginAnswer(group + command.name())
  })
  try {
    await program.parseAsync(argv, { from: 'user' })
    return Number(invocation().exitCode ?? 0)
  } catch (error) {
    const code = exitCodeOf(error)
    const isRejected =
      error instanceof Failure && error.code !== null && ['usage', 'failed'].includes(error.kind)
    if (isRejected && running !== undefined) await suggestArgument(running)
    return code
  } finally {
    await closeClients()
  }
}

function exitCodeOf(error: unknown): number {
  // Commander has already printed the message.
  if (error instanceof CommanderError)
    return error.exitCode === 1 ? exitCodes.usage : error.exitCode
  if (error instanceof Failure) {
    printError(error.code === null ? error.message : `${error.message} (${error.code})`)
    return exitCodes[error.kind]
  }
  printError(keepLines(`Internal error: ${error instanceof Error ? error.stack : String(error)}`))
  return exitCodes.internal
}

function versionOfPackage(): string {
  const manifest = readFileSync(new URL('../package.json', import.meta.url), 'utf8')
  return (JSON.parse(manifest) as { readonly version: string }).version
}
