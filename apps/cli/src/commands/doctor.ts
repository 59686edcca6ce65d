import type { Command } from 'commander'
import type { Conclusion, Finding } from 'nodosum/diagnosis'
import { type AdminFlags, adminCommand, createClient } from '../admin-command.ts'
import { examineOptions, type OptionsFlags, withOptionsSource } from '../examined-options.ts'
import { exitCodes, Failure } from '../failure.ts'
import { invocation } from '../invocation.ts'
import { joinLines, paint, write } from '../output.ts'
import { withOutsiders } from '../partial-answer.ts'

interface Flags extends OptionsFlags, AdminFlags {}

type Result = Finding | Conclusion

/** The node probes its peers before it responds, and each probe may take a few seconds. */
const nodeTimeoutMs = 60_000

const programHint =
  'or pass the program that sets them, as in "nodosum doctor app.ts"; without one, only NODOSUM_* variables count'

export function doctor(program: Command): void {
  const command = adminCommand(program, {
    usage: 'doctor',
    description: 'Diagnose why a node cannot join its cluster or reach a peer.',
    example: 'doctor app.ts',
  })
  withOptionsSource(command)
    .addHelpText('after', '\nWith --url or --member, the checks run on that running node.')
    .action(async (argv: string[], flags: Flags) => {
      let last: Result | undefined
      for await (const result of resultsOf(argv, flags)) {
        last = result
        write(flags.json === true ? JSON.stringify(withOutsiders(result)) : render(result))
      }
      if (last?.status !== 'ok') invocation().exitCode = exitCodes.failed
    })
}

async function* resultsOf(argv: readonly string[], flags: Flags): AsyncGenerator<Result> {
  if ((flags.url ?? flags.member ?? flags.via) === undefined) {
    const hasOnlyVariables = argv.length === 0 && flags.file === undefined
    for await (const data of examineOptions('doctor', argv, flags)) {
      const result = data as Result
      const lacksProgram = hasOnlyVariables && result.cause === 'wrong options'
      yield lacksProgram ? { ...result, remedy: `${result.remedy}, ${programHint}` } : result
    }
    return
  }
  if (argv.length > 0 || flags.file !== undefined) {
    throw new Failure(
      'usage',
      'Pass either a running node (--url) or a program or options file, not both',
    )
  }
  const client = await createClient(flags)
  yield* await client.post<Result[]>('/api/v1/diagnosis', { timeoutMs: nodeTimeoutMs })
}

const signs = { ok: ['green', '✓'], warning: ['yellow', '!'], problem: ['red', '✗'] } as const

function render({ check, status, text, cause, remedy }: Result): string {
  const [colour, sign] = signs[status]
  // An error in the options lists its problems on indented lines.
  const detail = cause === 'wrong options' ? joinLines(text.split(/\n(?= )/)) : text
  if (check !== null) {
    const advice = status === 'warning' && remedy !== null ? [`  ${paint('dim', remedy)}`] : []
    return joinLines([`${paint(colour, sign)} ${check}: ${detail}`, ...advice])
  }
  if (cause === null) return joinLines(['', `${paint(colour, 'Healthy')}: ${detail}`])
  return joinLines([
    '',
    `${paint(colour, 'Cause')}: ${cause}: ${detail}`,
    `${paint('green', 'Remedy')}: ${remedy}`,
  ])
}
