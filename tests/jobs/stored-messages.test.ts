// @module-tag ci
import { join } from 'node:path'
import type { Worker } from 'node:worker_threads'
import { contract, message, type NodeOptions } from 'nodosum'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { rejection, scratch, startNode, until } from '../support/start-nodes.ts'

const payload = z.object({ id: z.number() })
const shop = contract('shop', {
  placed: message({ payload }),
  paid: message({ payload, guarantee: 'at-least-once' }),
})

type Plan = Omit<NodeOptions, 'cluster'>

function buildOptions(): { sender: Plan; receiver: Plan; handled: number[] } {
  const directory = scratch()
  const common = { profile: 'development', developmentDirectory: join(directory, 'dev') } as const
  const handled: number[] = []
  const handle = async ({ id }: { id: number }): Promise<void> => void handled.push(id)
  return {
    sender: { ...common, nodeId: 'sender', dataDirectory: join(directory, 'sender') },
    receiver: {
      ...common,
      nodeId: 'receiver',
      applications: [shop.implement({ placed: handle, paid: handle })],
    },
    handled,
  }
}

describe('durable messages between nodes', () => {
  it('are delivered after both sender and receiver restart', async () => {
    const { sender, receiver, handled } = buildOptions()
    const first = await startNode(sender)
    const store = () => first.health().checks.find(({ name }) => name === 'store')
    expect(store()).toMatchObject({ status: 'ok', detail: expect.stringContaining('not in use') })
    await first.send(shop.placed, { id: 1 }, { guarantee: 'at-least-once' })
    // This method's contract sets the guarantee.
    await first.send(shop.paid, { id: 2 })
    expect(store()).toMatchObject({ status: 'ok', detail: '2 jobs pending, 0 dead letters' })
    expect(await first.drain({ deadlineMs: 1_000 })).toMatchObject({ complete: true, stored: 2 })
    await first.close()
    await expect(first.send(shop.paid, { id: 3 })).rejects.toMatchObject({
      code: 'ERR_NODOSUM_SHUT_DOWN',
    })

    await startNode(receiver)
    const second = await startNode(sender)
    await until(() => second.metrics().stored?.pending === 0)
    expect(handled.sort()).toEqual([1, 2])
    expect(second.metrics().stored).toMatchObject({ delivered: 2, dead: 0, accepted: 0 })
  })

  it('are handed off to another node during a drain', async () => {
    const { sender, receiver, handled } = buildOptions()
    const heir = await startNode({ ...sender, nodeId: 'heir', dataDirectory: scratch() })
    const leaving = await startNode(sender)
    await leaving.send(shop.placed, { id: 1 }, { guarantee: 'at-least-once' })
    expect(await leaving.drain()).toMatchObject({ complete: true, stored: 0 })
    await leaving.close()
    expect(heir.metrics().stored).toMatchObject({ pending: 1 })
    // The internal handoff application is hidden from users.
    expect(heir.members().map(({ applications }) => applications)).toEqual([[], []])
    await startNode(receiver)
    await until(() => heir.metrics().stored?.pending === 0)
    expect(handled).toEqual([1])
  })

  it('survive a crash of the SQLite worker, whose restart is counted and shown in health', async () => {
    const { sender, receiver, handled } = buildOptions()
    const threads: Worker[] = []
    const remember = (thread: Worker): void => void threads.push(thread)
    process.on('worker', remember)
    onTestFinished(() => void process.off('worker', remember))
    await startNode(receiver)
    const node = await startNode(sender)
    await node.send(shop.paid, { id: 0 })
    const ids = Array.from({ length: 900 }, (_, at) => at + 1)
    for (let from = 0; from < ids.length; from += 300) {
      const sent: Promise<unknown>[] = []
      for (const id of ids.slice(from, from + 300)) {
        sent.push(node.send(shop.paid, { id }))
        // At this point some messages are on disk, some are in flight, and some are not sent yet.
        if (id % 300 === 200) void threads.at(-1)?.terminate()
        if (id % 50 === 0) await new Promise((resolve) => setImmediate(resolve))
      }
      await Promise.all(sent)
    }
    await until(() => node.metrics().stored?.pending === 0)
    expect([...new Set(handled)].sort((a, b) => a - b)).toEqual([0, ...ids])
    expect(threads).toHaveLength(4)
    expect(node.metrics().stored).toMatchObject({ restarts: 3, dead: 0, problem: null })
    expect(node.health().checks.find(({ name }) => name === 'store')).toMatchObject({
      status: 'ok',
      detail: expect.stringContaining('restarted 3 times'),
    })
  })

  it('prevent a node from starting while another process has their store open', async () => {
    const { sender } = buildOptions()
    const first = await startNode(sender)
    await first.send(shop.paid, { id: 1 })
    const error = await rejection({ ...sender, nodeId: 'other', takeoverTimeoutMs: 0 })
    expect(error).toMatchObject({
      code: 'ERR_NODOSUM_STORE_FAILED',
      message: expect.stringContaining('messages.db is in use by another process'),
    })
  })

  it('are rejected without a store, with an error that names the option', async () => {
    const { receiver } = buildOptions()
    const node = await startNode(receiver)
    await expect(node.send(shop.paid, { id: 1 })).rejects.toMatchObject({
      code: 'ERR_NODOSUM_CONFIG_INVALID',
      message: expect.stringContaining('dataDirectory'),
    })
    const store = node.health().checks.find(({ name }) => name === 'store')
    expect(store).toMatchObject({ status: 'ok', detail: expect.stringContaining('dataDirectory') })
  })
})
