import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseNodeId } from '@nodosum/kernel'
import { developmentTls } from '@nodosum/security'
import { openSessions } from '@nodosum/streams'
import { createH2OverStreams, createH2Transport } from '@nodosum/transport-h2'
import { expect, it, onTestFinished } from 'vitest'
import { freePorts } from '../../../tools/test-support/src/free-ports.ts'
import { errorOfReset, openRelays } from '../src/index.ts'

it('relays over real sockets to a peer whose address is wrong, and dials the others directly', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-relays-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  const ports = await freePorts(4)
  const at = (index: number) => ({ host: '127.0.0.1', port: ports[index] as number })
  const peers = { a: at(0), b: at(1), c: at(2) }
  const start = async (nodeId: keyof typeof peers, known = peers) => {
    const tls = await developmentTls({ cluster: 'shop', nodeId, directory })
    const transport = createH2Transport({ ...peers[nodeId], ...tls })
    const sessions = await openSessions({ cluster: 'shop', nodeId, transport, peers: known })
    sessions.onSession = () => undefined
    const over = createH2OverStreams({ ...tls, resetError: errorOfReset })
    const relays = await openRelays({ sessions, over })
    onTestFinished(() => sessions.close().then(() => relays.close()))
    return { sessions, topology: relays.topology }
  }
  const b = await start('b')
  await start('c', { ...peers, a: at(3) })
  const a = await start('a', { ...peers, c: at(3) })

  await a.sessions.ensure(parseNodeId('c'))

  expect(a.topology.relayed()).toEqual([{ peer: 'c', via: ['b'], isByDesign: false }])
  expect(a.topology.health().detail).toBe('c is reached through b')
  expect(b.topology.snapshot()).toMatchObject({ forwarding: 1, relayed: [] })
})
