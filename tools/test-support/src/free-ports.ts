/**
 * Loopback ports for servers that must know their port in advance, or that restart.
 *
 * Finding a free port is not enough. The OS assigns ephemeral ports from 32768 up, so these ports are lower.
 * Tests run in parallel, so each process takes its ports from blocks that it has reserved.
 */
import { createSocket } from 'node:dgram'
import { type EventEmitter, once } from 'node:events'
import { createServer } from 'node:net'

const host = '127.0.0.1'
/** The range ends below 21000, where the tests of `nodosum dev` search for ports. */
const blocks = { firstPort: 10_000, count: 200, size: 50 }

const ports = unusedPorts()

/** A port that is free for UDP and TCP. No other caller gets it while this process lives. */
export async function freePort(): Promise<number> {
  const { value, done } = await ports.next()
  if (done === true) throw new Error('all test port blocks are reserved')
  return value
}

/** Calls {@link freePort} `count` times. */
export function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, freePort))
}

/** Returns the first of `count` consecutive free ports. */
export async function freePortRange(count: number): Promise<number> {
  for (;;) {
    const [first = 0, ...others] = await freePorts(count)
    if (others.every((port, index) => port === first + index + 1)) return first
  }
}

async function* unusedPorts(): AsyncGenerator<number, void> {
  // Start at a random block, because nodes of the previous test may still send to its ports.
  const start = Math.floor(Math.random() * blocks.count)
  for (let step = 0; step < blocks.count; step += 1) {
    const first = blocks.firstPort + ((start + step) % blocks.count) * blocks.size
    // Listening on the first port reserves the block until the process exits, even by a kill.
    if (!(await listens(createServer().listen(first, host).unref()))) continue
    for (let port = first + 1; port < first + blocks.size; port += 1) {
      if (await isFree(port)) yield port
    }
  }
}

async function isFree(port: number): Promise<boolean> {
  const sockets = [createServer().listen(port, host), createSocket('udp4').bind(port, host)]
  const answers = await Promise.all(sockets.map(listens))
  await Promise.all(sockets.map((socket) => once(socket.close(), 'close')))
  return !answers.includes(false)
}

function listens(socket: EventEmitter): Promise<boolean> {
  return once(socket, 'listening').then(
    () => true,
    () => false,
  )
}
