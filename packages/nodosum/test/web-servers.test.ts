// @module-tag ci
import { once } from 'node:events'
import { Agent, createServer, request as httpRequest, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import express from 'express'
import fastify, { type FastifyInstance } from 'fastify'
import { expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import { scratch, startNode } from '../../../tests/support/start-nodes.ts'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { anyNode, contract, type Node, request } from '../src/index.ts'

const shop = contract('shop', {
  order: request({ input: z.string(), output: z.string(), idempotent: true }),
})

/** The web handler: makes a cluster request, which may be routed to the local node. */
const order = (node: Node): Promise<string> => node.request(shop.order, 'tea', { to: anyNode() })

/** Starts a server on a free loopback port that places an order for every request. */
type Start = (node: Node) => Promise<{ server: Server | FastifyInstance; port: number }>

const portOf = (server: Server): number => (server.address() as AddressInfo).port

const frameworks: Readonly<Record<string, Start>> = {
  'node:http': async (node) => {
    const server = createServer((_, response) => {
      order(node).then(
        (text) => response.end(text),
        () => response.writeHead(500).end(),
      )
    }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    return { server, port: portOf(server) }
  },
  express: async (node) => {
    const app = express()
    app.get('/', async (_, response) => void response.send(await order(node)))
    const server = app.listen(0, '127.0.0.1')
    await once(server, 'listening')
    return { server, port: portOf(server) }
  },
  fastify: async (node) => {
    const app = fastify()
    app.get('/', () => order(node))
    await app.listen({ port: 0, host: '127.0.0.1' })
    return { server: app, port: portOf(app.server) }
  },
}

const clients = 32

it.each(Object.entries(frameworks))(
  'a server of %s under load closes without losing a request',
  async (_, start) => {
    const developmentDirectory = scratch()
    const replicas = await Promise.all(
      ['a', 'b'].map(async (nodeId) => {
        const applications = [shop.implement({ order: (sku) => `${sku} from ${nodeId}` })]
        const options = { nodeId, profile: 'development', developmentDirectory } as const
        const node = await startNode({ ...options, applications })
        return { node, served: 0, ...(await start(node)) }
      }),
    )
    await settled(replicas.map(({ node }) => node))
    const lost: string[] = []
    let isOver = false
    // Like a load balancer, poll readiness and send new connections only to ready replicas.
    let ready = replicas
    const check = setInterval(() => {
      ready = replicas.filter(({ node }) => node.readiness().status === 'ok')
    }, 500)
    onTestFinished(() => clearInterval(check))

    /** Sends requests until the test ends, reusing its connection until the server closes it. */
    const client = async (_: unknown, at: number): Promise<void> => {
      const agent = new Agent({ keepAlive: true, maxSockets: 1 })
      let chosen = replicas[at % replicas.length] as (typeof replicas)[0]
      while (!isOver) {
        const { text, isLast } = await get(chosen.port, agent)
        if (/^200 tea from [ab]$/.test(text)) chosen.served += 1
        else lost.push(`${chosen.node.id}: ${text}`)
        if (isLast) chosen = ready[at % ready.length] ?? chosen
      }
      agent.destroy()
    }
    const load = Array.from({ length: clients }, client)
    const [leaving, staying] = replicas as [(typeof replicas)[0], (typeof replicas)[0]]
    await vi.waitUntil(() => leaving.served > 200 && staying.served > 200, { timeout: patienceMs })
    const report = await leaving.node.drain({ server: leaving.server, noticeMs: 2_000 })
    await leaving.node.close()
    const before = staying.served
    await vi.waitUntil(() => staying.served > before + 200, { timeout: patienceMs })
    isOver = true
    await Promise.all(load)

    expect(lost).toEqual([])
    expect(report.complete).toBe(true)
    expect((await get(leaving.port, new Agent())).text).toContain('ECONNREFUSED')
    await staying.node.drain({ server: staying.server })
  },
)

/** Returns the status and body or the error, and whether the connection closes afterwards. */
function get(port: number, agent: Agent): Promise<{ text: string; isLast: boolean }> {
  return new Promise((resolve) => {
    const failed = (error: Error): void => resolve({ text: String(error), isLast: true })
    const asked = httpRequest({ host: '127.0.0.1', port, agent }, (response) => {
      let text = `${response.statusCode} `
      response.setEncoding('utf8').on('data', (more: string) => {
        text += more
      })
      const isLast = response.headers.connection === 'close'
      response.on('end', () => resolve({ text, isLast }))
      response.on('error', failed)
    })
    asked.on('error', failed)
    asked.end()
  })
}
