/** etcd with three members, using its lock service over HTTP. Each change is persisted on two of them. */
import { Agent, request } from 'node:http'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePort } from '../../tools/test-support/src/free-ports.ts'
import type { Subject } from '../src/subject.ts'
import { startBroker } from './broker.ts'

/** Longer than a run. As with our locks, the lease makes a dead client's lock expire. */
const leaseS = 600

const base64 = (text: string): string => Buffer.from(text).toString('base64')

export const etcd: Subject = {
  async serve(directory) {
    const peers = await Promise.all(
      ['etcd-1', 'etcd-2', 'etcd-3'].map(async (name) => {
        return { name, url: `http://127.0.0.1:${await freePort()}` }
      }),
    )
    const cluster = peers.map(({ name, url }) => `${name}=${url}`).join()
    const members = await Promise.all(
      peers.map(({ name, url }) =>
        startBroker('etcd', (port) => {
          const client = `http://127.0.0.1:${port}`
          return [
            ...['--name', name, '--data-dir', join(directory, name)],
            ...['--listen-client-urls', client, '--advertise-client-urls', client],
            ...['--listen-peer-urls', url, '--initial-advertise-peer-urls', url],
            ...['--initial-cluster', cluster, '--log-level', 'error'],
          ]
        }),
      ),
    )
    return {
      address: members.map(({ port }) => port),
      async close() {
        for (const member of members) member.stop()
      },
    }
  },

  async connect(_directory, address) {
    const agent = new Agent({ keepAlive: true })
    const ports = address as readonly number[]
    let turn = 0
    /** Round-robin over the members, like etcd's own clients. */
    const call = (path: string, body: object): Promise<Record<string, string>> => {
      const port = ports[turn++ % ports.length]
      return new Promise((resolve, reject) => {
        const options = { host: '127.0.0.1', port, path, method: 'POST', agent }
        const sent = request(options, (response) => {
          let text = ''
          response.setEncoding('utf8')
          response.on('data', (part: string) => {
            text += part
          })
          response.once('error', reject)
          response.once('end', () => {
            if (response.statusCode === 200) resolve(JSON.parse(text))
            else reject(new Error(`etcd returned ${response.statusCode} for ${path}: ${text}`))
          })
        })
        sent.once('error', reject)
        sent.end(JSON.stringify(body))
      })
    }
    const granted = async (): Promise<string> => {
      for (let tries = 0; ; tries += 1) {
        try {
          return (await call('/v3/lease/grant', { TTL: leaseS })).ID as string
        } catch (error) {
          // Retry until the members have elected a leader.
          if (tries === 100) throw error
          await sleep(100)
        }
      }
    }
    const lease = await granted()
    return {
      async lock(name) {
        const { key } = await call('/v3/lock/lock', { name: base64(name), lease })
        await call('/v3/lock/unlock', { key })
      },
      async close() {
        agent.destroy()
      },
    }
  },
}
