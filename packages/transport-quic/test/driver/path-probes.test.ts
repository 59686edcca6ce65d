import { expect, it } from 'vitest'
import { SwitchedPort } from '../losing-port.ts'
import { recordPort } from '../recording-port.ts'
import { first, pairOf, second } from '../trusted-nodes.ts'

it('sends no path MTU probe to a silent peer, and probes as soon as the peer responds', async () => {
  const [wire, replies] = [recordPort(), new SwitchedPort()]
  const { dialer } = await pairOf(
    { credentials: first, wrap: wire.wrap },
    { credentials: second, wrap: replies.wrap },
  )
  // Large packets are allowed only after the first exchange.
  await dialer.ping()
  replies.holding = true
  wire.sent.length = 0
  const probes = (): number => wire.sent.filter(({ bytes }) => bytes.length > 16_000).length

  dialer.openStream().write(new Uint8Array(2_000))
  await expect.poll(() => wire.sent.length).toBeGreaterThanOrEqual(7)
  expect(probes()).toBe(0)

  replies.release()
  await expect.poll(probes).toBeGreaterThan(0)
})
