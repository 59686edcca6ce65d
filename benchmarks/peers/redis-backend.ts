/** Pub/sub, the Socket.IO adapter and the rate-limit store on Redis, with mutual TLS. */
import { createAdapter } from '@socket.io/redis-adapter'
import { RedisStore } from 'rate-limit-redis'
import { createClient } from 'redis'
import { tlsOptionsOf } from '../src/credentials.ts'
import type { OpenBackend } from '../src/redis/backend.ts'

export const openRedis: OpenBackend = async ({ name, directory, port }, fail) => {
  const tls = await tlsOptionsOf(directory, name)
  // The client pipelines the commands of an event loop turn. Its default timeout costs a timer per command.
  const connect = () =>
    createClient({
      socket: { host: '127.0.0.1', port, tls: true, ...tls },
      commandOptions: { timeout: 0 },
    })
      .on('error', fail)
      .connect()
  const [client, subscriber] = await Promise.all([connect(), connect()])
  return {
    waitForServers: async () => undefined,
    publish: (room, event) => client.publish(room, JSON.stringify(event)),
    subscribe: (room, handle) => subscriber.subscribe(room, (json) => handle(JSON.parse(json))),
    publishBytes: (room, bytes) => client.publish(room, bytes),
    subscribeBytes: (room, handle) => subscriber.subscribe(room, handle, true),
    // The types of the two installs of socket.io-adapter differ in their private fields.
    createSocketIoAdapter: async () => createAdapter(client, subscriber) as never,
    async createLimitStore(windowMs) {
      const store = new RedisStore({ sendCommand: (...args: string[]) => client.sendCommand(args) })
      await store.init({ windowMs } as Parameters<RedisStore['init']>[0])
      return store
    },
  }
}
