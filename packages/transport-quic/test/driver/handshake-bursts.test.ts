import { expect, it } from 'vitest'
import { until } from '../harness.ts'
import { codeOf, first, second, start } from '../trusted-nodes.ts'

it('spends at most eight handshakes on a backlog of dialers that have gone, and accepts live ones unless it lags', async () => {
  const node = await start({ credentials: second, options: { connectTimeoutMs: 60_000 } })
  await node.transport.listen(() => {})
  const receive = node.udp.onQuic
  const backlog: Parameters<NonNullable<typeof receive>>[] = []
  node.udp.onQuic = (bytes, from) => void backlog.push([Buffer.from(bytes), from])
  const gone = await start({ credentials: first })
  const dials = Array.from({ length: 30 }, () => codeOf(gone.transport.connect(node.address)))
  await until('the first packets have arrived', () => backlog.length >= 30)
  const firstPackets = backlog.slice(0, 30)
  await gone.udp.close()
  await gone.transport.close()
  await Promise.all(dials)

  for (const [bytes, from] of firstPackets) receive?.(bytes, from)
  expect(node.transport.snapshot().counters).toMatchObject({ accepted: 8, retries: 22 })

  node.udp.onQuic = receive
  const live = await start({ credentials: first, options: { connectTimeoutMs: 60_000 } })
  const connection = await live.transport.connect(node.address)
  expect(await connection.ping()).toBeGreaterThan(0)

  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_100)
  void codeOf(live.transport.connect(node.address))
  await until('it is rejected', () => (node.transport.snapshot().counters.refusedBusy ?? 0) > 0)
})
