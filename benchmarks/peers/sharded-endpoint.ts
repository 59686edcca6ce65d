/** Socket.IO's sharded Redis adapter under keyed traffic. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createShardedAdapter } from '@socket.io/redis-adapter'
import { createClient } from 'redis'
import type { Endpoint, Open, Setup } from '../src/everyday/endpoint.ts'
import { roomChannel } from '../src/everyday/room-channel.ts'
import { startBroker } from './broker.ts'

async function startServer({ directory, host, tls }: Setup): Promise<Endpoint['broker']> {
  const pems = { cert: tls.cert, key: tls.key, 'ca-cert': tls.ca }
  const files = Object.entries(pems).flatMap(([name, pem]) => {
    const file = join(directory, `${name}.pem`)
    writeFileSync(file, pem, { mode: 0o600 })
    return [`--tls-${name}-file`, file]
  })
  const settings = ['--bind', host, '--port', '0', '--dir', directory, '--save', '', ...files]
  const argumentsFor = (port: number) => [...settings, '--tls-port', String(port)]
  const { port, pid } = await startBroker('redis-server', argumentsFor, host)
  return { port, pid }
}

const unsupported = () => Promise.reject(new Error('the sharded adapter has only rooms'))

export const open: Open = async (setup) => {
  const broker = setup.broker ?? (await startServer(setup))
  const tls = { ...setup.tls, checkServerIdentity: () => undefined }
  return {
    broker,
    request: unsupported,
    message: unsupported,
    publish: unsupported,
    async channel(_kind, onProblem) {
      // The client's default timeout costs a timer per command.
      const connect = () =>
        createClient({
          socket: { host: setup.host, port: broker?.port, tls: true, ...tls },
          commandOptions: { timeout: 0 },
        })
          .on('error', onProblem)
          .connect()
      const [client, subscriber] = await Promise.all([connect(), connect()])
      // The types of the two installs of socket.io-adapter differ in their private fields.
      const adapter = createShardedAdapter(client, subscriber, { subscriptionMode: 'dynamic' })
      return { ...roomChannel(adapter as never), flush: () => subscriber.ping() }
    },
  }
}
