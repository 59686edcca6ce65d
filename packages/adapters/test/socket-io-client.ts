import { io, type Socket } from 'socket.io-client'
import { onTestFinished } from 'vitest'

export interface Client {
  readonly id: string
  readonly socket: Socket
  /** The arguments of all `event` events so far. */
  readonly events: unknown[]
}

/** Connects a real client, which acknowledges `who` with its name and disconnects after the test. */
export async function connect(
  url: string,
  name: string,
  room = 'lobby',
  parser?: unknown,
): Promise<Client> {
  const socket = io(url, {
    transports: ['websocket'],
    parser,
    forceNew: true,
    reconnection: false,
    auth: { name, room },
  })
  onTestFinished(() => void socket.disconnect())
  const events: unknown[] = []
  socket.on('event', (value) => events.push(value))
  socket.on('who', (acknowledge) => acknowledge(name))
  await new Promise<void>((resolve, reject) =>
    socket.on('connect', resolve).on('connect_error', reject),
  )
  return { id: socket.id ?? '', socket, events }
}

export function range(length: number): number[] {
  return Array.from({ length }, (_, index) => index)
}
