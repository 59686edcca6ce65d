/**
 * A process under load: `load-process.ts <settings as JSON>`. Its nodes start in sequence and journal their
 * views. The first node sends on command and journals every message.
 */
import type { Node, NodeOptions } from 'nodosum'
import { answerParent } from '../child.ts'
import type { MemberSettings } from '../cluster/member-settings.ts'
import { recordedNode } from '../cluster/recorded-node.ts'
import { block } from '../delivery/handler-faults.ts'
import { countersOf, RecordedCalls, untilDelivered } from '../delivery/recorded-calls.ts'
import { dispatch, type OrderOf } from '../orders.ts'
import { answerAround, askAround, askEverybody, countLinks } from './ask-around.ts'
import { Chapters } from './chapters.ts'
import { idOfLarge } from './large-payload.ts'
import {
  broadcastAll,
  type Carry,
  carry,
  type Offer,
  offer,
  type SendLarge,
  sendLarge,
} from './make-load.ts'

/** Settings of a process under load. Only its first node sends and receives, if any does. */
export interface LoadSettings extends MemberSettings {
  readonly isLoaded: boolean
  readonly layers: NodeOptions['layers']
  /** How long each request and message blocks the event loop of its receiver. */
  readonly workMs: number
}

export type LoadOrder = OrderOf<typeof commands & ReturnType<typeof loadCommands>>

const settings = JSON.parse(process.argv[2] ?? '{}') as LoadSettings
const application = 'load'
/** How long messages in flight may take at the end. */
const restMs = 15_000

/** Interval between node starts, whether or not the previous node has joined. */
const apartMs = 100

const nodes: Node[] = await Promise.all(
  settings.nodes.map(async (place, at) => {
    await new Promise((resolve) => setTimeout(resolve, at * apartMs))
    const node = await recordedNode(place, settings, { layers: settings.layers })
    if (node === null) throw new Error(`${place.nodeId} failed to start; see its journal`)
    return node
  }),
)
for (const node of nodes) answerAround(node)
const [first] = nodes
if (first === undefined) throw new Error('a process has at least one node')

const commands = {
  'ask-around': (order: { perSecond: number; forMs: number }) => askAround(nodes, order),
  'ask-everybody': ({ timeoutMs }: { timeoutMs: number }) => askEverybody(nodes, timeoutMs),
  'count-links': () => countLinks(nodes),
  /** Returns milliseconds. */
  'processor-time': () => {
    const { user, system } = process.cpuUsage()
    return (user + system) / 1_000
  },
}

function loadCommands(node: Node) {
  const load = node.application(application)
  const journals = new Chapters(settings.directory, node.id)
  const calls = new RecordedCalls({
    application: load,
    nodeId: node.id,
    journalOf: (id) => journals.of(id),
    handledClass: 'bulk',
  })
  const handle = (payload: unknown, messageId: string): string => {
    const id = payload instanceof Uint8Array ? idOfLarge(payload) : String(payload)
    journals.of(id).started(messageId, id)
    if (settings.workMs > 0) block(settings.workMs)
    return id
  }
  load.onMessage((payload, { messageId }) => void handle(payload, messageId))
  load.onRequest((payload, { messageId }) => handle(payload, messageId))
  node.on('undelivered', ({ messageId, to, code }) =>
    journals.latest.undelivered(messageId, to, code),
  )
  let ceasing = new AbortController()

  return {
    carry: (order: Carry) => carry(calls, order),
    offer: (order: Offer) => offer(calls, order, ceasing.signal),
    /** Ends an offer early. */
    cease: () => {
      ceasing.abort()
      ceasing = new AbortController()
    },
    'send-large': (order: SendLarge) => sendLarge(calls, order),
    broadcast: ({ forMs }: { forMs: number }) => broadcastAll(calls, forMs),
    rest: async () => {
      await calls.settled()
      await untilDelivered(node, application, restMs)
      return countersOf(node, application)
    },
    close: async () => {
      await calls.settled()
      journals.close(load.nodes())
      await node.close()
    },
  }
}

answerParent(dispatch({ ...commands, ...(settings.isLoaded && loadCommands(first)) }))
