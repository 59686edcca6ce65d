import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { expect, it, onTestFinished, vi } from 'vitest'
import { requireAbilities } from '../../../../tools/test-support/src/system-programs.ts'
import { ReadAhead, readAheadBytesMax } from '../../src/adapters/read-ahead.ts'

const windowBytes = 65_536

/** Connects a socket to a peer that reads nothing. */
async function connected(): Promise<{ socket: Socket; peer: Socket }> {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1')
  const [[peer]] = await Promise.all([once(server, 'connection'), once(socket, 'connect')])
  server.close()
  for (const end of [socket, peer as Socket]) {
    end.on('error', () => {})
    onTestFinished(() => void end.destroy())
  }
  return { socket: socket.resume(), peer }
}

it('detects an unfinished write, and disconnects a peer that exceeds the limit during it', async () => {
  const { socket, peer } = await connected()
  const readAhead = new ReadAhead(socket, windowBytes)
  expect(readAhead.keepReading()).toBe(false)
  socket.write(Buffer.alloc(64 * 2 ** 20))
  expect(readAhead.keepReading()).toBe(true)
  const bytesMax = readAheadBytesMax(windowBytes)
  for (const [bytes, total, isDestroyed] of [
    [bytesMax, bytesMax, false],
    [1, bytesMax + 1, true],
  ] as const) {
    peer.write(Buffer.alloc(bytes))
    await expect.poll(() => socket.bytesRead).toBe(total)
    readAhead.keepReading()
    expect(socket.destroyed).toBe(isDestroyed)
  }
})

it('resumes a stopped socket without an unfinished write only once it has been reset', async () => {
  requireAbilities('error from getpeername after a reset')
  const { socket, peer } = await connected()
  const handle = (socket as Socket & { _handle: { readStart(): void; readStop(): void } })._handle
  const readAhead = new ReadAhead(socket, windowBytes)
  // The socket starts to read on the next tick. HTTP/2 stops it in the same way.
  await new Promise(setImmediate)
  handle.readStop()
  const readStart = vi.spyOn(handle, 'readStart')
  readAhead.keepReading()
  expect(readStart).not.toHaveBeenCalled()

  peer.resetAndDestroy()
  await expect.poll(() => readAhead.keepReading() || socket.destroyed).toBe(true)
})

it('warns once if a socket lacks the private fields, and not for a socket that is closed', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
  onTestFinished(() => warn.mockRestore())
  const { socket } = await connected()
  const readAhead = new ReadAhead(socket, windowBytes)
  readAhead.keepReading()
  socket.destroy()
  readAhead.keepReading()
  expect(warn).not.toHaveBeenCalled()

  const readStart = (): void => {}
  for (const fields of [{}, { _handle: { readStart } }, { _handle: { writeQueueSize: 1 } }]) {
    // Each copy of the module warns once.
    vi.resetModules()
    warn.mockClear()
    const fresh = await import('../../src/adapters/read-ahead.ts')
    const changed = { ...fields, destroyed: false, connecting: false } as unknown as Socket
    for (let link = 0; link < 2; link++)
      expect(new fresh.ReadAhead(changed, windowBytes).keepReading()).toBe(false)
    expect(warn.mock.calls).toEqual([[expect.stringContaining('HTTP/2'), 'NodosumWarning']])
  }
})
