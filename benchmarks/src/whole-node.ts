/** Full nodes, as created by `createNode`. */
import { fork } from 'node:child_process'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Node, NodeOptions } from 'nodosum'
import { z } from 'zod'
import { identityOf } from './credentials.ts'
import type { Subject } from './subject.ts'

type Transport = 'auto' | 'quic' | 'h2'
type Nodosum = typeof import('nodosum')

const Note = z.object({ id: z.number(), sku: z.string(), text: z.string() })
/** The encoded size of a note, without its text. */
const noteBytes = 28

/** A short Prometheus scrape interval. */
const scrapeEveryMs = 1_000

/** The monitoring load on both nodes during the run: Prometheus or an open dashboard. */
export type Monitor = 'prometheus' | 'dashboard'

interface NodeSettings {
  /** The folder of another version of the package `nodosum`. */
  readonly release?: string | undefined
  readonly monitor?: Monitor
  /** This process's address on a link; without it, the nodes use loopback. */
  readonly host?: string | undefined
}

/** The receiver's address. Nodes on loopback find each other through their directory instead. */
interface Invitation {
  readonly seed: string
  readonly gossipKey: string
}

/** Each end of a link has a network namespace to itself, so the port is free. */
const linkPort = 6969

export function nodesOver(
  transport: Transport,
  { release, monitor, host }: NodeSettings = {},
): Subject {
  const load = async (): Promise<Nodosum> => {
    if (release === undefined) return import('nodosum')
    // The package's exports choose its sources or its build, as they do for the workspace's.
    const entry = createRequire(join(release, 'package.json')).resolve('nodosum')
    return import(pathToFileURL(entry).href)
  }
  const contractOf = ({ contract, request }: Nodosum) =>
    contract('benchmark-notes', { echo: request({ input: Note, output: Note }) })
  const optionsOf = async (
    directory: string,
    nodeId: string,
    { seed, gossipKey }: Invitation,
  ): Promise<NodeOptions> => ({
    cluster: 'benchmark',
    nodeId,
    transport,
    dataDirectory: join(directory, nodeId),
    join: { alone: nodeId === 'receiver' },
    ...(monitor === 'dashboard' ? { admin: { port: 0 } } : {}),
    ...(host === undefined
      ? {
          profile: 'development',
          developmentDirectory: directory,
          // Open-loop load continues during the receiver's GC pauses. At 100,000 requests per second, the
          // default queue of 1,024 fills in 10 ms.
          layers: { messaging: { requestQueueMax: 65_536 } },
        }
      : {
          listen: { host, port: linkPort },
          discovery: { seeds: [seed] },
          identity: await identityOf(directory, nodeId),
          gossipKeys: [gossipKey],
          logLevel: 'error',
        }),
  })

  /** Starts monitoring and returns a function that stops it. */
  const startMonitoring = ({ metricsText }: Nodosum, node: Node): (() => void) => {
    if (monitor === undefined) return () => undefined
    if (monitor === 'dashboard') {
      const reader = fork(join(import.meta.dirname, 'admin-reader.ts'), [node.adminUrl ?? ''])
      return () => void reader.kill()
    }
    const timer = setInterval(() => void metricsText(node), scrapeEveryMs)
    return () => clearInterval(timer)
  }

  return {
    async serve(directory, onMessage) {
      const nodosum = await load()
      const invitation = { seed: `${host}:${linkPort}`, gossipKey: nodosum.generateGossipKey() }
      const node: Node = await nodosum.createNode({
        ...(await optionsOf(directory, 'receiver', invitation)),
        applications: [contractOf(nodosum).implement({ echo: (note) => note })],
      })
      node
        .application('benchmark')
        .onMessage(onMessage)
        .onRequest((payload) => payload)
      // With the default of 5, the case would measure the round trip of a slot. JetStream's consumer has 1,000.
      node.application('stored').onMessage(onMessage).configure({ handlerConcurrencyMax: 256 })
      const stopMonitoring = startMonitoring(nodosum, node)
      return {
        address: invitation,
        close: () => {
          stopMonitoring()
          return node.close()
        },
      }
    },

    async connect(directory, address) {
      const nodosum = await load()
      const node = await nodosum.createNode(
        await optionsOf(directory, 'sender', address as Invitation),
      )
      const stopMonitoring = startMonitoring(nodosum, node)
      const application = node.application('benchmark')
      const stored = node.application('stored')
      const notes = contractOf(nodosum)
      const to = 'receiver'
      let text = ''
      const noteOf = (bytes: number): z.infer<typeof Note> => {
        const length = bytes - noteBytes
        // Build a flat string, like real payloads: `repeat` returns a rope that V8 has to flatten.
        if (text.length !== length) text = Buffer.alloc(length, 'x').toString()
        return { id: 1, sku: 'tea', text }
      }
      return {
        send: (payload) =>
          application.trySend(to, payload) === 'accepted'
            ? undefined
            : application.send(to, payload),
        request: (payload) => application.request(to, payload),
        store: (payload) => stored.send(to, payload, { guarantee: 'at-least-once' }),
        requestObject: (bytes) => application.request(to, noteOf(bytes)),
        call: (bytes) => node.request(notes.echo, noteOf(bytes), { to }),
        close: () => {
          stopMonitoring()
          return node.close()
        },
      }
    },
  }
}
