import type { Logger } from '@nodosum/kernel'
import { errorFields } from '@nodosum/kernel/internal'
import { type CallOptions, callDuration } from '@nodosum/kernel/options/internal'
import type { DrainReport } from '@nodosum/messaging'
import { drainDeadlineMsDefault } from '@nodosum/messaging/internal'
import type { NodeConfig } from '../config/node-options.ts'
import type { Layers } from '../wiring/wire-layers.ts'
import { type CloseHookLayers, runCloseHooks } from './close-hooks.ts'
import {
  type ClosableApplication,
  closeServer,
  isServer,
  keepsPortOpen,
  serverForms,
  type WebServer,
} from './close-server.ts'

/** Options for a graceful shutdown. */
export interface DrainOptions {
  /** Deadline for the drain. Close hooks may run for 7 s beyond it. Default: 30,000 ms. */
  readonly deadlineMs?: number | undefined
  /**
   * This process's HTTP server, such as the result of Express's `app.listen()`, or a Fastify or Nest
   * application. It closes first, without losing a request, while the node is still usable. The framework's
   * close hooks run last, after the node's handlers have finished and its unfinished jobs are back in their
   * queues. An application without an HTTP server only needs a `close` method.
   */
  readonly server?: WebServer | ClosableApplication | undefined
  /**
   * How long the server keeps accepting requests after `readiness()` turns `draining`, so that load balancers
   * can react. At most half of `deadlineMs`. WebSockets and event streams are closed afterwards. Default:
   * 5,000 ms; 0 in profile development; less in a worker that is being replaced or has little time to stop.
   */
  readonly noticeMs?: number | undefined
}

export const drainOptions: CallOptions = new Map([
  ['deadlineMs', callDuration(0)],
  ['noticeMs', callDuration(0)],
  ['server', { takes: serverForms, accepts: isServer }],
])

const defaultNoticeMs = 5_000

/** How long a draining relay keeps forwarding while its peers move to another relay. */
const relayHandoffMs = 5_000

/** The nodes that `closeOnSignals` will close after their drain. */
export const signalledNodes: WeakSet<object> = new WeakSet()

type Drained = 'membership' | 'messaging' | 'jobs' | 'relays'

/** Runs a graceful shutdown up to the point of closing. It ends early if the node closes or `undone` aborts. */
export async function drain(
  layers: Pick<Layers, Drained | 'scheduler' | 'logger' | 'ports'> & CloseHookLayers,
  node: { readonly config: NodeConfig; readonly closed: Promise<unknown>; isClosing(): boolean },
  { deadlineMs = drainDeadlineMsDefault, server, noticeMs }: DrainOptions,
  undone: AbortSignal,
): Promise<DrainReport> {
  const { messaging, jobs, relays, scheduler, logger } = layers
  const isClosing = (): boolean => node.isClosing()
  const run = messaging.beginDrain({ deadlineMs, closed: node.closed, isClosing, undone })
  const { leftMs, ended } = run
  // Other drains can be undone, and have no server to wait for.
  if (server !== undefined || signalledNodes.has(node)) messaging.guests.drain('shutdown')
  const { worker } = layers.ports
  const noticeMaxMs = worker === undefined ? defaultNoticeMs : await worker.beginDrain(deadlineMs)
  if (server !== undefined) {
    const usualMs = node.config.profile === 'development' ? 0 : defaultNoticeMs
    const serverMs = leftMs() / 2
    const notice = Math.min(noticeMs ?? Math.min(usualMs, noticeMaxMs), serverMs)
    const timeoutMs = serverMs - notice
    const closing = closeServer(server, { noticeMs: notice, timeoutMs, scheduler, logger, ended })
    await logFailure(closing, logger)
  }
  let relayDeadlineMs = 0
  const report = await run.finishWork(
    () => (server === undefined ? signalledNodes.has(node) : !keepsPortOpen(server)),
    () => {
      relays?.topology.drain()
      relayDeadlineMs = scheduler.nowMs() + relayHandoffMs
    },
  )
  await run.waitWhile(
    () => relays !== null && relays.topology.forwarding > 0 && scheduler.nowMs() < relayDeadlineMs,
  )
  await runCloseHooks(server, layers, { node, leftMs, report })
  worker?.publish({ state: 'drained' })
  const { stored } = report()
  if (stored > 0 && !jobs.isStoreShared && !undone.aborted) {
    const message = `no other node took ${stored} jobs; they wait until a node starts with this data directory`
    logger.warn({ event: 'message.stranded', count: stored }, message)
  }
  return report()
}

/** Reverses a drain that has ended. */
export function undrain(layers: Pick<Layers, Drained | 'ports'>): void {
  layers.membership.undrain()
  layers.relays?.topology.undrain()
  layers.ports.worker?.publish({ state: 'ready' })
  // Last, because it calls the program's `away` listeners.
  layers.messaging.undrain()
}

/** Logs a failure to close the server, so that the drain can continue. */
async function logFailure(closing: Promise<void>, logger: Logger): Promise<void> {
  try {
    await closing
  } catch (error) {
    const fields = { event: 'task.failed', task: 'server', ...errorFields(error) }
    logger.error(fields, 'the HTTP server did not close properly')
  }
}
