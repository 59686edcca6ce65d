import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { requireAbilities } from '../../test-support/src/system-programs.ts'
import { Sandbox } from '../src/sandbox.ts'

it('leaves no file or process after an abort, not even a grandchild that ignores SIGINT', async () => {
  requireAbilities('signals')
  const server = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const program = `process.on('SIGINT', () => {}); net.connect(${port}, '127.0.0.1')`
  const command = ['sh', '-c', '"$@" & wait', 'sh', process.execPath, '-e', program]
  const sandbox = new Sandbox()
  const stop = new AbortController()
  const running = sandbox.failureOf(command, stop.signal)
  const [socket] = await once(server, 'connection')
  onTestFinished(() => void socket.destroy())

  stop.abort()
  await expect(running).rejects.toThrow('aborted')
  await sandbox[Symbol.asyncDispose]()
  await expect.poll(() => socket.closed).toBe(true)
  expect(existsSync(sandbox.root)).toBe(false)
})
