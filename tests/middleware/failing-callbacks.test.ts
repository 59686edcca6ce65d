// Vitest fails the run if one of these tests leaves a rejection unhandled.

import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createTestCluster } from '../../packages/nodosum/src/testing/index.ts'
import { shop, shopCluster } from './shop.ts'

function fail(): never {
  throw new Error('the database is down')
}

describe.each([
  ['throws', fail],
  ['rejects', (async () => fail()) as () => never],
])('a callback that %s', (_, failing) => {
  it('is logged if it listens for an event, and later listeners still run', async () => {
    const failed = new Set<unknown>()
    const ignore = (): void => undefined
    const logger = {
      debug: ignore,
      info: ignore,
      warn: ignore,
      error: ({ event, err }: Record<string, unknown>) => {
        if (event === 'task.failed') failed.add(/the (\w+) listener/.exec(String(err))?.[1])
      },
      child: () => logger,
    }
    const cluster = await shopCluster({}, { logger })
    const [web, heard] = [cluster.node('web'), new Set<string>()]
    const events = ['member', 'undelivered', 'away']
    for (const event of events) {
      const listen = (listener: () => unknown): unknown => web.on(event as 'away', listener)
      const throwing = (): never => {
        throw new Error(`the ${event} listener is broken`)
      }
      listen(failing === fail ? throwing : async () => throwing())
      listen(() => heard.add(event))
    }
    cluster.pause('web')
    await cluster.advance(60_000)
    cluster.resume('web')
    await cluster.converge()
    cluster.pause('worker')
    await cluster.run(web.send(shop.tell, 'tea', { to: 'worker' }))
    await cluster.kill('worker')
    await cluster.until('all events have fired', () => heard.size === 3, { withinMs: 600_000 })
    await cluster.advance(10)
    expect(failed).toEqual(new Set(events))
  })

  it('loses only the lines if it is the logger, and each node warns once', async () => {
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined)
    onTestFinished(() => warn.mockRestore())
    const logger = {
      debug: failing,
      info: failing,
      warn: failing,
      error: failing,
      child: () => logger,
    }
    const cluster = await shopCluster({ ask: fail }, { logger })
    await expect(cluster.run(cluster.node('web').request(shop.ask, 'tea'))).rejects.toMatchObject({
      code: 'ERR_NODOSUM_REMOTE_ERROR',
    })
    const warning = [
      'the logger failed, so log lines are missing: the database is down',
      'NodosumWarning',
    ]
    expect(warn.mock.calls).toEqual([warning, warning])
  })

  it('refuses the joining node if it is admit', async () => {
    const options = (id: string): object => (id === 'a' ? { admit: failing } : {})
    await expect(
      createTestCluster({ nodes: ['a', 'b'], time: 'virtual', options }),
    ).rejects.toThrow('the admission check failed')
  })

  it('fails the call if it is the each of enqueueMany', async () => {
    const cluster = await shopCluster({}, {})
    const call = cluster.node('web').enqueueMany(shop.work, ['tea'], { each: failing })
    await expect(cluster.run(call)).rejects.toThrow(/the database is down|each must return options/)
  })
})
