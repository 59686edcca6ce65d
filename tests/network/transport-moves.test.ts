// @module-tag isolated
import { silentLogger } from '@nodosum/kernel'
import { metricsText, type Node } from 'nodosum'
import { expect, it } from 'vitest'
import { failTcpDials } from '../../tools/test-support/src/failing-tcp.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { requireAbilities } from '../../tools/test-support/src/system-programs.ts'
import { scratch, startNode, until } from '../support/start-nodes.ts'

const kinds = (node: Node): string[] =>
  node.metrics().connections.connections.map(({ kind }) => kind)

it('a busy link moves to HTTP/2 with every message delivered once and in order', async () => {
  requireAbilities('binding of QUIC')
  const allowTcp = failTcpDials()
  const events: unknown[] = []
  const record = ({ event }: Readonly<Record<string, unknown>>): void => void events.push(event)
  const logger = { ...silentLogger, info: record, warn: record, child: () => logger }
  const shared = { profile: 'development', developmentDirectory: scratch(), logger } as const
  const nodes = [
    await startNode({ nodeId: 'a', ...shared }),
    await startNode({ nodeId: 'b', ...shared }),
  ]
  const received = nodes.map((node) => {
    const numbers: unknown[] = []
    node.application('work').onMessage((payload) => void numbers.push((payload as unknown[])[0]))
    return numbers
  })
  await settled(nodes)
  await until(() => nodes.every((node) => node.application('work').nodes().length === 2))
  await until(() => nodes.every((node) => kinds(node).join() === 'quic'))
  allowTcp()
  events.length = 0

  const padding = new Uint8Array(8_192)
  const sending = nodes.map(async (node) => {
    const to = node.id === 'a' ? 'b' : 'a'
    let sent = 0
    for (let batchesOverH2 = 0; batchesOverH2 < 20;) {
      const send = (): Promise<unknown> =>
        node.application('work').send(to, [sent++, padding], { confirm: 'handled' })
      await Promise.all(Array.from({ length: 8 }, send))
      if (kinds(node).join() === 'h2') batchesOverH2 += 1
    }
    return Array.from({ length: sent }, (_, number) => number)
  })
  const sent = await Promise.all(sending)

  expect(received).toEqual(sent.toReversed())
  const moves = events.filter((event) =>
    /^(transport\.|session\.(closed|move))/.test(String(event)),
  )
  expect(moves).toEqual(['transport.moved'])
  for (const node of nodes) {
    expect(node.health().checks.find(({ name }) => name === 'transport')?.status).toBe('ok')
  }
  const texts = await Promise.all(nodes.map((node) => metricsText(node)))
  expect(texts.join('')).toMatch(/^nodosum_transport_moves_total\{.*outcome="h2".*\} 1$/m)
})
