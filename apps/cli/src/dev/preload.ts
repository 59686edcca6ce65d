/**
 * Preloaded into each instance as `dev-preload.js?name=app-1&to=SOCKET&directory=DIRECTORY&root=ROOT`.
 * Keep the imports light: every process in the tree, including npm, loads this file.
 */
import cluster from 'node:cluster'
import { connect, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { isMainThread } from 'node:worker_threads'
import type { AdminAction, Environment, Node, NodeOptions, StartingNode } from 'nodosum'
import { developmentOptions } from './development-options.ts'
import { leaveNoteOnExit } from './exit-note.ts'
import type { CopyMessage, Instruction, Order } from './messages.ts'

interface Context {
  readonly env?: Environment | undefined
}

const { searchParams } = new URL(import.meta.url)
const [name, to, directory, root] = ['name', 'to', 'directory', 'root'].map(
  (key) => searchParams.get(key) ?? '',
)

// Only the exit of the process that the CLI has started counts, not that of its children or threads.
if (isMainThread && searchParams.get('noteFor') === String(process.ppid))
  leaveNoteOnExit(directory ?? '', name ?? '')

/** The ids of the nodes in this process; a program may start several. */
const taken = new Set<string>()
const nodes = new Set<Node>()
let command: Socket | null = null

const partition = {
  isActive: false,
  listeners: new Set<() => void>(),
  onBegin: (listener: () => void) => {
    partition.listeners.add(listener)
    return () => partition.listeners.delete(listener)
  },
}

function createNode(
  given: Partial<NodeOptions>,
  context: Context = {},
  create: (options: Partial<NodeOptions>, context: Context) => StartingNode,
): StartingNode {
  command ??= connected()
  const nodeId = freeId()
  const copy = { nodeId, directory: directory ?? '', root, actions: buttons() }
  const { options, env, leftOut } = developmentOptions(given, context.env, copy)
  send({ kind: 'called', leftOut })
  const starting = create(options, { ...context, env })
  const ended = (): void => void taken.delete(nodeId)
  starting.then((node) => {
    void node.closed.then(ended)
    follow(node)
  }, ended)
  return starting
}

function freeId(): string {
  const worker = cluster.worker === undefined ? '' : `.${cluster.worker.id}`
  for (let count = 1; ; count++) {
    const id = `${name}${worker}${count === 1 ? '' : `-${count}`}`
    if (taken.has(id)) continue
    taken.add(id)
    return id
  }
}

function follow(node: Node): void {
  nodes.add(node)
  void node.closed.then(() => nodes.delete(node))
  const reportMembers = (): void => {
    const present = node.members().filter(({ state }) => state !== 'failed' && state !== 'left')
    send({ kind: 'sees', members: present.map(({ nodeId }) => nodeId) })
  }
  node.on('member', ({ kind, member }) => {
    if (kind === 'failed') send({ kind: 'lost', member: member.nodeId })
    if (kind !== 'updated') reportMembers()
  })
  send({ kind: 'joined', adminUrl: node.adminUrl })
  reportMembers()
}

function connected(): Socket {
  const socket = connect(to ?? '')
  socket.unref()
  socket.on('error', () => undefined)
  // The CLI has exited, so stop this process. `process.exit` would stop only a worker thread.
  socket.on('close', () => process.kill(process.pid, 'SIGKILL'))
  createInterface({ input: socket }).on('line', (line) =>
    handleInstruction(JSON.parse(line) as Instruction),
  )
  return socket
}

function send(message: CopyMessage): void {
  command?.write(`${JSON.stringify(message)}\n`)
}

function handleInstruction(instruction: Instruction): void {
  switch (instruction) {
    case 'cut':
      partition.isActive = true
      for (const listener of partition.listeners) listener()
      return
    case 'heal':
      partition.isActive = false
      return
    case 'drain':
      for (const node of nodes) void node.drain()
      return
    case 'end':
      void end()
  }
}

/** Stops the program as a deployment would: with SIGTERM, which it should handle. */
async function end(): Promise<void> {
  // Emit the event instead of sending a real signal: Windows has no signals, and npm would forward the
  // signal, so the program would receive it twice.
  if (process.emit('SIGTERM', 'SIGTERM')) return
  for (const node of nodes) {
    await node.drain()
    await node.close()
  }
  process.kill(process.pid, 'SIGTERM')
}

function buttons(): Record<string, AdminAction> {
  const button = (order: Order, title: string, text: string): AdminAction => ({
    title,
    text,
    run: () => send({ kind: 'asked', order }),
  })
  return {
    kill: button(
      'kill',
      'Kill',
      'Sends SIGKILL, with no graceful shutdown. The process restarts after 5 s.',
    ),
    ...(process.platform === 'win32'
      ? {}
      : { pause: button('pause', 'Pause for 10 s', 'Suspends the process, then resumes it.') }),
    cut: button(
      'cut',
      'Disconnect for 15 s',
      'Blocks all cluster traffic to and from the process. It keeps running.',
    ),
    restart: button('restart', 'Restart', 'Drains and stops the process, then starts it again.'),
  }
}

Object.assign(globalThis, { [Symbol.for('nodosum.supervisor')]: { createNode, partition } })
