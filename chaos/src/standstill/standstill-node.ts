/**
 * A node that blocks its event loop on command: `standstill-node.ts <node id> <directory> <options>`. It
 * continuously sends numbered messages to every member that runs the application, and counts received
 * messages independently of Nodosum.
 */
import { createNode, isNodosumError, type NodeOptions } from 'nodosum'
import { answerParent } from '../child.ts'
import { block } from '../delivery/handler-faults.ts'
import { developmentOptions } from '../member-options.ts'

/** Commands for the node. */
export type Order =
  | { readonly order: 'stand-still'; readonly forMs: number }
  /** Stops sending; responds once every send has its outcome. */
  | { readonly order: 'finish' }
  | { readonly order: 'report' }

/** Response to `report`. */
export interface Report {
  readonly sent: Readonly<Record<string, number>>
  /** Error codes of accepted messages that were lost or have an unknown outcome. */
  readonly undelivered: readonly string[]
  /** Rejected sends by code: a member that stalls for long is declared failed. */
  readonly refused: Readonly<Record<string, number>>
  readonly received: Readonly<Record<string, { readonly count: number; readonly gaps: number }>>
}

const [nodeId = '', directory = '', options = '{}'] = process.argv.slice(2)
const node = await createNode({
  ...developmentOptions(nodeId, directory),
  ...(JSON.parse(options) as Partial<NodeOptions>),
})
const application = node.application('counting')
const sent: Record<string, number> = {}
const received: Record<string, { count: number; gaps: number }> = {}
const undelivered: string[] = []
const refused: Record<string, number> = {}
let isFinishing = false

application.onMessage((number, { from }) => {
  received[from] ??= { count: 0, gaps: 0 }
  const journal = received[from]
  if (number !== journal.count) journal.gaps += 1
  journal.count += 1
})
node.on('undelivered', ({ code }) => undelivered.push(code))

/** Sends in order. Each send waits only for buffer space, so many are in flight. */
async function sendTo(to: string): Promise<void> {
  for (let number = 0; !isFinishing;) {
    try {
      await application.send(to, number)
      number += 1
      sent[to] = number
    } catch (error) {
      const code = isNodosumError(error) ? error.code : String(error)
      refused[code] = (refused[code] ?? 0) + 1
    }
    await new Promise((resolve) => setTimeout(resolve, 1))
  }
}

const peers = new Map<string, Promise<void>>()
setInterval(() => {
  for (const peer of application.nodes()) {
    if (peer !== nodeId && !peers.has(peer)) peers.set(peer, sendTo(peer))
  }
}, 20)

async function handleCommand(order: Order): Promise<Report | null> {
  if (order.order === 'report') return { sent, undelivered, refused, received }
  if (order.order === 'stand-still') block(order.forMs)
  else {
    isFinishing = true
    await Promise.all(peers.values())
  }
  return null
}

answerParent(handleCommand)
