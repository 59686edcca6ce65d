/** The upper bound for HTTP/2 in Node.js: one stream with manually framed messages. */
import { once } from 'node:events'
import { connect, createSecureServer, type ServerHttp2Stream } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { answerRequests, requesterOf } from './bare-requests.ts'
import { tlsOptionsOf } from './credentials.ts'
import { laneOf } from './duplex-lane.ts'
import { serveLanes } from './messages.ts'
import type { Subject } from './subject.ts'

/** The fastest settings found. */
const settings = { enablePush: false, initialWindowSize: 4 << 20, maxFrameSize: 1 << 18 }
const connectionWindowBytes = 64 << 20

export const limitH2: Subject = {
  serve: (directory, onMessage) =>
    serveLanes(
      onMessage,
      async (onLane) => {
        const options = await tlsOptionsOf(directory, 'receiver')
        const server = createSecureServer({ ...options, settings })
        server.on('session', (session) => session.setLocalWindowSize(connectionWindowBytes))
        server.on('stream', (stream: ServerHttp2Stream) => {
          stream.respond({ ':status': 200 })
          onLane(laneOf(stream))
        })
        await once(server.listen(0, '127.0.0.1'), 'listening')
        const { port } = server.address() as AddressInfo
        return { port, close: async () => void server.close() }
      },
      answerRequests,
    ),

  async connect(directory, port) {
    const options = await tlsOptionsOf(directory, 'sender')
    const session = connect(`https://127.0.0.1:${port}`, { ...options, settings })
    await once(session, 'connect')
    session.setLocalWindowSize(connectionWindowBytes)
    const stream = session.request({ ':method': 'POST', ':path': '/' }, { endStream: false })
    await once(stream, 'response')
    return requesterOf(laneOf(stream), async () => session.destroy())
  },
}
