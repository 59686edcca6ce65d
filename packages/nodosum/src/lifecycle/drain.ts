import { errorFields, type Logger, listNames } from '@nodosum/kernel'
import type { DrainOptions, DrainReport } from '../api/node.ts'
import type { NodeConfig } from '../config/node-options.ts'
import type { Layers } from '../wiring/wire-layers.ts'
import { type CloseHookLayers, runCloseHooks } from './close-hooks.ts'
import { closeServer } from './close-server.ts'

export const defaultDeadlineMs = 30_000

const pollIntervalMs = 20
const defaultNoticeMs = 5_000

/** How long a draining relay keeps forwarding while its peers move to another relay. */
const relayHandoffMs = 5_000

/** How long jobs that were sent just before the drain may still start on this node. */
const lastStartsMs = 500

/** The time before the deadline that is kept for handing off the remaining jobs. */
const lastHandoffMs = 2_000

/** How long lock holders get to react to a drain before it logs their locks. */
const lockWarningMs = 1_000

/** The nodes that `closeOnSignals` will close after their drain. */
export const signalledNodes: WeakSet<object> = new WeakSet()

type Drained = 'membership' | 'messaging' | 'directory' | 'relays' | 'quorum'

/** Runs a graceful shutdown up to the point of closing. It ends early if the node closes or `undone` aborts. */
export async function drain(
  layers: Pick<Layers, Drained | 'scheduler' | 'logger' | 'ports'> & CloseHookLayers,
  node: { readonly config: NodeConfig; readonly closed: Promise<unknown>; isClosing(): boolean },
  { deadlineMs = defaultDeadlineMs, server, noticeMs }: DrainOptions,
  undone: AbortSignal,
): Promise<DrainReport> {
  const { membership, messaging, directory, relays, quorum, scheduler, logger } = layers
  const startedMs = scheduler.nowMs()
  const leftMs = (): number => Math.ceil(deadlineMs - (scheduler.nowMs() - startedMs))
  const isOver = (): boolean => leftMs() <= 0 || node.isClosing() || undone.aborted
  const ended = Promise.race([
    node.closed,
    new Promise((resolve) => undone.addEventListener('abort', resolve)),
  ])
  const pause = async (ms: number): Promise<void> => {
    const { promise, resolve } = Promise.withResolvers<void>()
    const timer = scheduler.after(Math.max(0, ms), resolve)
    await Promise.race([promise, ended])
    timer.cancel()
  }

  const inFlightAtStart = messaging.busy
  const droppedAtStart = messaging.work.dropped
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
  const startsEndMs = scheduler.nowMs() + Math.min(lastStartsMs, deadlineMs / 4)
  while (messaging.hasDueJobs && scheduler.nowMs() < startsEndMs && !isOver())
    await pause(pollIntervalMs)
  const reportHandover = messaging.states.watchHandover()
  membership.drain()
  directory.changed()
  if (!node.isClosing()) messaging.work.announce(leftMs())
  relays?.topology.drain()
  const relayDeadlineMs = Math.min(startedMs + deadlineMs, scheduler.nowMs() + relayHandoffMs)
  // Stop singletons in parallel with the rest of the drain; other nodes cannot take over until then.
  void quorum?.drain()
  let lockWarningAtMs = scheduler.nowMs() + Math.min(lockWarningMs, leftMs() / 2)
  const warnOfLocks = (): void => {
    if (scheduler.nowMs() < lockWarningAtMs || quorum?.isBusy !== true) return
    const names = quorum.snapshot().held.map(({ name }) => name)
    const locks = listNames(names)
    if (locks === '') return
    lockWarningAtMs = Number.POSITIVE_INFINITY
    const remedy = names.every((name) => name.includes('nodosum.schedule'))
      ? "a schedule's run keeps its lock until its handler returns"
      : 'release a lock when lease.stopSignal aborts'
    const message = `the drain is waiting for the release of ${locks}; ${remedy}`
    logger.warn({ event: 'lock.delays_drain', locks }, message)
  }
  const handOff = async (includesRunning: boolean): Promise<void> => {
    const handoff = messaging
      .handOverStored(isOver, includesRunning, leftMs)
      .catch((error: unknown) => {
        const fields = { event: 'store.failed', ...errorFields(error) }
        logger.error(fields, 'could not hand off stored messages to another node')
      })
    await Promise.race([handoff, node.closed])
  }
  const isBusy = (): boolean =>
    messaging.busy > 0 || messaging.states.isBusy || quorum?.isBusy === true
  const endsSubscriptions = (): boolean =>
    server === undefined ? signalledNodes.has(node) : !('keepPortOpen' in server)
  const awaitsPeers = (): boolean =>
    !undone.aborted && messaging.work.review(quorum?.isBusy === true, endsSubscriptions())
  const finishWork = async (spareMs: number): Promise<void> => {
    while ((awaitsPeers() || isBusy()) && leftMs() > spareMs && !isOver()) {
      warnOfLocks()
      await pause(Math.min(pollIntervalMs, leftMs()))
    }
  }
  const backlogMoved = handOff(false)
  await pause(Math.min(node.config.layers.messaging.drainNoticeMs, leftMs()))
  if (!undone.aborted && !node.isClosing()) messaging.drain()
  await backlogMoved
  await finishWork(Math.min(lastHandoffMs, deadlineMs / 4))
  // This moves the jobs that handlers have sent meanwhile, and those that will outlast the deadline.
  if (!undone.aborted) await handOff(true)
  await finishWork(0)
  const inFlightAtEnd = messaging.busy
  const hasFinished = !isBusy()
  if (!undone.aborted) messaging.work.finish()
  // Peers get their last replies, and those that are still finishing take over this node's keys.
  while ((awaitsPeers() || messaging.states.isBusy) && !isOver())
    await pause(Math.min(pollIntervalMs, leftMs()))
  const { lost, remaining } = reportHandover()
  const hasDropped = lost > 0 || messaging.work.dropped > droppedAtStart
  const complete = hasFinished && !hasDropped && !undone.aborted
  const isRelaying = (): boolean => relays !== null && relays.topology.forwarding > 0
  while (isRelaying() && scheduler.nowMs() < relayDeadlineMs && !isOver()) {
    await pause(pollIntervalMs)
  }
  const report = (): DrainReport => ({
    complete,
    durationMs: scheduler.nowMs() - startedMs,
    inFlightAtStart,
    inFlightAtEnd,
    stored: messaging.stored?.pending ?? 0,
    stateLost: lost + remaining,
  })
  await runCloseHooks(server, layers, { node, leftMs, report })
  worker?.publish({ state: 'drained' })
  const { stored } = report()
  if (stored > 0 && !messaging.isStoreShared && !undone.aborted) {
    const message = `no other node took ${stored} jobs; they wait until a node starts with this data directory`
    logger.warn({ event: 'message.stranded', count: stored }, message)
  }
  return report()
}

/** Reverses a drain that has ended. */
export function undrain(layers: Pick<Layers, Drained | 'ports'>): void {
  layers.membership.undrain()
  layers.directory.changed()
  layers.relays?.topology.undrain()
  layers.quorum?.undrain()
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
