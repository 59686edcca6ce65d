/** Subjects with both ends in the sending process, so that a round measures only their own cost. */
import { parseNodeId } from '@nodosum/kernel'
import type { Connection, SessionTable } from '@nodosum/streams'
import { memoryConnections } from './memory-connections.ts'
import { MessageWriter, readMessages } from './messages.ts'
import { messagingOf } from './messaging-services.ts'
import { handlerOf, laneToReceiver, rejectDial, sessionsOf, writerOf } from './session-lanes.ts'
import type { Client, Subject } from './subject.ts'

const [near, far] = ['sender', 'receiver'].map((nodeId) => ({
  nodeId: parseNodeId(nodeId),
  uri: `spiffe://benchmark/${nodeId}`,
})) as [Connection['peer'], Connection['peer']]

/** The receiving process of the pair stays idle. */
function inside(start: (onMessage: () => void) => Promise<Client>): Subject {
  return {
    serve: async () => ({ address: null, close: async () => undefined }),
    connect: (_directory, _address, onMessage) => start(onMessage),
  }
}

/**
 * Manually framed messages on one byte stream: no sequence numbers, acknowledgements or credit. Slabs are
 * reused as in a session, so that the memory cost is the same.
 */
export const framesInside: Subject = inside(async (onMessage) => {
  const [one, other] = memoryConnections(near, far)
  const free: Buffer[] = []
  other.onStream = (stream) => {
    readMessages(stream, onMessage)
    const read = stream.onData
    stream.onData = (chunk) => {
      read?.(chunk)
      // Messages never span slabs, so this slab is free.
      free.push(Buffer.from(chunk.buffer))
    }
  }
  const writer = new MessageWriter(one.openStream(), (bytes) => {
    const slab = free.pop()
    return slab !== undefined && slab.length >= bytes ? slab : Buffer.allocUnsafeSlow(bytes)
  })
  return {
    send: (payload) => (writer.write(payload) ? undefined : writer.room()),
    close: async () => undefined,
  }
})

function senderTo(taking: SessionTable): SessionTable {
  return sessionsOf('sender', async () => {
    const [one, other] = memoryConnections(near, far)
    setImmediate(() => taking.accept(other))
    return one
  })
}

/** Messages of an application over a lane of a session. */
export const messagingInside: Subject = inside(async (onMessage) => {
  const to = parseNodeId('receiver')
  const taking = sessionsOf('receiver', rejectDial)
  messagingOf('receiver', taking).application('benchmark').onMessage(onMessage)
  const sending = senderTo(taking)
  const application = messagingOf('sender', sending).application('benchmark')
  await sending.ensure(to)
  return {
    send: (payload) =>
      application.trySend(to, payload) === 'accepted' ? undefined : application.send(to, payload),
    close: async () => {
      await Promise.all([sending.close(), taking.close()])
    },
  }
})

/** One lane of one session over the same byte streams. */
export const sessionInside: Subject = inside(async (onMessage) => {
  const taking = sessionsOf('receiver', rejectDial)
  taking.onSession = (session) => {
    session.handler = handlerOf(onMessage)
  }
  const sending = senderTo(taking)
  const lane = await laneToReceiver(sending)
  return {
    send: writerOf(lane),
    close: async () => {
      await Promise.all([sending.close(), taking.close()])
    },
  }
})
