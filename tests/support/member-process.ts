import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { requireAbilities } from '../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'
import { until } from './start-nodes.ts'

/** A node in a child process, and its output so far. */
export interface MemberProcess {
  readonly facts: readonly Record<string, unknown>[]
  kill(signal: NodeJS.Signals): void
  /** Resolves to `exit <code>` or the name of the signal. */
  readonly ended: Promise<string>
}

export function startMember(
  options: object,
  file:
    | 'member.ts'
    | 'ticking.ts'
    | 'without-quic.ts'
    | 'stalling-member.ts'
    | 'blocking-script.ts'
    | 'pod.ts' = 'member.ts',
): MemberProcess {
  const program = join(import.meta.dirname, 'programs', file)
  const child = spawn(process.execPath, [...packageFlags, program, JSON.stringify(options)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  onTestFinished(() => void child.kill('SIGKILL'))
  const facts: Record<string, unknown>[] = []
  let rest = ''
  child.stdout.on('data', (chunk: Buffer) => {
    const lines = (rest + chunk.toString()).split('\n')
    rest = lines.pop() ?? ''
    facts.push(...lines.map((line) => JSON.parse(line) as Record<string, unknown>))
  })
  const ended = new Promise<string>((resolve) => {
    child.on('close', (code, signal) => resolve(signal ?? `exit ${code}`))
  })
  const kill = (signal: NodeJS.Signals): void => {
    if (signal !== 'SIGKILL') requireAbilities('signals')
    child.kill(signal)
  }
  return { facts, kill, ended }
}

export async function ready(member: MemberProcess): Promise<void> {
  await until(() => member.facts.some((fact) => 'ready' in fact))
}
