import { Server } from 'node:net'
import type { Logger, Scheduler } from '@nodosum/kernel'
import { within } from '@nodosum/kernel/internal'
import { LongLivedConnections, watchOpenRequests } from './long-lived-connections.ts'

/** An HTTP server, from `createServer()` of node:http or node:https, or from Express's `app.listen()`. */
export interface HttpServer {
  keepAliveTimeout: number
  close(done?: (error?: Error) => void): unknown
  closeAllConnections(): void
  prependListener(
    event: 'request',
    listener: (
      request: { readonly httpVersionMajor: number },
      response: { setHeader(name: string, value: string): unknown },
    ) => void,
  ): unknown
}

/** A framework that wraps a server, such as Fastify. Its `close` also runs its hooks. */
export interface WebFramework {
  readonly server: HttpServer
  close(): unknown
}

/** A Nest application. Its `close` also runs its hooks. */
export interface NestApplication {
  getHttpServer(): HttpServer
  close(): unknown
}

/** A server that `node.drain` and `closeOnSignals` can close. */
export type WebServer = HttpServer | WebFramework | NestApplication

/** An application without an HTTP server, such as a Nest application context. Its `close` runs its hooks. */
export interface ClosableApplication {
  /**
   * For an application that serves clients until its `close` closes the port. The drain first awaits this, instead of
   * closing the port, and subscriptions go on until the node closes.
   *
   * @param noticeMs how long the port should stay open at least
   * @param timeoutMs how long requests may take after that
   */
  keepPortOpen?(noticeMs: number, timeoutMs: number): unknown
  /** The HTTP server of an application whose `close` closes the port. The drain looks after its connections. @internal */
  readonly openPort?: OpenPort
  close(): unknown
}

/** A port that stays open during the close hooks. @internal */
interface OpenPort {
  readonly server: HttpServer & {
    readonly listening: boolean
    once(event: 'close', listener: () => void): unknown
  }
  /** Resolves when the application is about to close the port. */
  readonly closing: Promise<void>
}

interface CloseOptions {
  readonly noticeMs: number
  readonly timeoutMs: number
  readonly scheduler: Pick<Scheduler, 'after' | 'immediate' | 'nowMs'>
  readonly logger: Pick<Logger, 'warn'>
  /** Ends all waiting. */
  readonly ended: Promise<unknown>
}

/** Describes the accepted values in error messages. */
export const serverForms =
  'an HTTP server, such as the result of createServer() or app.listen(), or a Fastify or Nest application, or another object with close()'

/** Keep-alive timeout while the server is closing. */
const idleMs = 1_000

/** How often a closing server is searched for long-lived connections. */
const sweepMs = 200

/**
 * Checks whether `closeServer` accepts the value. An Express app does not qualify, but the result of its
 * `listen` does.
 */
export function isServer(value: unknown): value is ClosableApplication {
  if (typeof (value as Partial<ClosableApplication> | null)?.close !== 'function') return false
  const inner = serverOf(value as ClosableApplication)
  // A TCP or HTTP/2 server would otherwise pass for an application, and accept requests throughout the drain.
  return isHttpServer(inner) || !(inner instanceof Server)
}

/** Whether `close` runs an application's hooks, as opposed to closing a bare HTTP server. */
export function hasCloseHooks(given: ClosableApplication): boolean {
  return serverOf(given) !== given || !isHttpServer(given)
}

/** Whether the application serves clients until its close hooks have run. */
export function keepsPortOpen(given: ClosableApplication): boolean {
  return 'keepPortOpen' in given || 'openPort' in given
}

function serverOf(given: WebServer | ClosableApplication): unknown {
  if ('getHttpServer' in given) return given.getHttpServer()
  return 'server' in given ? given.server : given
}

function isHttpServer(value: unknown): value is HttpServer {
  return typeof (value as Partial<HttpServer> | null)?.closeAllConnections === 'function'
}

/**
 * Closes a server without losing a request. It keeps accepting requests for `noticeMs`, so that load
 * balancers can react, and closes each connection after its next response, so that clients reconnect
 * elsewhere. It then stops listening, ends WebSockets and event streams, and gives in-flight requests
 * `timeoutMs` to finish. It does nothing for an application without an HTTP server.
 *
 * With `openPort`, it resolves when the requests that were open at the end of the notice have finished, and ends
 * the connections when the application closes the port.
 */
export async function closeServer(
  given: ClosableApplication,
  options: CloseOptions,
): Promise<void> {
  const { noticeMs, timeoutMs, scheduler, ended } = options
  if (given.keepPortOpen) {
    const announced = Promise.race([given.keepPortOpen(noticeMs, timeoutMs), ended])
    return void (await within(scheduler, noticeMs + timeoutMs, announced))
  }
  const server = given.openPort?.server ?? serverOf(given)
  if (!isHttpServer(server)) return
  server.prependListener('request', (request, response) => {
    // HTTP/2 has no `Connection` header.
    if (request.httpVersionMajor < 2) response.setHeader('Connection', 'close')
  })
  server.keepAliveTimeout = idleMs
  if (given.openPort) void endConnectionsLater(given.openPort, options)
  const untilMs = scheduler.nowMs() + noticeMs + timeoutMs
  await within(scheduler, Math.max(0, noticeMs), ended)
  if (given.openPort) return finishOpenRequests(server, untilMs, options)
  const closed = new Promise((resolve) => void server.close(resolve))
  await endConnections(server, Promise.race([closed, ended]), untilMs, options)
}

/** Waits only for the requests that are open now, since a port that stays open may never be without one. */
async function finishOpenRequests(
  server: HttpServer,
  untilMs: number,
  { scheduler, ended }: CloseOptions,
): Promise<void> {
  const hasOpenRequests = watchOpenRequests(server)
  const hasEnded = ended.then(() => true)
  while (hasOpenRequests() && scheduler.nowMs() < untilMs)
    if (await within(scheduler, Math.min(sweepMs, untilMs - scheduler.nowMs()), hasEnded)) return
}

/** The application waits for every connection when it closes the port, even if the node has closed by then. */
async function endConnectionsLater(port: OpenPort, options: CloseOptions): Promise<void> {
  const { server, closing } = port
  const { scheduler, timeoutMs } = options
  const closed = new Promise((resolve) => void server.once('close', () => resolve(true)))
  await closing
  // The application may have to close other things first, and clients can reconnect until it stops listening.
  const longLived = new LongLivedConnections(server)
  do {
    if (await within(scheduler, sweepMs, closed)) return
    longLived.end(scheduler.nowMs())
  } while (server.listening)
  await endConnections(server, closed, scheduler.nowMs() + timeoutMs, options)
}

/** Ends the long-lived connections of a server that has stopped listening, and cuts off the others at `untilMs`. */
async function endConnections(
  server: HttpServer,
  closed: Promise<unknown>,
  untilMs: number,
  { timeoutMs, scheduler, logger }: CloseOptions,
): Promise<void> {
  const done = closed.then(() => true)
  const wait = (ms: number): Promise<boolean | null> =>
    within(scheduler, Math.max(0, Math.min(sweepMs, ms)), done)
  const longLived = new LongLivedConnections(server)
  // Even without a notice period, broadcasts that are in flight should still reach the clients.
  await wait(timeoutMs / 2)
  let isDone: boolean | null
  do {
    longLived.end(scheduler.nowMs())
    isDone = await wait(untilMs - scheduler.nowMs())
  } while (!isDone && scheduler.nowMs() < untilMs)
  // This also shows if a version of Node.js lacks the fields by which long-lived connections are found.
  if (!isDone) {
    const message = `the HTTP server still had open connections ${Math.round(timeoutMs)} ms after it stopped listening, so they are cut off; raise deadlineMs, or end them before the drain`
    logger.warn({ event: 'server.cut_off' }, message)
  }
  server.closeAllConnections()
  longLived.destroy()
}
