import { type ApplicationId, type NodeId, NodosumError, silentLogger } from '@nodosum/kernel'
import type { Directory } from '@nodosum/messaging'
import type { ClusterLimits } from '@nodosum/messaging/internal'
import { describe, expect, it, vi } from 'vitest'
import { simulatedScheduler } from '../../../testkit/src/index.ts'
import type { JobChannel } from '../../src/workers/job-channel.ts'
import { PermitLedger, type Usage } from '../../src/workers/permit-ledger.ts'

const application = 'mail' as ApplicationId
const [a, b, c] = ['a', 'b', 'c'] as [NodeId, NodeId, NodeId]
const idle = { held: 0, spent: 0 }

/** The ledger of node `a`, one of three workers. */
function coordinator(limits: ClusterLimits) {
  const scheduler = simulatedScheduler()
  const workers = new Map<NodeId, Usage>([a, b, c].map((node) => [node, idle]))
  const bootIds = new Map<NodeId, string>()
  const channel = {
    trySend: vi.fn(),
    send: vi.fn(),
    sendUntilHandled: vi.fn(),
    request: vi.fn<JobChannel['request']>(async (node) =>
      node === a ? ledger.answerCensus(a, workers.get(a)) : { usage: workers.get(node), spent: [] },
    ),
  }
  const ledger: PermitLedger = new PermitLedger(application, {
    self: a,
    scheduler,
    logger: silentLogger,
    channel,
    registers: async () => undefined,
    directory: {
      self: a,
      candidates: () => [...workers.keys()],
      bootId: (node: NodeId) => bootIds.get(node),
    } as unknown as Directory,
  })
  const ask = async (node: NodeId, wanted: number, usage = workers.get(node) ?? idle) => {
    const { granted } = await ledger.request(node, {
      kind: 'permits',
      application,
      limits,
      usage,
      wanted,
    })
    if (workers.has(node))
      workers.set(node, { held: usage.held + granted, spent: usage.spent + granted })
    return granted
  }
  return { ledger, scheduler, workers, bootIds, channel, ask }
}

describe('PermitLedger', () => {
  it('grants only what is left of the limit, after a single census', async () => {
    const { ask, workers, channel } = coordinator({ clusterConcurrencyMax: 5 })
    workers.set(c, { held: 2, spent: 2 })
    expect(await Promise.all([ask(a, 2), ask(b, 2)])).toEqual([2, 1])
    expect(await ask(c, 1)).toBe(0)
    expect(channel.request).toHaveBeenCalledTimes(3)
  })

  it('keeps a freed permit for the worker that has waited longest, and wakes it', async () => {
    const { ask, channel } = coordinator({ clusterConcurrencyMax: 1 })
    expect([await ask(a, 1), await ask(b, 1), await ask(a, 1, idle)]).toEqual([1, 0, 0])
    expect(channel.trySend.mock.calls).toEqual([[b, { kind: 'permits', application }]])
    expect(await ask(b, 1)).toBe(1)
  })

  it('skips a waiting worker that has stopped asking', async () => {
    const { ask, scheduler } = coordinator({ clusterConcurrencyMax: 1 })
    await ask(a, 1)
    await ask(b, 1)
    scheduler.runFor(1_001)
    expect(await ask(a, 1, idle)).toBe(1)
  })

  it('frees the slots of a worker that has left, and grants it no more', async () => {
    const { ask, workers } = coordinator({ clusterConcurrencyMax: 2 })
    await ask(b, 2)
    workers.delete(b)
    expect([await ask(b, 2), await ask(a, 2)]).toEqual([0, 2])
  })

  it('counts the starts of a restarted worker until their period has passed', async () => {
    const { ask, bootIds, scheduler } = coordinator({ clusterRate: { max: 3, perMs: 10_000 } })
    expect(await ask(b, 5)).toBe(3)
    bootIds.set(b, 'restarted')
    scheduler.runFor(10_000)
    expect(await ask(b, 5, idle)).toBe(0)
    scheduler.runFor(1_001)
    expect(await ask(b, 5)).toBe(3)
  })

  it('counts the starts that an earlier coordinator has granted', async () => {
    const { ask, ledger } = coordinator({ clusterRate: { max: 3, perMs: 10_000 } })
    ledger.learn([['gone', 2, 5_000]])
    expect(await ask(a, 5)).toBe(1)
  })

  it('counts again after another coordinator has taken a census', async () => {
    const { ask, ledger, workers } = coordinator({ clusterConcurrencyMax: 3 })
    await ask(a, 1)
    ledger.answerCensus(b)
    workers.set(c, { held: 2, spent: 2 })
    expect(await ask(a, 1)).toBe(0)
  })

  it('grants nothing if it is deposed during its own census', async () => {
    const { ask, ledger } = coordinator({ clusterConcurrencyMax: 3 })
    const granted = ask(a, 1)
    ledger.answerCensus(b)
    expect([await granted, await ask(a, 1)]).toEqual([0, 1])
  })

  it('needs an answer from every worker', async () => {
    const { ask, channel } = coordinator({ clusterConcurrencyMax: 3 })
    channel.request.mockRejectedValueOnce(
      new NodosumError('ERR_NODOSUM_REQUEST_TIMEOUT', 'no reply'),
    )
    await expect(ask(b, 1)).rejects.toThrow('no reply')
    expect(await ask(b, 1)).toBe(1)
  })
})
