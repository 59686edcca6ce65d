/** The process of a case with job calls: `call-process.ts <subject>`. */
import { handleCommands } from '../child.ts'
import type { JobCallsWork } from '../subject.ts'
import { CallMeter, type CallScript } from './call-meter.ts'
import type { QueueSettings } from './job-queue.ts'
import { loadPeer } from './job-subjects.ts'

export type Command =
  | { readonly command: 'start'; readonly settings: QueueSettings }
  | {
      readonly command: 'round'
      readonly work: JobCallsWork
      readonly serverPid: number | undefined
    }
  | { readonly command: 'close' }

export type Reply =
  | { readonly reply: 'done' }
  | ({ readonly reply: 'measured'; readonly cpuUs: number } & Pick<CallMeter, 'costs' | 'more'>)

const [subject, release] = (process.argv[2] ?? '').split('?release=')
let script: CallScript | undefined

async function start(settings: QueueSettings): Promise<CallScript> {
  if (subject === 'sqlite' || subject === 'postgres')
    return (await import('./nodosum-calls.ts')).nodosumCalls(subject, settings, release)
  if (subject === 'postgres-transaction-events')
    return (await import('./nodosum-events.ts')).emitStatements(settings)
  return (await loadPeer<(settings: QueueSettings) => CallScript>('bullmq-calls', 'calls'))(
    settings,
  )
}

handleCommands(async (command: Command): Promise<Reply> => {
  switch (command.command) {
    case 'start':
      script = await start(command.settings)
      return { reply: 'done' }
    case 'round': {
      const meter = new CallMeter(command.serverPid)
      const before = process.cpuUsage()
      await (script as CallScript)(command.work, meter)
      const { user, system } = process.cpuUsage(before)
      return { reply: 'measured', cpuUs: user + system, costs: meter.costs, more: meter.more }
    }
    case 'close':
      return process.exit()
  }
})
