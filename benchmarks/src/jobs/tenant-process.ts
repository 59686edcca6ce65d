/** The producer or a worker of a tenant case. */
import { setTimeout as sleep } from 'node:timers/promises'
import { contract, createNode, job, type Node } from 'nodosum'
import { handleCommands } from '../child.ts'
import type { QueueSettings } from './job-queue.ts'
import { enqueueMany, payload, prepareNode } from './nodosum-queue.ts'
import { largeTenant, type Span, tenancy } from './tenant-ledger.ts'

export type Command =
  | { readonly command: 'start'; readonly settings: QueueSettings }
  | {
      readonly command: 'enqueue-large' | 'enqueue-small'
      readonly firstId: number
      readonly count: number
    }
  | { readonly command: 'pause' | 'resume' | 'count' | 'collect' | 'close' }

export type Reply =
  | { readonly reply: 'done' }
  | { readonly reply: 'counted'; readonly waiting: number; readonly running: number }
  | { readonly reply: 'spans'; readonly spans: readonly Span[] }

const imports = contract('imports', { run: job({ payload, groupConcurrencyMax: tenancy.limit }) })
const spans: Span[] = []
let started: Node | undefined

const worker = imports.implement(
  {
    async run({ id, text: tenant }) {
      const startNs = process.hrtime.bigint()
      await sleep(tenancy.jobMs)
      spans.push({ id, tenant, startNs, endNs: process.hrtime.bigint() })
    },
  },
  { handlerConcurrencyMax: tenancy.slots },
)

handleCommands(async (command: Command): Promise<Reply> => {
  const node = started as Node
  switch (command.command) {
    case 'start': {
      const applications = command.settings.name === 'producer' ? [] : [worker]
      const options = await prepareNode('postgres', command.settings)
      started = await createNode({ ...options, applications })
      return { reply: 'done' }
    }
    case 'enqueue-large':
    case 'enqueue-small':
      await enqueueMany(command.count, (at) => {
        const id = command.firstId + at
        const smallTenant = `small-${Math.floor(id / tenancy.jobsPerTenant)}`
        const group = command.command === 'enqueue-large' ? largeTenant : smallTenant
        return node.enqueue(imports.run, { id, text: group }, { group })
      })
      return { reply: 'done' }
    case 'pause':
    case 'resume':
      await node.jobs[command.command](imports)
      return { reply: 'done' }
    case 'count': {
      const [{ waiting = 0, running = 0 } = {}] = await node.jobs.count({ application: 'imports' })
      return { reply: 'counted', waiting, running }
    }
    case 'collect':
      return { reply: 'spans', spans: spans.splice(0) }
    case 'close':
      return process.exit()
  }
})
