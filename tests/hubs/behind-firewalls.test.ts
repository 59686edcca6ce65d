// @module-tag ci
/** The simulator has no relays, so these scenarios run on real sockets. */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import {
  requireAbilities,
  requireNamespaces,
} from '../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'

async function run(scenario: string): Promise<unknown> {
  requireAbilities('binding of QUIC')
  requireNamespaces('network')
  const program = join(import.meta.dirname, 'behind-firewalls.ts')
  const { stdout } = await promisify(execFile)(
    'unshare',
    ['--map-root-user', '--net', '--', process.execPath, ...packageFlags, program, scenario],
    { timeout: 110_000, killSignal: 'SIGKILL' },
  )
  return JSON.parse(stdout)
}

it('a silent hub makes the other members open no connections to each other', async () => {
  expect(await run('silent hub')).toEqual({ opened: 0 })
}, 120_000)

it('a silent member does not either', { tags: ['release'], timeout: 120_000 }, async () => {
  expect(await run('silent member')).toEqual({ opened: 0 })
})

it('a member and a hub whose path is cut still call each other, and log the detour', async () => {
  expect(await run('cut')).toEqual({ replies: ['tea', 'tea'] })
}, 120_000)

it('a member that a firewall separates from all hubs reaches them through relays', async () => {
  expect(await run('walled')).toEqual({ replies: ['tea', 'tea', 'tea'], isRelayed: true })
}, 120_000)
