import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect as secure } from 'node:tls'
import { createNode, type Node } from 'nodosum'
import { expect, it, onTestFinished, vi } from 'vitest'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { requireAbilities } from '../../tools/test-support/src/system-programs.ts'
import { issueCredentials } from '../src/issue-credentials.ts'
import { readCredentials } from '../src/member-options.ts'

function scratch(): string {
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-strangers-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}

/** Drains a socket only to detect when it closes. */
function watched(socket: Socket): Socket {
  socket.on('error', () => {})
  onTestFinished(() => void socket.destroy())
  return socket.resume()
}

/** Connects from one of many source addresses. */
function dial(port: number, index: number): Socket {
  return watched(connect({ host: '127.0.0.1', port, localAddress: `127.0.9.${1 + (index % 32)}` }))
}

const strangers = 300

const visits = {
  'connections that say nothing': () => dial,
  'connections that say nonsense': () => (port: number, index: number) => {
    const socket = dial(port, index)
    socket.write(randomBytes(1 + index * 10))
    return socket
  },
  'browsers without a certificate': () => (port: number, index: number) =>
    watched(secure({ socket: dial(port, index), rejectUnauthorized: false })),
  'nodes of another CA': async () => {
    const directory = scratch()
    await issueCredentials(directory, ['stranger'])
    const { certificatePem: cert, keyPem: key } = readCredentials(directory, 'stranger')
    const own = { cert, key, ALPNProtocols: ['h2'], rejectUnauthorized: false }
    return (port: number, index: number) => watched(secure({ socket: dial(port, index), ...own }))
  },
}

it.each(Object.entries(visits))(
  '%s block no member and are disconnected',
  async (_, prepare) => {
    requireAbilities('loopback addresses beside 127.0.0.1')
    const developmentDirectory = scratch()
    const start = async (nodeId: string): Promise<Node> => {
      const options = { profile: 'development', transport: 'h2', logLevel: 'silent' } as const
      const node = await createNode({ cluster: 'shop', nodeId, developmentDirectory, ...options })
      onTestFinished(() => node.close())
      node.application('echo').onRequest((payload) => payload)
      return node
    }
    const [first, second] = [await start('shop-1'), await start('shop-2')]
    const ask = (node: Node, count: number) =>
      node.application('echo').request('shop-1', count, { timeoutMs: 20_000 })
    expect(await ask(second, 0)).toBe(0)

    const visit = await prepare()
    const sockets = Array.from({ length: strangers }, (_, index) =>
      visit(first.address.port, index),
    )
    const joined = start('shop-3')
    for (let count = 1; count <= 200; count += 1) expect(await ask(second, count)).toBe(count)
    expect(await ask(await joined, 1)).toBe(1)
    const open = (): number => sockets.filter(({ destroyed }) => !destroyed).length
    await vi.waitFor(() => expect(open()).toBe(0), patienceMs)

    const members = first.members().filter(({ state }) => state === 'alive')
    expect(members.map(({ nodeId }) => nodeId).sort()).toEqual(['shop-1', 'shop-2', 'shop-3'])
  },
  90_000,
)
