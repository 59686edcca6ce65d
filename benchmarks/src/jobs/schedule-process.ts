/** A node of a schedules case. */
import { contract, createNode, job } from 'nodosum'
import { handleCommands } from '../child.ts'
import type { SchedulesWork } from '../subject.ts'
import type { Handled } from './job-ledger.ts'
import { paddingFor, type QueueSettings } from './job-queue.ts'
import { payload, prepareNode } from './nodosum-queue.ts'

export type Command =
  | { readonly command: 'start'; readonly settings: QueueSettings; readonly work: SchedulesWork }
  | { readonly command: 'collect' | 'close' }

export type Reply = { readonly reply: 'done' } | ({ readonly reply: 'handled' } & Handled)

const digests = contract('digests', { send: job({ payload }) })
/** About half a day from now, so that no tick comes by itself. */
const daily = { cron: `0 ${(new Date().getUTCHours() + 12) % 24} * * *`, timeZone: 'Europe/Berlin' }
const handledIds: number[] = []
let lastNs = 0n

/** Declares all schedules, or stores the first one, whose id is 0. */
async function start(settings: QueueSettings, { measure, count }: SchedulesWork): Promise<void> {
  const options = await prepareNode('postgres', settings)
  if (measure === 'statements') {
    const node = await createNode(options)
    for (let at = 0; at < count; at++) node.schedule(`digest-${at}`, daily, () => undefined)
    return
  }
  const worker = digests.implement({
    async send(_payload, { schedule }) {
      handledIds.push(Number(schedule?.id))
      lastNs = process.hrtime.bigint()
    },
  })
  const node = await createNode({ ...options, applications: [worker] })
  const digest = { id: 100_000, text: paddingFor(128) }
  await node.jobs.setSchedule(digests.send, digest, { id: '0', ...daily })
}

handleCommands(async (command: Command): Promise<Reply> => {
  switch (command.command) {
    case 'start':
      await start(command.settings, command.work)
      return { reply: 'done' }
    case 'collect':
      return { reply: 'handled', ids: handledIds.splice(0), lastNs }
    case 'close':
      return process.exit()
  }
})
