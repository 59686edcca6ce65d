import 'reflect-metadata'
import { once } from 'node:events'
import type { AddressInfo, Server } from 'node:net'
import { serve } from '@hono/node-server'
import { Module } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify'
import compression from 'compression'
import express, { type RequestHandler } from 'express'
import fastify, { type FastifyRequest } from 'fastify'
import helmet from 'helmet'
import { type Context, Hono } from 'hono'
import { compress } from 'hono/compress'
import { csrf } from 'hono/csrf'
import { secureHeaders } from 'hono/secure-headers'
import { onTestFinished } from 'vitest'
import {
  type AdminUser,
  expressAdmin,
  fastifyAdmin,
  honoAdmin,
  type Node,
} from '../../../packages/nodosum/src/index.ts'

/** Nested routers with a parameter make up this path, which resembles those of the admin API. */
export const prefix = '/api/v1/caf%C3%A9/jobs'

export interface WebApp {
  readonly port: number
  /** The framework's own graceful close, which waits for open responses. */
  close(): Promise<unknown>
}

const users: Readonly<Record<string, AdminUser>> = {
  ada: { user: 'ada', scopes: ['operate', 'payloads'] },
  bob: { user: 'bob', scopes: ['read'] },
}
const userOf = (cookie = '') => users[/login=(\w+)/.exec(cookie)?.[1] ?? '']
const authorize = (request: { user?: AdminUser }) => request.user
const expressLogin: RequestHandler = (request, _, next) => {
  Object.assign(request, { user: userOf(request.headers.cookie) })
  next()
}
const fastifyLogin = async (request: Pick<FastifyRequest, 'headers'>): Promise<void> => {
  Object.assign(request, { user: userOf(request.headers.cookie) })
}

class Shop {}
Module({})(Shop)

export async function running(
  server: Server,
  close: WebApp['close'] = () => new Promise((resolve) => server.close(resolve)),
): Promise<WebApp> {
  if (!server.listening) await once(server, 'listening')
  onTestFinished(() => void server.close())
  return { port: (server.address() as AddressInfo).port, close }
}

type Framework = 'Express' | 'Fastify' | 'Hono' | 'NestJS' | 'NestJS on Fastify'

/** Applications with their usual middleware and a login by cookie. */
export const webApps: Record<Framework, (node: Node) => Promise<WebApp>> = {
  Express: (node) => {
    const app = express().use(helmet(), compression(), express.json(), expressLogin)
    app.use('/api/v1/:tenant', express.Router().use('/jobs', expressAdmin(node, { authorize })))
    return running(app.listen(0, '127.0.0.1'))
  },
  Fastify: async (node) => {
    const app = fastify().addHook('preHandler', fastifyLogin)
    app.register(
      async (inner) => void inner.register(fastifyAdmin(node, { authorize }), { prefix: '/jobs' }),
      { prefix: '/api/v1/:tenant' },
    )
    await app.listen({ port: 0, host: '127.0.0.1' })
    return running(app.server, () => app.close())
  },
  Hono: (node) => {
    const app = new Hono().use(secureHeaders(), compress(), csrf())
    app.use(async (context: Context, next) => {
      context.set('user', userOf(context.req.header('cookie')))
      await context.req.text()
      await next()
    })
    const admin = honoAdmin(node, { authorize: (context) => context.get('user') })
    app.route('/api/v1/:tenant', new Hono().all('/jobs/*', admin))
    return running(serve({ fetch: app.fetch, port: 0, hostname: '127.0.0.1' }))
  },
  NestJS: async (node) => {
    const app = await NestFactory.create(Shop, { logger: false })
    app.setGlobalPrefix('api').use(helmet(), compression(), expressLogin)
    app.use('/api/v1/:tenant/jobs', expressAdmin(node, { authorize }))
    return running(await app.listen(0, '127.0.0.1'), () => app.close())
  },
  'NestJS on Fastify': async (node) => {
    const adapter = new FastifyAdapter()
    const app = await NestFactory.create<NestFastifyApplication>(Shop, adapter, { logger: false })
    adapter.getInstance().addHook('onRequest', fastifyLogin)
    await app.register(fastifyAdmin(node, { authorize }), { prefix: '/api/v1/:tenant/jobs/' })
    return running(await app.listen(0, '127.0.0.1'), () => app.close())
  },
}
