// @module-tag ci
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { scratch, until } from '../../../tests/support/start-nodes.ts'
import {
  requireNamespaces,
  requirePrograms,
} from '../../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'

interface Container {
  readonly outer: ChildProcess
  readonly said: () => string
  /** Sends a signal to process 1 from outside, as a container runtime does. */
  signal(name: NodeJS.Signals): void
}

/** Runs the program as PID 1 of a PID namespace, which simulates a container. */
async function startContainer(mode: string): Promise<Container> {
  requireNamespaces('processes')
  requirePrograms('pgrep')
  const program = join(import.meta.dirname, './programs/process-one.ts')
  const outer = spawn(
    'unshare',
    [
      ...['--map-root-user', '--pid', '--fork', '--mount-proc', '--kill-child', '--'],
      ...[process.execPath, ...packageFlags, program, scratch(), mode],
    ],
    { stdio: ['ignore', 'pipe', 'inherit'] },
  )
  onTestFinished(() => void outer.kill('SIGKILL'))
  let text = ''
  outer.stdout.setEncoding('utf8').on('data', (more: string) => {
    text += more
  })
  await until(() => text.includes('ready 1\n'))
  const inner = Number(execFileSync('pgrep', ['-P', String(outer.pid)], { encoding: 'utf8' }))
  return { outer, said: () => text, signal: (name) => void process.kill(inner, name) }
}

describe('PID 1 of a container', () => {
  it.each([
    ['SIGTERM', 143, 'idle'],
    ['SIGINT', 130, 'idle'],
    ['SIGTERM', 143, 'closed'],
  ] as const)('exits on %s with code %i when its node is %s', async (name, code, mode) => {
    const { outer, signal } = await startContainer(mode)
    signal(name)
    expect(await once(outer, 'exit')).toEqual([code, null])
  })

  it('exits immediately on a second signal while draining', async () => {
    const { outer, said, signal } = await startContainer('hanging handler')
    await until(() => said().includes('asked'))
    signal('SIGTERM')
    signal('SIGINT')
    // Pending signals are delivered in numeric order.
    expect([
      [130, null],
      [143, null],
    ]).toContainEqual(await once(outer, 'exit'))
  })
})
