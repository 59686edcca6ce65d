import { type NodeId, parseNodeId } from '@nodosum/kernel'
import { simulatedScheduler } from '@nodosum/testkit'
import { expect, it } from 'vitest'
import { ConnectAhead } from '../../src/full-mesh.ts'

it('dials two members at a time, passes paused ones after a second, and skips those that no longer need it', async () => {
  const scheduler = simulatedScheduler()
  const dials = new Map<NodeId, () => void>()
  const connected = new Set<string>()
  const ahead = new ConnectAhead({
    isWanted: (peer) => !connected.has(peer),
    open: (peer) => new Promise((resolve) => dials.set(peer, resolve)),
    scheduler,
  })
  for (const peer of 'abcdefgh') ahead.add(parseNodeId(peer))
  const dialed = (): string => [...dials.keys()].join('')
  expect(dialed()).toBe('ab')
  connected.add('c')
  dials.get(parseNodeId('a'))?.()
  await Promise.resolve()
  expect(dialed()).toBe('abd')
  scheduler.runFor(1_000)
  expect(dialed()).toBe('abdef')
  ahead.close()
  scheduler.runFor(10_000)
  expect(dialed()).toBe('abdef')
})

it('repeats a failed dial once, and a successful one never', async () => {
  const scheduler = simulatedScheduler()
  const dialed: string[] = []
  const ahead = new ConnectAhead({
    isWanted: (peer) => peer === 'blocked' || !dialed.includes(peer),
    open: async (peer) => void dialed.push(peer),
    scheduler,
  })
  for (const peer of ['blocked', 'open']) ahead.add(parseNodeId(peer))
  for (let second = 0; second < 10; second++) {
    await Promise.resolve()
    scheduler.runFor(1_000)
  }
  expect(dialed).toEqual(['blocked', 'open', 'blocked'])
})
