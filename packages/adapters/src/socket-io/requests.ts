import { AsyncResource } from 'node:async_hooks'
import { randomUUID } from 'node:crypto'
import { NodosumError } from 'nodosum'
import type { Channel } from './channel.ts'
import type { Command, Reply } from './messages.ts'

const pendingMax = 100_000

/** How often waiting requests check for servers that have died or left. */
const sweepIntervalMs = 100

interface Request {
  /** The number of replies that each node still owes. */
  readonly owed: Map<string, number>
  /** The nodes that have sent their first reply. */
  readonly started: Set<string>
  /** The nodes that failed or restarted while they owed a reply. */
  readonly failed: Set<string>
  readonly maySkipFailed: () => boolean
  readonly onReply: (reply: Reply) => void
  /** The caller's async context. A reply may arrive in a batch with the headers of another caller. */
  readonly scope: AsyncResource
  readonly resolve: () => void
  readonly reject: (error: unknown) => void
}

/** Sends commands to all other servers and collects their replies. */
export class Requests {
  readonly #channel: Channel
  readonly #pending = new Map<string, Request>()
  #sweeper: NodeJS.Timeout | undefined

  constructor(channel: Channel) {
    this.#channel = channel
  }

  /**
   * Resolves when all servers have replied. A server that is gone replies `absent`. Throws synchronously only
   * if the command cannot be encoded.
   *
   * @param maySkipFailed while it returns false, a failed server still owes its reply
   */
  send(
    command: Command,
    timeoutMs: number,
    onReply: (reply: Reply) => void,
    maySkipFailed: () => boolean = () => true,
  ): Promise<void> {
    if (this.#pending.size >= pendingMax) {
      const message = `${pendingMax} Socket.IO requests are waiting for replies; send fewer at once`
      return Promise.reject(new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message))
    }
    const requestId = randomUUID()
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    this.#channel.send({ ...command, requestId }, { onFailure: reject })
    const owed = new Map<string, number>()
    this.#pending.set(requestId, {
      owed,
      started: new Set(),
      failed: new Set(),
      maySkipFailed,
      onReply,
      scope: new AsyncResource('SocketIoRequest'),
      resolve,
      reject,
    })
    this.#channel.recipients().then((nodes) => {
      for (const id of nodes) owed.set(id, 1)
      if (owed.size === 0) resolve()
    }, reject)
    const timer = setTimeout(() => reject(timedOut([...owed.keys()], timeoutMs)), timeoutMs)
    this.#sweeper ??= setTimeout(() => this.#sweep(), sweepIntervalMs).unref()
    return promise.finally(() => {
      clearTimeout(timer)
      this.#pending.delete(requestId)
    })
  }

  receive(requestId: string, from: string, reply: Reply): void {
    const request = this.#pending.get(requestId)
    const owed = request?.owed.get(from)
    if (request === undefined || owed === undefined) return
    if (reply.kind === 'error') {
      const message = `Socket.IO server on "${from}" failed: ${reply.reason}`
      request.reject(new NodosumError('ERR_NODOSUM_REMOTE_ERROR', message))
      return
    }
    request.started.add(from)
    const left = reply.kind === 'clients' ? reply.count : owed - 1
    if (left === 0) request.owed.delete(from)
    else request.owed.set(from, left)
    if (request.owed.size === 0) request.resolve()
    request.scope.runInAsyncScope(request.onReply, undefined, reply)
  }

  nodeFailed(id: string): void {
    for (const { owed, failed } of this.#pending.values()) if (owed.has(id)) failed.add(id)
  }

  close(): void {
    const message = 'node closed before all Socket.IO servers replied'
    for (const { reject } of this.#pending.values()) {
      reject(new NodosumError('ERR_NODOSUM_SHUT_DOWN', message))
    }
  }

  #sweep(): void {
    if (this.#pending.size === 0) this.#sweeper = undefined
    this.#sweeper?.refresh()
    const peers = new Set(this.#channel.peers())
    for (const [requestId, { owed, started, failed, maySkipFailed }] of this.#pending) {
      for (const id of owed.keys()) {
        // Clients that got an event and never acknowledge it must cause a timeout, not a success.
        if (started.has(id)) continue
        if (failed.has(id) ? maySkipFailed() : !peers.has(id))
          this.receive(requestId, id, { kind: 'absent' })
      }
    }
  }
}

function timedOut(nodes: readonly string[], timeoutMs: number): NodosumError {
  const source = nodes.length === 0 ? 'other nodes' : nodes.map((id) => `"${id}"`).join(', ')
  const message = `no Socket.IO reply from ${source} within ${timeoutMs} ms`
  return new NodosumError('ERR_NODOSUM_REQUEST_TIMEOUT', message)
}
