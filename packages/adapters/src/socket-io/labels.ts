/**
 * Labels tell the topic which servers need a message, so that it can skip the others. Releases share their
 * spelling during a rolling upgrade, so never change it.
 */
import type { Command, Message } from './messages.ts'

/** Null if every server needs the message. */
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
