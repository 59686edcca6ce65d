/** NATS JetStream: a broker that keeps messages in files until they are handled. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { AckPolicy, jetstream, jetstreamManager, RetentionPolicy } from '@nats-io/jetstream'
import type { Subject } from '../src/subject.ts'
import { startBroker } from './broker.ts'
import { openNats, tlsArgumentsIn } from './nats.ts'

const stream = 'stored'

export const natsJetstream: Subject = {
  async serve(directory, onMessage) {
    const files = join(directory, 'jetstream')
    mkdirSync(files)
    const tlsArguments = await tlsArgumentsIn(directory)
    const broker = await startBroker('nats-server', (port) => [
      ...['--addr', '127.0.0.1', '--port', String(port)],
      ...['--jetstream', '--store_dir', files, ...tlsArguments],
    ])
    const address = `127.0.0.1:${broker.port}`
    const connection = await openNats(directory, 'receiver', address, 'tls')
    const manager = await jetstreamManager(connection)
    await manager.streams.add({
      name: stream,
      subjects: [stream],
      // Handled messages are deleted.
      retention: RetentionPolicy.Workqueue,
    })
    await manager.consumers.add(stream, { durable_name: stream, ack_policy: AckPolicy.Explicit })
    const consumer = await jetstream(connection).consumers.get(stream, stream)
    await consumer.consume({
      callback: (message) => {
        onMessage()
        message.ack()
      },
    })
    return {
      address,
      brokerPid: broker.pid,
      close: () => connection.close().finally(broker.stop),
    }
  },

  async connect(directory, address) {
    const connection = await openNats(directory, 'sender', address, 'tls')
    const client = jetstream(connection)
    return {
      store: (payload) => client.publish(stream, payload),
      close: () => connection.close(),
    }
  },
}
