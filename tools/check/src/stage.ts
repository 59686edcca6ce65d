import { delimiter, join } from 'node:path'
// On Windows, npm binaries are scripts, which `child_process.spawn` cannot start.
import { spawn } from 'cross-spawn'

const programs = join(import.meta.dirname, '../../../node_modules/.bin')

/** Whether stages stream their output, instead of printing it only when they fail. */
export const isVerbose: boolean = process.env.TEST_VERBOSE === '1'

/** Ends a hung stage before the CI job times out. */
export const stageTimeoutMs = 3_600_000

export interface Outcome {
  readonly passed: number
  readonly failed: number
  /** Failures and remarks for the final summary. */
  readonly notes?: readonly string[]
}

export interface Stage {
  readonly name: string
  readonly work: () => Promise<Outcome>
  /** Whether its failure ends the run. */
  readonly isGate?: boolean
  /** Whether later stages need it, also when they run singly. */
  readonly isSetUp?: boolean
}

/** Runs a system or workspace program, streams its output, and resolves to its exit code and output. */
export function run(
  command: string,
  args: readonly string[],
  options: {
    env?: Readonly<Record<string, string>>
    timeoutMs?: number
    quiet?: boolean
    cwd?: string
  } = {},
): Promise<{ code: number; output: string }> {
  return new Promise((resolve) => {
    const child = spawn(command, args, {
      stdio: ['ignore', 'pipe', 'pipe'],
      ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
      env: {
        ...process.env,
        PATH: `${process.env.PATH ?? ''}${delimiter}${programs}`,
        ...(options.quiet === true ? { NO_COLOR: '1' } : {}),
        ...options.env,
      },
      timeout: options.timeoutMs ?? 900_000,
      killSignal: 'SIGKILL',
    })
    let output = ''
    const take = (chunk: Buffer): void => {
      output += chunk.toString()
      if (options.quiet !== true) process.stdout.write(chunk)
    }
    child.stdout.on('data', take)
    child.stderr.on('data', take)
    child.on('error', (error) => resolve({ code: 1, output: `${command}: ${error.message}` }))
    child.on('close', (code) => resolve({ code: code ?? 1, output }))
  })
}

/** Runs the stages in order, and prints a summary that ends with `N passed, N failed`. Resolves to whether all passed. */
export async function runStages(
  stages: readonly Stage[],
  print: (line: string) => void,
): Promise<boolean> {
  const summary: string[] = []
  const total = { passed: 0, failed: 0 }
  for (const { name, work, isGate } of stages) {
    const startedMs = performance.now()
    const { passed, failed, notes = [] } = await work().catch(crashed)
    const seconds = ((performance.now() - startedMs) / 1_000).toFixed(0)
    print(`${failed === 0 ? 'ok    ' : 'FAILED'} ${name} (${seconds} s)`)
    total.passed += passed
    total.failed += failed
    // Repeated at the end, because a log viewer may show only the last lines.
    if (failed > 0) summary.push(`FAILED ${name}${isGate ? ', so no later stage ran' : ''}`)
    summary.push(...notes)
    if (failed > 0 && isGate) break
  }
  for (const line of ['', ...summary, `${total.passed} passed, ${total.failed} failed`]) print(line)
  return total.failed === 0
}

function crashed(error: Error): Outcome {
  return { passed: 0, failed: 1, notes: [error.stack ?? String(error)] }
}

/** Counts a program as one pass or one failure, by its exit code. */
export async function program(command: string, ...args: readonly string[]): Promise<Outcome> {
  const { code, output } = await run(command, args, {
    quiet: !isVerbose,
    timeoutMs: stageTimeoutMs,
  })
  if (code === 0) return { passed: 1, failed: 0 }
  if (!isVerbose) process.stdout.write(`${output.trimEnd()}\n`)
  return { passed: 0, failed: 1 }
}
