/** NATS: a broker, and the official client. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import { tlsOptionsOf } from '../src/credentials.ts'
import type { Subject } from '../src/subject.ts'
import { startBroker } from './broker.ts'

/** `publish` never waits: `flush` keeps the client from buffering without a limit. */
const messagesPerFlush = 1_000

type Security = 'tls' | 'plain'

export async function openNats(
  directory: string,
  nodeId: string,
  address: unknown,
  security: Security,
): Promise<NatsConnection> {
  const tls = security === 'tls' ? await tlsOptionsOf(directory, nodeId) : undefined
  return connect({
    servers: String(address),
    // According to its documentation, this greatly improves request performance.
    noAsyncTraces: true,
    ...(tls === undefined ? {} : { tls }),
  })
}

/** @param host the address of the broker, which runs beside the receiver */
export function nats(security: Security, host = '127.0.0.1'): Subject {
  return {
    async serve(directory, onMessage) {
      const tlsArguments = security === 'tls' ? await tlsArgumentsIn(directory) : []
      const broker = await startBroker(
        'nats-server',
        (port) => [...['--addr', host, '--port', String(port)], ...tlsArguments],
        host,
      )
      const address = `${host}:${broker.port}`
      const connection = await openNats(directory, 'receiver', address, security)
      connection.subscribe('messages', { callback: onMessage })
      connection.subscribe('requests', {
        callback: (_error, message) => void message.respond(message.data),
      })
      await connection.flush()
      return {
        address,
        brokerPid: broker.pid,
        close: () => connection.close().finally(broker.stop),
      }
    },

    async connect(directory, address) {
      const connection = await openNats(directory, 'sender', address, security)
      let published = 0
      let flushed = Promise.resolve()
      return {
        send(payload) {
          connection.publish('messages', payload)
          published += 1
          if (published % messagesPerFlush !== 0) return undefined
          // Wait for the previous flush, so that sending overlaps with the current one.
          const before = flushed
          flushed = connection.flush()
          return before
        },
        request: (payload) => connection.request('requests', payload),
        close: () => connection.close(),
      }
    },
  }
}

export async function tlsArgumentsIn(directory: string): Promise<string[]> {
  const { cert, key, ca } = await tlsOptionsOf(directory, 'broker')
  const files = Object.entries({ tlscert: cert, tlskey: key, tlscacert: ca }).flatMap(
    ([option, pem]) => {
      const file = join(directory, `${option}.pem`)
      writeFileSync(file, pem, { mode: 0o600 })
      return [`--${option}`, file]
    },
  )
  return ['--tls', '--tlsverify', ...files]
}
