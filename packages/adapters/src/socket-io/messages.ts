/** The messages between Socket.IO servers. Releases share them during a rolling upgrade, so only add to them. */
import { contract, type TopicMethod, topic } from 'nodosum'
import type { BroadcastFlags, BroadcastOptions, Room } from 'socket.io-adapter'
import { type Mark, marked } from '../own-traffic.ts'
import type { TypeHints } from './type-hints.ts'

/** The topic of the servers with this name. `to` is a node id, or empty for all. */
export function eventsTopic(name: string, mark: Mark): TopicMethod<'to'> {
  const { events } = contract(name, { events: topic({ key: ['to'] }) })
  return marked({ ...events }, mark)
}

/** The sockets that a command applies to. */
export interface Selection {
  readonly rooms: Room[]
  readonly except: Room[]
  readonly flags: BroadcastFlags
}

export interface Packet {
  readonly type: number
  readonly data: unknown[]
  /** Set by `Adapter.broadcastWithAck`. */
  readonly id?: number
}

/** Goes to all servers. With a `requestId`, each of them replies. */
export type Command = {
  readonly nsp: string
  readonly requestId?: string
  /** If present, the replies have hints too. */
  readonly typeHints?: TypeHints
} & (
  | { readonly kind: 'broadcast'; readonly to: Selection; readonly packet: Packet }
  | { readonly kind: 'join' | 'leave'; readonly to: Selection; readonly rooms: Room[] }
  | { readonly kind: 'disconnect'; readonly to: Selection; readonly close: boolean }
  // With `roomsOnly`, one entry holds the rooms of all sockets.
  | { readonly kind: 'fetch'; readonly to: Selection; readonly roomsOnly?: true }
  | { readonly kind: 'server-event'; readonly args: unknown[] }
)

/**
 * `result` has the sockets, or the server's acknowledgement. For a broadcast, `clients` has the number of `ack`
 * replies that follow, and in `socketIds` the number of selected rooms that are ids of that server's sockets.
 * `absent` means that the server lacks the namespace, or has closed it.
 */
export type Reply =
  | { readonly kind: 'result' | 'ack'; readonly value: unknown }
  | { readonly kind: 'clients'; readonly count: number; readonly socketIds?: number }
  | { readonly kind: 'absent' }
  | { readonly kind: 'error'; readonly reason: string }

export type Message =
  | Command
  | {
      readonly kind: 'reply'
      readonly requestId: string
      readonly reply: Reply
      readonly typeHints?: TypeHints
    }

/** The start of a broadcast to one room, if no name needs an escape. */
const oneRoomStart = /^\{"kind":"broadcast","nsp":"([^"\\]*)","to":\{"rooms":\["([^"\\]*)"\]/

/**
 * Tells from a message's JSON whether it is an event for a room that this server lacks, and needs no reply.
 * A batch mixes the events of many rooms, so most are of this kind, and parsing dominates their cost (benchmark
 * `nodosum-socket-io`). Any other layout returns false.
 */
export function isForAbsentRoom(
  json: string,
  hasRoom: (nsp: string, room: Room) => boolean,
): boolean {
  const match = oneRoomStart.exec(json)
  return (
    match !== null && !hasRoom(match[1] as string, match[2] as Room) && !json.includes('requestId')
  )
}

export function toSelection({ rooms, except, flags = {} }: BroadcastOptions): Selection {
  return { rooms: [...rooms], except: [...(except ?? [])], flags }
}

export function fromSelection({ rooms, except, flags }: Selection): BroadcastOptions {
  return { rooms: new Set(rooms), except: new Set(except), flags }
}

/**
 * Labels tell the topic which servers need a message, so that it can skip the others. Releases share their
 * spelling during a rolling upgrade, so never change it. Null if every server needs the message.
 */
export type Labels = readonly string[] | null

/** The topic sends a message with more labels to every server. */
const labelsMax = 16

const fragmentLabels = new WeakMap<object, readonly string[]>()

/** Null for a room that JSON may turn into another value, such as an object or `undefined`. */
export function roomLabel(nsp: string, room: unknown): string | null {
  return typeof room === 'string' || Number.isFinite(room) ? `${nsp}#${room as string}` : null
}

/** A server must have one of these rooms to need this command. Empty if it needs it in any case. */
export function addressedRooms(command: Command): readonly string[] {
  // Every server answers a request, even without such a room.
  return 'to' in command && command.requestId === undefined ? command.to.rooms : []
}

export function commandLabels(message: Message): Labels {
  if (message.kind === 'reply') return null
  const labels = addressedRooms(message).map((room) => roomLabel(message.nsp, room))
  return labels.length > 0 && labels.every((label) => label !== null) ? labels : null
}

/** The labels of a batch with the records of both. */
export function mergeLabels(some: Labels, others: Labels): Labels {
  if (some === null || others === null || others.length > labelsMax) return null
  const added = others.filter((label) => !some.includes(label))
  if (some.length + added.length > labelsMax) return null
  return added.length === 0 ? some : [...some, ...added]
}

export function labelled<Fragment extends object>(fragment: Fragment, labels: Labels): Fragment {
  if (labels !== null) fragmentLabels.set(fragment, labels)
  return fragment
}

export function labelsOfFragment(_key: unknown, fragment: unknown): readonly string[] | undefined {
  return fragmentLabels.get(fragment as object)
}
