/** A server or the caller of an app: `app-process.ts <settings as JSON>`. */
import { once } from 'node:events'
import { Agent, createServer, get } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger } from '@nodosum/kernel'
import { contract, createNode, request } from 'nodosum'
import { z } from 'zod'
import { answerParent } from '../child.ts'
import { dispatch, type OrderOf } from '../orders.ts'
import { type App, apps, type Route, serverCount, timeoutMs } from './apps.ts'
import { offerCalls } from './offer-calls.ts'

export type Subject = 'nodosum' | 'http'

export interface AppSettings {
  readonly app: string
  readonly subject: Subject
  /** The process with the last port is the caller. */
  readonly index: number
  readonly ports: readonly number[]
  readonly secret: string
}

export type AppOrder = OrderOf<typeof commands>
type Send = (route: string, draw: number) => Promise<unknown>

const { app, subject, index, ports, secret } = JSON.parse(process.argv[2] ?? '{}') as AppSettings
const { routes } = apps[app] as App
const isServer = index < serverCount
const [host, port] = ['127.0.0.1', ports[index] as number]
const warnings = new Set<string>()
let run = { startMs: 0, seconds: Number.POSITIVE_INFINITY }

async function handle(route: string, draw: number): Promise<null> {
  const progress = (Date.now() - run.startMs) / (run.seconds * 1_000)
  await (routes[route] as Route).handle({ draw, server: index, progress })
  return null
}

function mapRoutes<Value>(convert: (name: string, route: Route) => Value): Record<string, Value> {
  return Object.fromEntries(Object.entries(routes).map(([name, one]) => [name, convert(name, one)]))
}

async function startNode(): Promise<Send> {
  const methods = mapRoutes((_, { isIdempotent: idempotent = false }) =>
    request({ input: z.number(), output: z.null(), idempotent }),
  )
  const shop = contract('shop', methods)
  const handlers = mapRoutes((name) => (draw: number) => handle(name, draw))
  const warn = ({ event }: Readonly<Record<string, unknown>>): void =>
    void warnings.add(String(event))
  const logger = { ...silentLogger, warn, error: warn, child: () => logger }
  const node = await createNode({
    cluster: app,
    secret,
    listen: { host, port },
    discovery: { seeds: ports.map((each) => `${host}:${each}`) },
    join: { expect: serverCount },
    applications: isServer ? [shop.implement(handlers)] : [],
    logger,
  })
  while (node.application('shop').nodes().length < serverCount) await sleep(50)
  return (route, draw) => node.request(shop[route] as NonNullable<(typeof shop)[string]>, draw)
}

/** Round robin over connections that are kept alive, as a load balancer does by default. */
async function startHttp(): Promise<Send> {
  const server = createServer(({ url = '' }, response) => {
    const [, route = '', draw] = url.split('/')
    handle(route, Number(draw)).then(
      () => response.end('null'),
      () => response.writeHead(500).end(),
    )
  })
  server.keepAliveTimeout = 60_000
  await once(server.listen({ host, port, backlog: 4_096 }), 'listening')
  const agent = new Agent({ keepAlive: true, maxFreeSockets: Number.POSITIVE_INFINITY })
  let sent = 0
  return (route, draw) =>
    new Promise((resolve, reject) => {
      const target = { host, port: ports[sent++ % serverCount], path: `/${route}/${draw}` }
      get({ ...target, agent, signal: AbortSignal.timeout(timeoutMs) }, (response) => {
        if (response.resume().statusCode === 200) resolve(null)
        else reject(new Error(`status ${response.statusCode}`))
      }).on('error', reject)
    })
}

const send = await (subject === 'nodosum' ? startNode() : startHttp())

const commands = {
  run: async (order: { startMs: number; seconds: number }) => {
    run = order
    warnings.clear()
    return isServer ? null : await offerCalls(routes, order, send)
  },
  warnings: () => [...warnings],
}
answerParent(dispatch(commands))
