import { expect } from 'vitest'
import { fastForward } from './clock.ts'
import { describeHistory } from './describe-history.ts'

const idleMs = 2 * 3_600_000

describeHistory('idle', async (cluster, checks) => {
  const { sender, receiver } = cluster
  const sessions = () =>
    sender.node.streams().sessions.filter(({ peer }) => peer === receiver.node.id)
  await checks.once()
  expect(sessions()).not.toEqual([])
  const changes: string[] = []
  sender.node.on('member', ({ kind, member }) => changes.push(`${member.nodeId} ${kind}`))
  const startMs = Date.now()
  await fastForward(idleMs)
  expect(Date.now() - startMs).toBeGreaterThanOrEqual(idleMs)
  expect(changes, 'changes of members while idle').toEqual([])
  // The session of a node with itself never ends.
  if (sender !== receiver) expect(sessions()).toEqual([])
  await checks.once()
})
