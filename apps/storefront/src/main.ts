import { readFileSync } from 'node:fs'
import { postgresStore } from '@nodosum/store'
import fastify from 'fastify'
import { closeOnSignals, createNode, isNodosumError } from 'nodosum'
import { Server } from 'socket.io'
import { prettifyError, ZodError } from 'zod'
import { cartHandlers, serveCarts } from './carts.ts'
import { serveChat } from './chat.ts'
import { serveCoupons } from './coupons.ts'
import { createTables, pool } from './database.ts'
import { mail, mailWorker } from './mail.ts'
import { orderWorker, serveOrders } from './orders.ts'
import { servePresence } from './presence.ts'
import { servePrices } from './prices.ts'
import { receipts, receiptWorker, serveReceipts } from './receipts.ts'
import { serveReports } from './reports.ts'

const app = fastify({ logger: { level: 'warn' } })
// Long polling would need sticky sessions.
const io = new Server(app.server, { transports: ['websocket'] })

const node = await createNode(
  {
    cluster: 'storefront',
    store: postgresStore(pool),
    subscribers: [receipts, mail],
    applications: [cartHandlers, orderWorker, receiptWorker, mailWorker],
  },
  { env: process.env }, // reads NODOSUM_SECRET
)
// After createNode, which waits for a database that is still starting.
await createTables()

const statusOf = { temporary: 503, overload: 503, ambiguous: 504, permanent: 500, security: 500 }
app.setErrorHandler((error, request, reply) => {
  if (error instanceof ZodError) return reply.code(400).send({ message: prettifyError(error) })
  if (!isNodosumError(error)) throw error
  request.log.error(error)
  return reply.code(statusOf[error.class]).send({ message: error.code })
})

await serveChat(io, node)
await servePrices(app, node)
await serveCoupons(app, node)
servePresence(app, io)
serveCarts(app, node)
serveOrders(app, node)
serveReceipts(app)
serveReports(app, node)

const page = readFileSync(new URL('index.html', import.meta.url))
app.get('/', (_request, reply) => reply.type('text/html').send(page))
app.get('/readyz', (_request, reply) =>
  reply.code(node.readiness().status === 'ok' ? 200 : 503).send(),
)

closeOnSignals(node, { server: app })
const { HOST = '127.0.0.1', PORT = '3000' } = process.env
console.log(`Storefront: ${await app.listen({ host: HOST, port: Number(PORT) })}`)
