/** Finds the node options that `config` and `doctor` inspect. */
import type { Command } from 'commander'
import { examine, type Task } from './examination.ts'
import { examineProgram } from './examined-program.ts'
import { Failure } from './failure.ts'
import { parseSeconds } from './format.ts'
import { invocation } from './invocation.ts'
import { readTextFile } from './read-file.ts'

export interface OptionsFlags {
  readonly file?: string
  readonly wait: number
}

/** Adds the argument and flags that select the source of the options. */
export function withOptionsSource(command: Command): Command {
  return command
    .argument('[program...]', 'a script such as "app.ts", or a command such as "-- npm start"')
    .option('--file <file>', 'a JSON file with the options, instead of a program')
    .option(
      '--wait <seconds>',
      'how long to wait for the program to call createNode',
      parseSeconds,
      30,
    )
    .addHelpText(
      'after',
      `
The program runs until it calls createNode(); no cluster is joined. Without a program or a file, the options
come from the NODOSUM_* environment variables.`,
    )
}

/** Inspects the options of a program or file. With neither, uses only environment variables. */
export async function* examineOptions(
  task: Task,
  argv: readonly string[],
  flags: OptionsFlags,
): AsyncGenerator<unknown> {
  if (argv.length > 0) {
    if (flags.file !== undefined) {
      throw new Failure('usage', 'Pass either a program or --file, not both')
    }
    return yield* examineProgram(argv, task, flags.wait * 1_000)
  }
  const options = flags.file === undefined ? {} : await optionsIn(flags.file)
  yield* examine(task, { options, env: invocation().env })
}

const optionsFileBytesMax = 16_777_216

async function optionsIn(file: string): Promise<object> {
  let options: unknown
  try {
    options = JSON.parse(await readTextFile(file, optionsFileBytesMax))
  } catch (error) {
    throw new Failure('config', `${file}: ${(error as Error).message}`)
  }
  if (typeof options === 'object' && options !== null && !Array.isArray(options)) return options
  throw new Failure('config', `${file} must contain a JSON object with the options of createNode()`)
}
