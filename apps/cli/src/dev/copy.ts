import { type ChildProcess, spawn } from 'node:child_process'
import { createServer, type Server, type Socket } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { isScript, nodeOptionsWith, signalGroup } from '../user-program.ts'
import { removeNote, wasKilled } from './exit-note.ts'
import type { Log } from './log.ts'
import type { CopyMessage, Instruction } from './messages.ts'

/** Grace period before SIGKILL. Longer than the drain timeout of `closeOnSignals`. */
const endWithinMs = 35_000

/** How long a runner such as npm may outlive its program before it gets SIGTERM. */
const runnerEndsWithinMs = 1_000

export interface CopyOptions {
  readonly name: string
  /** The instance number, starting at 1. */
  readonly number: number
  /** A script for Node.js, or a command. */
  readonly argv: readonly string[]
  readonly port: number
  /** Overrides the inherited environment. */
  readonly variables?: Readonly<Record<string, string>> | undefined
  /** Holds the sockets and data directories of this run. */
  readonly directory: string
  /** Holds the project's development directories, one per cluster name. */
  readonly root: string
  readonly log: Log
}

export interface CopyEvents {
  message(copy: Copy, message: CopyMessage): void
  /** Called when the process starts or exits. `how` is null if the CLI requested the exit. */
  started(copy: Copy): void
  ended(copy: Copy, how: string | null): void
}

/** One instance of the program: a process, or the process tree of a runner such as npm. */
export class Copy {
  readonly name: string
  readonly number: number
  /** URL of the instance's admin port; null until the instance has joined. */
  adminUrl: string | null = null
  isPaused = false
  isCut = false
  /** The cluster members that this instance sees. */
  sees: readonly string[] = []
  readonly #options: CopyOptions
  readonly #events: CopyEvents
  readonly #server: Server
  /** One control socket for each process that has called `createNode`. */
  readonly #sockets = new Set<Socket>()
  #child: ChildProcess | null = null
  #joined = Promise.withResolvers<void>()
  #ended: Promise<void> = Promise.resolve()
  #isEnding = false
  #isKillOrdered = false

  constructor(options: CopyOptions, events: CopyEvents) {
    this.name = options.name
    this.number = options.number
    this.#options = options
    this.#events = events
    this.#server = createServer((socket) => this.#connected(socket))
    this.#server.listen(this.#address)
  }

  /** The pid of the process group leader; null if not running. */
  get pid(): number | null {
    return this.#child?.pid ?? null
  }

  get isRunning(): boolean {
    return this.#child !== null
  }

  /** Whether the instance has joined and is neither paused nor disconnected. */
  get isReachable(): boolean {
    return this.adminUrl !== null && !this.isPaused && !this.isCut
  }

  start(): void {
    if (this.#child !== null) return
    const { argv, port, log, name, variables, directory } = this.#options
    if (this.#leavesNote) removeNote(directory, name)
    const [command = '', ...args] = isScript(argv)
      ? [process.execPath, '--disable-warning=ExperimentalWarning', ...argv]
      : argv
    const isWindows = process.platform === 'win32'
    const child = spawn(command, args, {
      env: {
        ...process.env,
        ...variables,
        ...(hasColours() && { FORCE_COLOR: '1' }),
        NODE_OPTIONS: nodeOptionsWith(this.#preload()),
        PORT: String(port),
      },
      stdio: ['ignore', 'pipe', 'pipe'],
      // Use a separate process group, so that Ctrl-C does not arrive twice and descendants can be killed.
      detached: !isWindows,
      // On Windows, a hidden console of its own keeps Ctrl-C away.
      windowsHide: true,
      // On Windows, npm is a script and needs a shell.
      shell: isWindows && !isScript(argv),
    })
    log.follow(name, child.stdout)
    log.follow(name, child.stderr)
    this.#child = child
    this.#isEnding = false
    this.#isKillOrdered = false
    this.#joined = Promise.withResolvers()
    this.#ended = new Promise((resolve) => {
      const ended = (how: string): void => {
        if (this.#child !== child) return
        // The child has exited, but its descendants may still be running.
        signalGroup(child, 'SIGKILL')
        // Windows cannot find them any more, but a process with a node ends when its socket closes.
        if (isWindows) for (const socket of this.#sockets) socket.destroy()
        this.#forget()
        this.#events.ended(this, this.#isEnding ? null : how)
        resolve()
      }
      child.once('error', (error) => ended(error.message))
      child.once('exit', (code, signal) => ended(signal ?? this.#causeOf(code)))
    })
    this.#events.started(this)
  }

  /** Resolves with true when the instance joins, or with false if it exits or times out first. */
  async joins(withinMs: number): Promise<boolean> {
    const late = Promise.withResolvers<boolean>()
    const timer = setTimeout(() => late.resolve(false), withinMs)
    const joined = this.#joined.promise.then(() => true)
    const ended = this.#ended.then(() => false)
    return Promise.race([joined, ended, late.promise]).finally(() => clearTimeout(timer))
  }

  signal(signal: NodeJS.Signals): void {
    if (this.#child === null) return
    if (signal === 'SIGKILL') this.#isKillOrdered = true
    signalGroup(this.#child, signal)
  }

  send(instruction: Instruction): void {
    for (const socket of this.#sockets) socket.write(`${JSON.stringify(instruction)}\n`)
  }

  /** Drains and stops the instance. @returns false if it had to be killed */
  async end(): Promise<boolean> {
    if (this.#child === null) return true
    this.#isEnding = true
    if (this.isPaused) this.signal('SIGCONT')
    if (this.isCut) this.send('heal')
    if (this.#sockets.size === 0) this.signal('SIGTERM')
    else this.send('end')
    let isKilled = false
    const timer = setTimeout(() => {
      isKilled = true
      this.signal('SIGKILL')
    }, endWithinMs)
    await this.#ended
    clearTimeout(timer)
    return !isKilled
  }

  /** Releases the control socket after the final exit. */
  close(): void {
    this.#server.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  /** A runner such as npm exits by itself when its program is killed, so its note would prove nothing. */
  get #leavesNote(): boolean {
    return process.platform === 'win32' && isScript(this.#options.argv)
  }

  /** Explains an exit without a signal, which is how Windows also reports a kill. */
  #causeOf(code: number | null): string {
    // An instance that has joined has loaded the preload, so a program that cannot start never loops.
    const wouldLeaveNote = this.#leavesNote && this.adminUrl !== null
    const isKilled =
      this.#isKillOrdered || (wouldLeaveNote && wasKilled(this.#options.directory, this.name, code))
    return isKilled ? 'SIGKILL' : `exit code ${code}`
  }

  #forget(): void {
    this.#child = null
    this.adminUrl = null
    this.isPaused = false
    this.isCut = false
    this.sees = []
  }

  get #address(): string {
    const { directory, number } = this.#options
    return process.platform === 'win32'
      ? `\\\\.\\pipe\\nodosum-dev-${process.pid}-${number}`
      : join(directory, String(number))
  }

  #preload(): URL {
    const preload = new URL(import.meta.resolve('#dev-preload'))
    const { name, directory, root } = this.#options
    for (const [key, value] of Object.entries({ name, directory, root, to: this.#address })) {
      preload.searchParams.set(key, value)
    }
    if (this.#leavesNote) preload.searchParams.set('noteFor', String(process.pid))
    return preload
  }

  #connected(socket: Socket): void {
    this.#sockets.add(socket)
    socket.on('error', () => undefined)
    socket.on('close', () => {
      this.#sockets.delete(socket)
      const child = this.#child
      if (!this.#isEnding || this.#sockets.size > 0 || child === null) return
      setTimeout(() => signalGroup(child, 'SIGTERM'), runnerEndsWithinMs).unref()
    })
    createInterface({ input: socket }).on('line', (line) =>
      this.#onMessage(JSON.parse(line) as CopyMessage),
    )
  }

  #onMessage(message: CopyMessage): void {
    if (message.kind === 'joined') {
      this.adminUrl = message.adminUrl
      this.#joined.resolve()
    }
    if (message.kind === 'sees') this.sees = message.members
    this.#events.message(this, message)
  }
}

/** Whether the terminal supports colour. Instances write to a pipe and cannot detect this. */
function hasColours(): boolean {
  return process.stdout.isTTY && process.stdout.hasColors() && !process.env.NO_COLOR
}
