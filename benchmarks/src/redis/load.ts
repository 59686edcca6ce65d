/** The load that a server generates. It is the same code for both backends. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { LimitStore, RoomEvent } from './backend.ts'
import type { Hits } from './hit-ledger.ts'

const eventsPerTurn = 64
const incrementsInFlight = 64
const limitKeys = Array.from({ length: 1_000 }, (_, at) => `client-${at}`)
/** Makes an event about 128 bytes as JSON. */
const text = 'x'.repeat(100)

/** The rooms to which one server sends. */
export interface Rooms {
  readonly sender: string
  readonly count: number
  /** Whether events are published as 128 bytes instead of objects. */
  readonly isBytes?: boolean
}

export function toBytes({ sequence }: RoomEvent): Buffer {
  const bytes = Buffer.allocUnsafe(128)
  bytes.writeUInt32LE(sequence)
  return bytes
}

export function fromBytes(bytes: Buffer): RoomEvent {
  return { sequence: bytes.readUInt32LE(), text }
}

export function roomNames({ sender, count }: Rooms): string[] {
  return Array.from({ length: count }, (_, at) => `${sender}-${at}`)
}

/** Returns a function that sends the next `count` events, to each room in turn. */
export function createSender(
  rooms: Rooms,
  send: (room: string, event: RoomEvent) => unknown,
): (count: number) => Promise<void> {
  const names = roomNames(rooms)
  let sent = 0
  return async (count) => {
    const end = sent + count
    while (sent < end) {
      send(names[sent % names.length] ?? '', { sequence: Math.floor(sent / names.length), text })
      sent += 1
      if (sent % eventsPerTurn === 0) await nextTurn()
    }
  }
}

export async function runIncrements(store: LimitStore, ms: number): Promise<Hits> {
  const hits = limitKeys.map((): number[] => [])
  const endMs = performance.now() + ms
  const runCaller = async (): Promise<void> => {
    do {
      const at = Math.floor(Math.random() * limitKeys.length)
      const { totalHits } = await store.increment(limitKeys[at] ?? '')
      hits[at]?.push(totalHits)
    } while (performance.now() < endMs)
  }
  await Promise.all(Array.from({ length: incrementsInFlight }, runCaller))
  return hits
}
