import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeOptions } from 'nodosum'
import type { Child } from '../../src/child.ts'
import type { NodeEndpoint } from '../../src/member-options.ts'
import { ProcessHarness } from '../../src/process-harness.ts'

export interface GuestSettings {
  readonly endpoint: NodeEndpoint
  readonly directory: string
  readonly options: Partial<NodeOptions>
}

/** How long each message blocks the guest's event loop, in real time. */
export const handlerMs = 20

/** The guest appends a byte to this file for each message. Unlike a reply, that needs no free event loop. */
export function progressFile({ directory, endpoint }: GuestSettings): string {
  return join(directory, `${endpoint.nodeId}.progress`)
}

/** A node in a child process that runs the application `worker`; see guest-program.ts. */
export class GuestProcess {
  readonly id: string
  readonly #child: Child<{ order: 'close' }>
  readonly #progressFile: string
  #handled = 0

  private constructor(settings: GuestSettings, child: Child<{ order: 'close' }>) {
    this.id = settings.endpoint.nodeId
    this.#child = child
    this.#progressFile = progressFile(settings)
  }

  static async start(settings: GuestSettings): Promise<GuestProcess> {
    const program = join(import.meta.dirname, 'guest-program.ts')
    const harness = new ProcessHarness<{ order: 'close' }>(program, settings.directory)
    return new GuestProcess(settings, await harness.start('guest', [settings]))
  }

  pause(): void {
    this.#child.signal('SIGSTOP')
  }

  resume(): void {
    this.#child.signal('SIGCONT')
  }

  /** Waits until the guest has handled another message, and returns how many it has handled. */
  async nextHandled(): Promise<number> {
    const before = this.#handled
    const deadlineMs = Date.now() + 30_000
    while (this.#handled === before) {
      if (Date.now() > deadlineMs) throw new Error(`${this.id} stopped after ${before} messages`)
      await sleep(handlerMs / 2)
      this.#handled = readFileSync(this.#progressFile).length
    }
    return this.#handled
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.resume()
    await this.#child.stop({ order: 'close' })
  }
}
