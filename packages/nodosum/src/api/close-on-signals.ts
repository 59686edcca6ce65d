import { constants } from 'node:os'
import { types } from 'node:util'
import { isNodosumError, NodosumError, silentLogger } from '@nodosum/kernel'
import { within } from '@nodosum/kernel/internal'
import { systemScheduler } from '@nodosum/kernel/node'
import { checkCallOptions, described } from '@nodosum/kernel/options/internal'
import { drainDeadlineMsDefault } from '@nodosum/messaging/internal'
import {
  type ClosableApplication,
  closeServer,
  hasCloseHooks,
  isServer,
  serverForms,
} from '../lifecycle/close-server.ts'
import { type DrainOptions, drainOptions, signalledNodes } from '../lifecycle/drain.ts'
import { isNextServer, NextServer, warnOfUnknownNextServer } from '../lifecycle/next-server.ts'
import type { Node } from './node.ts'

const signals = ['SIGTERM', 'SIGINT'] as const

/** The OS ignores unhandled signals for PID 1, such as a container's main process. */
const isPid1 = process.pid === 1

/** The time after the drain's deadline for close hooks, and for closing the node. */
const closingMs = 10_000

/**
 * Drains and closes the node on SIGTERM or SIGINT, then re-raises the signal. As PID 1 it exits with 143 or
 * 130 instead. A second signal exits immediately, and so does the process 10 s after the drain's deadline.
 * If the process has other listeners for the signal, exiting is left to them. SIGUSR2, which nodemon sends, also drains the node unless it has another listener.
 *
 * After a fatal failure of the node, it closes the server, and the process exits with 1 within 5 s.
 *
 * In a Next.js server it finds the HTTP server itself, and defers the existing listeners until the node has
 * closed.
 *
 * @param options passed to `node.drain`. With `server`, the HTTP server closes first, without losing a
 * request, and the application's close hooks run last
 * @returns a function that removes the signal handlers, and cancels the exit after a failure
 * @throws `CONFIG_INVALID` if `node` is not a node, for example if `createNode` was not awaited, or a time is invalid
 */
export function closeOnSignals(node: Node, options: DrainOptions = {}): () => void {
  if (typeof (node as Partial<Node> | undefined)?.drain !== 'function') {
    const given = types.isPromise(node) ? 'a Promise: await createNode(…) first' : described(node)
    const message = `closeOnSignals(node) takes a node, not ${given}`
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
  }
  const { server, noticeMs } = options
  const deadlineMs = options.deadlineMs ?? drainDeadlineMsDefault
  if (server !== undefined && !isServer(server)) {
    const message = `closeOnSignals(node, { server }) takes ${serverForms}, not ${described(server)}`
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
  }
  checkCallOptions('closeOnSignals(node, options)', { deadlineMs, noticeMs }, drainOptions)
  const next = isNextServer() ? new NextServer(signals) : null
  if (next === null && server === undefined) warnOfUnknownNextServer()
  let started = false
  const handler = (signal: NodeJS.Signals): void => {
    if (started) return finish(signal)
    started = true
    signalledNodes.add(node)
    // PM2 also sends SIGINT, and its logs must stay JSON.
    if (signal === 'SIGINT' && process.stderr.isTTY)
      process.stderr.write(`\nDraining ${node.id}; press Ctrl-C again to stop waiting\n`)
    const closed = node
      .drain({ deadlineMs, server: server ?? next?.server, noticeMs })
      .catch(() => undefined)
      .then(() => node.close())
      .catch(() => undefined)
    void within(systemScheduler(), deadlineMs + closingMs, closed).then(() => finish(signal))
  }
  // A repeated SIGUSR2 does not cut the drain short, because nodemon may send two for one restart.
  const releaseRestart = isPid1 ? null : onRestartSignal((signal) => started || handler(signal))
  const release = (): void => {
    releaseRestart?.()
    for (const signal of signals) process.removeListener(signal, handler)
    next?.release()
  }
  const finish = (signal: NodeJS.Signals): void => {
    release()
    // Other listeners also received the signal, and they decide when to exit.
    if (process.listenerCount(signal) > 0) return next?.forward(signal)
    if (isPid1) process.exit(128 + constants.signals[signal])
    process.kill(process.pid, signal)
  }
  for (const signal of signals) process.on(signal, handler)
  let isStopped = false
  let cancelExit: (() => void) | undefined
  void node.closed.then(({ error }) => {
    if (started || isStopped) return
    if (!isPid1) release()
    // A test cluster that kills a node must not end the process of the test.
    if (error !== null && !isNodosumError(error, 'ERR_NODOSUM_SHUT_DOWN'))
      cancelExit = exitAfterFailure(server ?? next?.server)
  })
  return () => {
    isStopped = true
    cancelExit?.()
    release()
  }
}

const ownListeners = new WeakSet<object>()

/**
 * Calls back on a SIGUSR2 that would otherwise have ended the process. nodemon restarts a program with that signal,
 * but programs also use it to reopen logs or to write a report.
 *
 * @returns a function that removes the listener
 */
function onRestartSignal(callback: (signal: NodeJS.Signals) => void): () => void {
  const release = (): void => void process.removeListener('SIGUSR2', listener)
  const listener = (): void => {
    if (process.listeners('SIGUSR2').every((one) => ownListeners.has(one))) callback('SIGUSR2')
    // Libraries such as signal-exit end the process only if they find no other listener, so ours goes first.
    else release()
  }
  ownListeners.add(listener)
  if (process.platform !== 'win32') process.prependListener('SIGUSR2', listener)
  return release
}

/** The time for open requests, close hooks and the program's own reaction, such as an error report. */
const graceMs = 5_000

/**
 * Ends a process whose node has failed, because its caches no longer learn of changes. Returns a function that
 * cancels what has not happened yet.
 */
function exitAfterFailure(server: ClosableApplication | undefined): () => void {
  // A turn later, so that a program that awaits `node.closed` can cancel first.
  let timer = setTimeout(() => {
    process.exitCode ||= 1
    timer = setTimeout(() => process.exit(), graceMs).unref()
    // The process exits whether or not this succeeds.
    if (server !== undefined) close(server).catch(() => undefined)
  })
  return () => clearTimeout(timer)
}

async function close(server: ClosableApplication): Promise<void> {
  await closeServer(server, {
    noticeMs: 0,
    timeoutMs: graceMs / 2,
    scheduler: systemScheduler(),
    logger: silentLogger,
    ended: new Promise(() => undefined),
  })
  if (hasCloseHooks(server)) await server.close()
}
