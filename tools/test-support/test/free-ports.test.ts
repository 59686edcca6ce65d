import { execFile } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { promisify } from 'node:util'
import { expect, it, onTestFinished, vi } from 'vitest'
import { freePort, freePorts } from '../src/free-ports.ts'

// Both processes try the same block first.
vi.spyOn(Math, 'random').mockReturnValue(0)

it('skips ports that are in use for TCP or UDP', async () => {
  const first = await freePort()
  const holders = [
    createServer().listen(first + 1, '127.0.0.1'),
    createSocket('udp4').bind(first + 2, '127.0.0.1'),
  ]
  for (const holder of holders) onTestFinished(() => void holder.close())
  await Promise.all(holders.map((holder) => once(holder, 'listening')))
  expect(await freePort()).toBeGreaterThan(first + 2)
})

it('never returns a port twice, even across processes, or an ephemeral port', async () => {
  const own = await freePorts(60)
  const program = `
    import { freePorts } from '${new URL('../src/free-ports.ts', import.meta.url)}'
    Math.random = () => 0
    console.log(JSON.stringify(await freePorts(60)))`
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', program])
  const all = [...own, ...(JSON.parse(stdout) as number[])]
  expect(new Set(all).size).toBe(120)
  expect(Math.max(...all)).toBeLessThan(32_768)
})
