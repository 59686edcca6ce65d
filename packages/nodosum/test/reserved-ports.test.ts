// @module-tag isolated
import { Socket } from 'node:dgram'
import { Server } from 'node:net'
import { afterEach, expect, it, vi } from 'vitest'
import { rejection, startNode } from '../../../tests/support/start-nodes.ts'
import { freePorts } from '../../../tools/test-support/src/free-ports.ts'
import { diagnose } from '../src/diagnosis.ts'
import { generateSecret } from '../src/index.ts'

afterEach(() => void vi.restoreAllMocks())

const optionsAt = (port: number) => ({
  secret: generateSecret(),
  listen: { host: '127.0.0.1', port },
  join: { alone: true },
})

/** As under Hyper-V, TCP may not use the numbers that the system picks for UDP. Returns the refused ports. */
function reserve(isReserved: (port: number, isPicked: boolean) => boolean): number[] {
  const bind = vi.spyOn(Socket.prototype, 'bind')
  const { listen } = Server.prototype
  const refused: number[] = []
  vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server, ...given) {
    const [first] = given as unknown as [number | { port: number }]
    const port = typeof first === 'number' ? first : first.port
    const asked = bind.mock.lastCall?.[0] as { port?: number } | undefined
    if (!isReserved(port, asked?.port === 0)) return Reflect.apply(listen, this, given) as Server
    refused.push(port)
    const error = Object.assign(new Error('listen EACCES'), { code: 'EACCES' })
    process.nextTick(() => this.emit('error', error))
    return this
  })
  return refused
}

it('leaves a block of reserved ports with port 0', async () => {
  const refused = reserve((_, isPicked) => isPicked)
  const node = await startNode(optionsAt(0))
  expect(refused).not.toEqual([])
  expect(node.address.port).toBeGreaterThan(0)
})

it('gives up if every port is reserved', async () => {
  reserve(() => true)
  expect((await rejection(optionsAt(0))).code).toBe('ERR_NODOSUM_LISTEN_FAILED')
})

it('never replaces a configured port', async () => {
  const [port = 0] = await freePorts(1)
  const refused = reserve((one) => one === port)
  expect((await rejection(optionsAt(port))).code).toBe('ERR_NODOSUM_LISTEN_FAILED')
  expect(refused).toEqual([port])
})

it('finds no problem with port 0 in a diagnosis, if TCP cannot use the port that the system picks', async () => {
  const refused = reserve((_, isPicked) => isPicked)
  const findings: unknown[] = []
  for await (const finding of diagnose({ cluster: 'shop', ...optionsAt(0) }, undefined))
    findings.push(finding)
  expect(refused).not.toEqual([])
  expect(findings).toContainEqual(expect.objectContaining({ check: 'port', status: 'ok' }))
})
