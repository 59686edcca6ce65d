import { execFile } from 'node:child_process'
import type { SecretSource } from '@nodosum/kernel'
import { commentProblem, expansionProblem, redactLocation } from '@nodosum/kernel/internal'
import { decodeText, readSmallFile } from '@nodosum/kernel/node/internal'

/** Maximum size of a file or of a command's output. */
const bytesMax = 1_048_576

const commandMsDefault = 10_000

/** Reads a secret from a file, such as one that Kubernetes or systemd mounts. */
export function fromFile(path: string): SecretSource {
  return {
    read: async () => {
      const bytes = await readSmallFile(path, bytesMax).catch((error: Error) => {
        const message = redactLocation(error.message, path)
        throw message === error.message ? error : new Error(message)
      })
      const { text, problem } = decodeText(bytes)
      if (problem !== null) throw new Error(`${path}: ${problem}`)
      return text
    },
  }
}

/** Reads a secret from an environment variable. */
export function fromEnvironment(name: string): SecretSource {
  return {
    read: () => {
      const text = process.env[name]
      const variable = `the environment variable ${redactLocation(name, name)}`
      if (!text) throw new Error(`${variable} is not set`)
      const problem = commentProblem(text, 'password') ?? expansionProblem(text, 'password')
      if (problem !== undefined) throw new Error(`${variable}: ${problem}`)
      return text
    },
  }
}

/**
 * Reads a secret from a program's standard output, for example `fromCommand(['pass', 'show',
 * 'shop/gossip'])`. No shell is used.
 *
 * @param command the program and its arguments
 * @param options.timeoutMs the time after which the program is killed. Default: 10 s
 */
export function fromCommand(
  command: readonly [program: string, ...parameters: string[]],
  options: { readonly timeoutMs?: number | undefined } = {},
): SecretSource {
  const [program, ...parameters] = command
  const { timeoutMs = commandMsDefault } = options
  return {
    read: (signal) =>
      new Promise((resolve, reject) => {
        const limits = { timeout: timeoutMs, maxBuffer: bytesMax, signal, windowsHide: true }
        execFile(program, parameters, { ...limits, encoding: 'buffer' }, (error, output) => {
          const { text, problem } = decodeText(output)
          if (error !== null) reject(new Error(`${program} ${describeFailure(error, timeoutMs)}`))
          else if (problem !== null) reject(new Error(`the output of ${program}: ${problem}`))
          else resolve(text)
        })
      }),
  }
}

/** Describes why a program failed, without its output or arguments, which may contain secrets. */
function describeFailure(
  { code, killed, signal }: { code?: unknown; killed?: boolean; signal?: unknown },
  timeoutMs: number,
): string {
  if (typeof code === 'number') return `exited with code ${code}`
  if (code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER') return 'wrote more than 1 MiB'
  if (code === 'ENOENT') return 'is not installed, or not in PATH'
  if (typeof code === 'string') return `could not be run: ${code}`
  return killed === true ? `timed out after ${timeoutMs} ms` : `was killed by ${String(signal)}`
}
