import { contract, job } from 'nodosum'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { postgresStore } from '../../packages/store/src/index.ts'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { scratch, startNode } from '../support/start-nodes.ts'

const server = onePostgres()
const patience = { timeout: patienceMs }
const mail = contract('mail', { send: job({ payload: z.string(), attempts: 1, keepMs: 60_000 }) })

it.each(['replay', 'retryAll', 'refreshOptions'])(
  "a job's duration omits its time as a dead letter, after %s",
  async (way) => {
    let runs = 0
    const handlers = mail.implement({
      send: (_, { postpone }) => {
        runs += 1
        if (runs === 1) postpone(10)
        if (runs === 2) throw new Error('unknown user')
      },
    })
    const options = {
      cluster: `duration-${way.toLowerCase()}`,
      profile: 'development',
      developmentDirectory: scratch(),
      store: postgresStore((await server()).pool),
      applications: [handlers],
    } as const
    const node = await startNode(options)
    const { id } = await node.enqueue(mail.send, 'ada')
    const read = () => node.jobs.get(mail.send, id)
    await expect
      .poll(read, patience)
      .toMatchObject({ state: 'dead', firstStartedMs: expect.any(Number) })
    await (way === 'replay'
      ? node.deadLetters.replay({})
      : node.jobs.retryAll(mail, { state: 'dead', refreshOptions: way === 'refreshOptions' }))
    await expect.poll(read, patience).toMatchObject({ state: 'completed' })
    expect((await read())?.firstStartedMs).toBeUndefined()
  },
)
