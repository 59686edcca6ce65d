import { AsyncResource } from 'node:async_hooks'
import { type Command, operations } from './counter.ts'
import { batchMax, prefixLength } from './wire.ts'

/** A node that takes longer is declared failed, and drops all its last counts when it returns. */
export const noticeTimeoutMs = 60_000
/** Past this many waiting keys, a node is told to drop the last counts of the key's whole store. */
const waitingMax = 10_000

type Send = (node: string, commands: readonly Command[], timeoutMs: number) => Promise<unknown>

/** Tells other callers that a key was reset, so that they do not restore it. A node has one request in flight. */
export class ResetNotices {
  readonly #send: Send
  readonly #waiting = new Map<string, Set<string>>()

  /** Bound, so that a notice does not inherit the deadline of the request that caused it. */
  readonly #flush = AsyncResource.bind(async (node: string, keys: Set<string>) => {
    while (keys.size > 0) {
      const commands: Command[] = []
      for (const key of keys) {
        keys.delete(key)
        if (commands.push([key, operations.forget, 0, 0, 0]) === batchMax) break
      }
      // The reset has happened, and must not fail because another node is leaving or has crashed.
      await this.#send(node, commands, noticeTimeoutMs).catch(() => {})
    }
    this.#waiting.delete(node)
  })

  constructor(send: Send) {
    this.#send = send
  }

  add(node: string, key: string): void {
    const waiting = this.#waiting.get(node)
    if (waiting === undefined) {
      const keys = new Set([key])
      this.#waiting.set(node, keys)
      void this.#flush(node, keys)
    } else waiting.add(waiting.size < waitingMax ? key : key.slice(0, prefixLength))
  }
}
