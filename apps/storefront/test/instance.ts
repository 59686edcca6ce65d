import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { io, type Socket } from 'socket.io-client'
import { expect, onTestFailed, onTestFinished, vi } from 'vitest'
import { freePort } from '../../../tools/test-support/src/free-ports.ts'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'

/** On a saturated machine, a stall must neither fail a request nor count as a crash, which resets rate limits. */
export const longTimeouts = {
  NODOSUM_LAYERS__MEMBERSHIP__SUSPICION_MIN_MS: '15000',
  NODOSUM_LAYERS__MESSAGING__REQUEST_TIMEOUT_MS: '60000',
}

/** Node does not save its compile cache when a signal ends the process. */
const saveCompileCache =
  '--import=data:text/javascript,import m from "node:module"; setInterval(m.flushCompileCache, 3000).unref()'

export function eventually<T>(check: () => T | Promise<T>): Promise<T> {
  return vi.waitFor(check, { timeout: 120_000, interval: 300 })
}

export interface Tab {
  readonly socket: Socket
  readonly lines: string[]
}

/** One production process of the app, as its clients and its supervisor see it. */
export class Instance {
  readonly url: string
  output = ''
  readonly #child: ChildProcess
  readonly #exited: Promise<unknown[]>

  private constructor(port: number, env: NodeJS.ProcessEnv) {
    this.url = `http://127.0.0.1:${port}`
    const main = join(import.meta.dirname, '../src/main.ts')
    this.#child = spawn(process.execPath, [...packageFlags, saveCompileCache, main], {
      env: { ...env, PORT: String(port), PGAPPNAME: this.url },
    })
    this.#exited = once(this.#child, 'close')
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.on('data', (chunk) => {
        this.output += chunk
      })
    }
    onTestFinished(() => void this.#child.kill('SIGKILL'))
    onTestFailed(() => void process.stderr.write(`${this.url}\n${this.output}\n`))
  }

  static async start(env: NodeJS.ProcessEnv): Promise<Instance> {
    const instance = await Instance.launch(env)
    await instance.ready()
    return instance
  }

  /** Does not wait until the instance is ready. */
  static async launch(env: NodeJS.ProcessEnv): Promise<Instance> {
    return new Instance(await freePort(), {
      ...env,
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
      NODOSUM_LISTEN__HOST: '127.0.0.1',
      NODOSUM_LISTEN__PORT: String(await freePort()),
    })
  }

  ready(): Promise<void> {
    return this.#until(async () => expect(await this.status('GET', '/readyz')).toBe(200))
  }

  prints(text: string): Promise<void> {
    return this.#until(() => expect(this.output).toContain(text))
  }

  /** Rejects at once if the process exits. */
  #until(check: () => void | Promise<void>): Promise<void> {
    const exited = this.#exited.then(() => Promise.reject(new Error(this.output)))
    return Promise.race([eventually(check), exited])
  }

  async stop(signal: NodeJS.Signals): Promise<void> {
    this.#child.kill(signal)
    expect(await this.#exited).toEqual([null, signal])
  }

  async status(method: string, path: string): Promise<number> {
    const response = await fetch(this.url + path, { method })
    await response.arrayBuffer()
    return response.status
  }

  /** Rejects unless the request succeeds. */
  async call<T>(method: string, path: string, body?: object): Promise<T> {
    const response = await fetch(this.url + path, {
      method,
      ...(body && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }),
    })
    if (!response.ok) throw new Error(`${method} ${response.url}: ${await response.text()}`)
    return (await response.json()) as T
  }

  async openTab(user: string, room: string): Promise<Tab> {
    const auth = { user, room }
    const socket = io(this.url, {
      auth,
      transports: ['websocket'],
      forceNew: true,
      reconnection: false,
    })
    onTestFinished(() => void socket.close())
    const lines: string[] = []
    socket.on('said', (from, text) => lines.push(`${from}: ${text}`))
    await new Promise<void>((resolve, reject) => {
      socket.on('connect', resolve).on('connect_error', reject)
    })
    return { socket, lines }
  }
}
