// @module-tag ci
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { requireNamespaces } from '../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'

const server = onePostgres()

it('a web process starts beside two workers that accept no connections', async () => {
  requireNamespaces('network')
  const program = join(import.meta.dirname, 'dial-out-only.ts')
  const { stdout } = await promisify(execFile)(
    'unshare',
    [
      ...['--map-root-user', '--net', '--', process.execPath, ...packageFlags],
      program,
      JSON.stringify((await server()).config),
    ],
    { timeout: 110_000, killSignal: 'SIGKILL' },
  )
  expect(JSON.parse(stdout)).toEqual([2, 4])
}, 120_000)
