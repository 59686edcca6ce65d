/** A TCP proxy that delays both directions and counts statements. The fault proxy does not expose the bytes. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

type Protocol = 'postgres' | 'redis'

/** The start of a client's unread bytes. `size` may exceed what has arrived. */
interface Part {
  readonly size: number
  readonly isStatement: boolean
}

export interface CountingProxy {
  readonly port: number
  /** Since the start. `heldMs` is the real delay of all `chunks` together, because timers are not exact. */
  readonly totals: Readonly<Record<'statements' | 'chunks' | 'heldMs', number>>
  close(): void
}

const oneWayMs = 1

/** A statement is an Execute or a Query message. */
function postgresPart(bytes: Buffer): Part | null {
  if (bytes.length < 5) return null
  // A startup message has no type, so it begins with the high byte of its length.
  if (bytes[0] === 0) return { size: bytes.readUInt32BE(0), isStatement: false }
  const type = bytes.toString('latin1', 0, 1)
  return { size: 1 + bytes.readUInt32BE(1), isStatement: type === 'E' || type === 'Q' }
}

/** A command is an array header, which is followed by bulk strings. */
function redisPart(bytes: Buffer): Part | null {
  const end = bytes.indexOf('\r\n')
  if (end === -1) return null
  const line = bytes.toString('latin1', 0, end)
  if (line.startsWith('$')) return { size: end + 4 + Number(line.slice(1)), isStatement: false }
  return { size: end + 2, isStatement: true }
}

/** Returns a function that takes the next chunk of one client, and returns the number of new statements. */
export function statementCounter(protocol: Protocol): (chunk: Buffer) => number {
  const partOf = protocol === 'redis' ? redisPart : postgresPart
  let unread = Buffer.alloc(0)
  return (chunk) => {
    unread = Buffer.concat([unread, chunk])
    let statements = 0
    for (let part = partOf(unread); part && part.size <= unread.length; part = partOf(unread)) {
      if (part.isStatement) statements++
      unread = unread.subarray(part.size)
    }
    return statements
  }
}

export async function startProxy(protocol: Protocol, serverPort: number): Promise<CountingProxy> {
  const totals = { statements: 0, chunks: 0, heldMs: 0 }
  // Timers of equal length fire in order, which keeps the bytes in order.
  const forward = (from: Socket, to: Socket): void => {
    from.on('data', (chunk) => {
      const arrivedMs = performance.now()
      setTimeout(() => {
        totals.chunks++
        totals.heldMs += performance.now() - arrivedMs
        to.write(chunk)
      }, oneWayMs)
    })
    from.on('close', () => setTimeout(() => to.end(), oneWayMs))
    from.on('error', () => to.destroy())
  }
  const listener = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: '127.0.0.1', port: serverPort, noDelay: true })
    const count = statementCounter(protocol)
    client.on('data', (chunk: Buffer) => {
      totals.statements += count(chunk)
    })
    forward(client, server)
    forward(server, client)
  })
  await once(listener.listen(0, '127.0.0.1'), 'listening')
  const { port } = listener.address() as AddressInfo
  return { port, totals, close: () => void listener.close() }
}
