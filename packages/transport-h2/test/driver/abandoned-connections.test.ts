import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { type PortState, watchTcpPort } from '@nodosum/transport'
import { expect, it } from 'vitest'
import { closers, listen, start, until } from '../nodes.ts'

/** Starts TLS handshakes and opens bare connections, and exits once all have reached the host. */
const impatientClients = `
  const address = JSON.parse(process.argv[1])
  const sockets = Array.from({ length: 10 }, (_, index) => require(index % 2 ? 'tls' : 'net').connect(address))
  Promise.all(sockets.map((socket) => require('events').once(socket, 'connect'))).then(() =>
    setImmediate(() => process.exit()),
  )`

it('starts no handshake for clients that left while the event loop was blocked', async () => {
  const node = await listen({ options: { acceptsPerSecond: 1, acceptBurst: 1 } })
  execFileSync(process.execPath, ['-e', impatientClients, JSON.stringify(node.address)])
  await start().connect(node.address)
  expect(node.counters()).toMatchObject({ accepted: 1, failedHandshakes: 0, refusedAcceptRate: 0 })
})

it('answers a TCP probe by closing its side', async () => {
  const node = await listen()
  const states: PortState[] = []
  closers.push(watchTcpPort(node.address, (state) => states.push(state)))
  await until('it is answered', () => states.length === 2)
  expect(states).toEqual(['accepted', 'answered'])
})

/** Probes a port up to `wanted` times, and prints how often its host responded before it fell silent. */
const probingPeers = `
  const [address, wanted] = JSON.parse(process.argv[1])
  let open = 0
  process.on('exit', () => console.log(String(open)))
  const probe = () => {
    const socket = require('net').connect(address, () => {
      socket.resetAndDestroy()
      if (++open < wanted) probe()
    })
    socket.setTimeout(10_000, () => process.exit())
  }
  probe()`

it('keeps its port open while a hundred peers probe a blocked process thirty times each', async ({
  skip,
}) => {
  const wanted = 3_000
  const systemMax =
    process.platform === 'linux' ? Number(readFileSync('/proc/sys/net/core/somaxconn', 'utf8')) : 0
  skip(systemMax < wanted, 'the system limits the accept queue')
  const { address } = await listen()
  const open = execFileSync(process.execPath, [
    '-e',
    probingPeers,
    JSON.stringify([address, wanted]),
  ])
  expect(Number(open)).toBe(wanted)
})
