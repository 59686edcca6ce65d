/** The node `shop-2`, which injects the fault that its parent requests: `troubled-shop.ts <ports as JSON>`. */
import { subscribe } from 'node:diagnostics_channel'
import type { Socket } from 'node:net'
import { createNode } from 'nodosum'
import { answerParent } from '../../chaos/src/child.ts'
import { optionsOf, stock } from './stock.ts'

/**
 * Handler behaviour: reply, never reply, reply most of the time, block the event loop, or leak memory.
 * With `resetting`, handlers reply, but each TCP connection is soon reset, as by a firewall.
 */
export type Trouble = 'none' | 'silent' | 'unreliable' | 'busy' | 'growing' | 'resetting'

export interface TroubleOrder {
  readonly order: 'trouble'
  readonly trouble: Trouble
}

const busyMs = 250
const resetAfterMs = 500
const keptMax = 1_000
const kept: Buffer[] = []
let trouble: Trouble = 'none'
let calls = 0
let isResetDue = false

async function handle(signal: AbortSignal): Promise<number> {
  calls += 1
  if (trouble === 'resetting') resetSoon()
  if (trouble === 'silent' || (trouble === 'unreliable' && calls % 5 === 0)) {
    await new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }))
  }
  const untilMs = performance.now() + (trouble === 'busy' ? busyMs : 0)
  while (performance.now() < untilMs);
  if (trouble === 'growing' && kept.length < keptMax) kept.push(Buffer.alloc(100_000))
  return 3
}

const sockets = new Set<Socket>()
for (const channel of ['net.client.socket', 'net.server.socket']) {
  subscribe(channel, (message) => {
    const { socket } = message as { socket: Socket }
    sockets.add(socket.once('close', () => sockets.delete(socket)))
  })
}

/** Only a call starts the timer, so that a slow machine has time for the caller's next handshake. */
function resetSoon(): void {
  if (isResetDue) return
  isResetDue = true
  setTimeout(() => {
    isResetDue = false
    if (trouble === 'resetting') for (const socket of sockets) socket.resetAndDestroy()
  }, resetAfterMs)
}

const application = stock.implement({
  count: (_sku, { signal }) => handle(signal),
  moved: async (_sku, { signal }) => void (await handle(signal)),
})
const options = optionsOf('shop-2', JSON.parse(process.argv[2] ?? '[]'))
await createNode({ ...options, transport: 'h2', logLevel: 'error', applications: [application] })
answerParent<TroubleOrder>(async (order) => {
  trouble = order.trouble
})
