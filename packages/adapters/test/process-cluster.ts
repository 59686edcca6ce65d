import { type ChildProcess, fork } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Member, NodeOptions } from 'nodosum'
import { expect } from 'vitest'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { requireAbilities } from '../../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'

/** Copies of a program from `programs/`, each with a node and an HTTP server. See `programs/cluster-member.ts`. */
export class ProcessCluster {
  readonly #program: string
  readonly #options: Partial<NodeOptions>
  readonly #directory = mkdtempSync(join(tmpdir(), 'nodosum-adapters-'))
  readonly #members: MemberProcess[] = []

  constructor(program: string, options: Partial<NodeOptions> = {}) {
    this.#program = join(import.meta.dirname, 'programs', program)
    this.#options = options
  }

  /** Starts one process per id, and waits until the cluster has converged. */
  async start<const Ids extends readonly string[]>(
    ...ids: Ids
  ): Promise<{ -readonly [Index in keyof Ids]: MemberProcess }> {
    const started = ids.map((id) => {
      return new MemberProcess(this.#program, id, {
        cluster: 'test',
        profile: 'development',
        developmentDirectory: this.#directory,
        logLevel: 'error',
        ...this.#options,
      })
    })
    this.#members.push(...started)
    await Promise.all(started.map(({ listening }) => listening))
    await this.converge(true)
    return started as { [Index in keyof Ids]: MemberProcess }
  }

  /** Waits until all running processes see each other as alive, and all others as failed or left. */
  async converge(beforeKill = false): Promise<void> {
    const running = this.#members.filter(({ isRunning }) => isRunning)
    const nodes = running.map((member) => ({
      id: member.id,
      members: () => member.call<Member[]>('members'),
      metrics: async () => ({
        membership: { checkedPorts: await member.call<number>('checkedPorts') },
      }),
    }))
    await settled(nodes, { beforeKill, timeoutMs: 90_000 })
  }

  async close(): Promise<void> {
    await Promise.all(this.#members.map((member) => member.kill()))
    rmSync(this.#directory, { recursive: true, force: true })
  }
}

export class MemberProcess {
  readonly id: string
  readonly listening: Promise<void>
  /** `http://127.0.0.1:<port>`, once the process is listening. */
  url = ''
  /** False once the test has paused, stopped or killed the process. */
  isRunning = true
  readonly #child: ChildProcess
  readonly #exited: Promise<string>
  readonly #replies = new Map<number, PromiseWithResolvers<unknown>>()
  #lastId = 0

  constructor(program: string, id: string, options: NodeOptions) {
    this.id = id
    this.#child = fork(program, [JSON.stringify({ ...options, nodeId: id })], {
      execArgv: [...packageFlags],
      serialization: 'advanced',
    })
    this.#exited = new Promise((resolve) => {
      this.#child.on('exit', (code, signal) => resolve(signal ?? `exit ${code}`))
    })
    this.#child.on('message', (reply: { id: number; value?: unknown; error?: string }) => {
      const waiting = this.#replies.get(reply.id)
      this.#replies.delete(reply.id)
      if (reply.error === undefined) waiting?.resolve(reply.value)
      else waiting?.reject(new Error(reply.error))
    })
    this.listening = this.#reply<number>(0).then((port) => {
      this.url = `http://127.0.0.1:${port}`
    })
  }

  /** Runs one of the commands that the program passed to `serve`. */
  call<Result = unknown>(name: string, ...args: unknown[]): Promise<Result> {
    this.#lastId += 1
    // A send fails only when the process has ended, which rejects the reply.
    this.#child.send({ id: this.#lastId, name, args }, () => {})
    return this.#reply(this.#lastId)
  }

  pause(): void {
    this.#signal('SIGSTOP')
  }

  resume(): void {
    this.#signal('SIGCONT')
  }

  /** Drains the node, and waits for the exit. */
  async stop(): Promise<void> {
    this.#signal('SIGTERM')
    expect(await this.#exited).toBe('SIGTERM')
  }

  async kill(): Promise<void> {
    this.#signal('SIGKILL')
    await this.#exited
  }

  #signal(signal: NodeJS.Signals): void {
    if (signal !== 'SIGKILL') requireAbilities('signals')
    this.isRunning = signal === 'SIGCONT'
    this.#child.kill(signal)
  }

  #reply<Result>(id: number): Promise<Result> {
    const reply = Promise.withResolvers<unknown>()
    this.#replies.set(id, reply)
    void this.#exited.then((how) => reply.reject(new Error(`${this.id} ended with ${how}`)))
    return reply.promise as Promise<Result>
  }
}
