import 'reflect-metadata'
import { setImmediate } from 'node:timers/promises'
import { Module, type OnModuleDestroy } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import fastify from 'fastify'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { scratch, startNode, until } from '../../../tests/support/start-nodes.ts'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { type ClosableApplication, contract, type Node, request } from '../src/index.ts'

const shop = contract('shop', {
  order: request({ input: z.string(), output: z.string(), idempotent: true }),
})

/** Starts an application with a shutdown hook. */
type Start = (whenItCloses: () => Promise<void>) => Promise<ClosableApplication>

const frameworks: Readonly<Record<string, Start>> = {
  fastify: async (whenItCloses) => {
    const app = fastify().addHook('onClose', whenItCloses)
    await app.listen({ port: 0, host: '127.0.0.1' })
    return app
  },
  nest: async (whenItCloses) => {
    class Shop implements OnModuleDestroy {
      onModuleDestroy = whenItCloses
    }
    Module({})(Shop)
    const app = await NestFactory.create(Shop, { logger: false })
    await app.listen(0, '127.0.0.1')
    return app
  },
  'nest without HTTP': (whenItCloses) => {
    class Worker implements OnModuleDestroy {
      onModuleDestroy = whenItCloses
    }
    Module({})(Worker)
    return NestFactory.createApplicationContext(Worker, { logger: false })
  },
}

it('a drain awaits keepPortOpen, and leaves the port to the application', async () => {
  const node = await startNode({ profile: 'development', developmentDirectory: scratch() })
  const app = fastify()
  await app.listen({ port: 0, host: '127.0.0.1' })
  const seen: unknown[] = []
  const server = {
    server: app.server,
    keepPortOpen: async (noticeMs: number) => seen.push(await setImmediate(noticeMs)),
    close: () => {
      seen.push(app.server.listening)
      return app.close()
    },
  }
  await node.drain({ server, noticeMs: 1_000 })
  expect(seen).toEqual([1_000, true])
})

it.each(Object.entries(frameworks))(
  'a %s hook can drain and close the node, and go on',
  async (_, start) => {
    const node = await startNode({ profile: 'development', developmentDirectory: scratch() })
    let seen: unknown
    const server = await start(async () => {
      const report = await node.drain()
      await node.close()
      seen = await setImmediate(report)
    })
    await node.drain({ server, deadlineMs: 100 })
    expect(seen).toMatchObject({ inFlightAtStart: 0 })
  },
)

it.each(Object.entries(frameworks))(
  '%s shutdown hooks close a database once no peer needs it, and can still use the node',
  async (_, start) => {
    const developmentDirectory = scratch()
    const startShop = (nodeId: string, order: () => Promise<string>): Promise<Node> => {
      const applications = [shop.implement({ order })]
      return startNode({ nodeId, profile: 'development', developmentDirectory, applications })
    }
    let database = 'open'
    const begun = Promise.withResolvers<void>()
    const mayEnd = Promise.withResolvers<void>()
    const staying = await startShop('staying', async () => 'noted')
    const leaving = await startShop('leaving', async () => {
      begun.resolve()
      await mayEnd.promise
      return database
    })
    await settled([staying, leaving])
    const toStaying = (): Promise<string> => leaving.request(shop.order, 'end', { to: 'staying' })
    const server = await start(async () => {
      database = await toStaying().then(
        (text) => `closed, and ${text}`,
        (error) => `closed, but ${error}`,
      )
      mayEnd.resolve()
    })

    const order = staying.request(shop.order, 'tea', { to: 'leaving', timeoutMs: 30_000 })
    await begun.promise
    const drained = leaving.drain({ server })
    await until(() => staying.members().some(({ state }) => state === 'draining'))
    mayEnd.resolve()
    expect(await order).toBe('open')
    expect(await drained).toMatchObject({ complete: true })
    expect(database).toBe('closed, and noted')
  },
)
