/** The node of a job-page case. */
import { deepStrictEqual } from 'node:assert'
import { setTimeout as sleep } from 'node:timers/promises'
import { contract, createNode, job, type Node, PermanentError } from 'nodosum'
import { handleCommands } from '../child.ts'
import { keepMs, paddingFor, type QueueSettings } from './job-queue.ts'
import { enqueueMany, payload, prepareNode } from './nodosum-queue.ts'

export type Command =
  | { readonly command: 'start'; readonly settings: QueueSettings; readonly waiting: number }
  | { readonly command: 'read'; readonly ms: number }
  | { readonly command: 'close' }

export type Reply =
  | { readonly reply: 'done' }
  | { readonly reply: 'read'; readonly pages: number; readonly cpuUs: number }

const pageSize = 25
const states = ['waiting', 'dead', 'completed'] as const
/** No node implements it, so its jobs wait. */
const backlog = contract('backlog', { run: job({ payload }) })
const finishing = contract('finishing', {
  dead: job({ payload, keepMs }),
  completed: job({ payload, keepMs }),
})
const one = { id: 100_000, text: paddingFor(128) }
/** The states and ids of the latest jobs, newest first. */
const newest: string[] = []
let running: Node | undefined

async function start(settings: QueueSettings, waiting: number): Promise<Node> {
  const worker = finishing.implement({
    dead: () => Promise.reject(new PermanentError('the benchmark needs a dead letter')),
    completed: () => undefined,
  })
  const options = await prepareNode('postgres', settings)
  // Each dead letter would be logged as an error.
  const node = await createNode({ ...options, logLevel: 'silent', applications: [worker] })
  await enqueueMany(waiting - pageSize, () => node.enqueue(backlog.run, one))
  for (let turn = 0; turn < pageSize; turn++) {
    for (const state of states) {
      // Jobs of the same millisecond have no defined order.
      await sleep(2)
      const method = state === 'waiting' ? backlog.run : finishing[state]
      const { id } = await node.enqueue(method, one)
      if (state !== 'waiting')
        await node.jobs.result(finishing[state], id).catch((error: unknown) => {
          if (state !== 'dead') throw error
        })
      newest.unshift(`${state} ${id}`)
    }
  }
  return node
}

async function readPages(node: Node, ms: number): Promise<Reply> {
  const before = process.cpuUsage()
  const expected = newest.slice(0, pageSize)
  const endMs = performance.now() + ms
  let pages = 0
  do {
    const { jobs } = await node.jobs.list({ state: states, newestFirst: true, limit: pageSize })
    deepStrictEqual(
      jobs.map(({ state, id }) => `${state} ${id}`),
      expected,
    )
    pages += 1
  } while (performance.now() < endMs)
  const { user, system } = process.cpuUsage(before)
  return { reply: 'read', pages, cpuUs: user + system }
}

handleCommands(async (command: Command): Promise<Reply> => {
  switch (command.command) {
    case 'start':
      running = await start(command.settings, command.waiting)
      return { reply: 'done' }
    case 'read':
      return readPages(running as Node, command.ms)
    case 'close':
      return process.exit()
  }
})
