// @module-tag ci
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import {
  requireAbilities,
  requireNamespaces,
} from '../../../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../../../tools/test-support/src/test-mode.ts'
import { makeCertificates } from '../../../transport/test/certificates.ts'

const certificates = makeCertificates()
const directory = mkdtempSync(join(tmpdir(), 'nodosum-quic-hang-'))
const credentials = certificates.issue('spiffe://test/nodosum/shop/first')
writeFileSync(join(directory, 'credentials.json'), JSON.stringify(credentials))
afterAll(() => {
  certificates.remove()
  rmSync(directory, { recursive: true, force: true })
})

const program = fileURLToPath(new URL('../hanging-process.ts', import.meta.url))
const asProcessOne = ['--map-root-user', '--pid', '--fork', '--mount-proc', '--kill-child', '--']

async function startProcess(
  options: object,
  [command = process.execPath, ...before]: readonly string[] = [],
): Promise<{ child: ChildProcess; stderr(): string }> {
  requireAbilities('binding of QUIC')
  const child = spawn(command, [...before, ...packageFlags, program, directory], {
    env: { ...process.env, QUIC_OPTIONS: JSON.stringify(options) },
    stdio: ['ignore', 'inherit', 'pipe', 'ipc'],
  })
  onTestFinished(() => void child.kill('SIGKILL'))
  let text = ''
  child.stderr?.on('data', (chunk) => {
    text += chunk
  })
  await once(child, 'message')
  return { child, stderr: () => text }
}

const forever = 1_000_000

describe('the watchdog', () => {
  it('kills a process whose main thread hangs, and prints the reason', async () => {
    const { child, stderr } = await startProcess({ hangWatchdog: true, hangTimeoutMs: 1_000 })
    child.send({ standStillMs: forever })
    const [code, signal] = await once(child, 'close')
    expect([code, signal]).toEqual([null, 'SIGKILL'])
    expect(stderr()).toContain('ERR_NODOSUM_EVENT_LOOP_STUCK')
    expect(stderr()).toContain(`process ${child.pid}`)
    expect(stderr()).toContain('layers.quic.hangTimeoutMs is 1000')
  })

  it('also kills PID 1 of a container, which ignores its own signals', async () => {
    requireNamespaces('processes')
    const options = { hangWatchdog: true, hangTimeoutMs: 1_000 }
    const container = ['unshare', ...asProcessOne, process.execPath]
    const { child, stderr } = await startProcess(options, container)
    child.send({ standStillMs: forever })
    const [code, signal] = await once(child, 'close')
    // `unshare` exits with the same status as its child.
    expect(signal ?? code).toBe('SIGTRAP')
    expect(stderr()).toContain('the event loop of process 1 has been blocked')
  })

  it('spares a process that recovers in time, or was suspended as a whole', async () => {
    requireAbilities('signals')
    const { child, stderr } = await startProcess({ hangWatchdog: true, hangTimeoutMs: 2_000 })
    child.send({ standStillMs: 500 })
    await once(child, 'message')
    child.kill('SIGSTOP')
    await sleep(3_000)
    child.kill('SIGCONT')
    child.send({ standStillMs: 0 })
    await once(child, 'message')
    child.send({ close: true })
    expect(await once(child, 'exit')).toEqual([0, null])
    expect(stderr()).toBe('')
  })

  it('is off by default', async () => {
    const { child } = await startProcess({ hangTimeoutMs: 1_000 })
    child.send({ standStillMs: 2_500 })
    expect(await once(child, 'message')).toEqual(['back', undefined])
  })
})
