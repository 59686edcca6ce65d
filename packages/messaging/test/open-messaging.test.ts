import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'

const program = fileURLToPath(new URL('./standalone-node.ts', import.meta.url))

it('sends a request between two processes, which exit after close', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-messaging-'))
  const args = [...packageFlags, program, directory]
  const server = spawn(process.execPath, [...args, 'server'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  onTestFinished(() => {
    server.kill()
    rmSync(directory, { recursive: true })
  })
  const [port] = await once(server.stdout, 'data')
  const { stdout } = await promisify(execFile)(process.execPath, [...args, 'client', `${port}`])
  expect(JSON.parse(stdout)).toEqual({ payload: 'tea', from: 'client', pid: server.pid })
  server.stdin.end()
  expect(await once(server, 'exit')).toEqual([0, null])
})
