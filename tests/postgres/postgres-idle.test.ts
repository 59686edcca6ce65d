// @module-tag ci

import { contract, generateSecret, job } from 'nodosum'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { postgresStore } from '../../packages/store/src/index.ts'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { startNode } from '../support/start-nodes.ts'

const server = onePostgres()
const eventually = { timeout: patienceMs }
const names = Array.from({ length: 10 }, (_, index) => `report-${index}`)

it('serves all idle schedules with one statement for each kind of poll, and still follows a trigger', async () => {
  const { pool } = await server()
  const secret = generateSecret()
  const ran: string[] = []
  const start = async () => {
    const sent: { readonly text: string; readonly schedules: number }[] = []
    const query = (text: string, values: unknown[]) => {
      sent.push({ text, schedules: names.filter((name) => String(values).includes(name)).length })
      return pool.query(text, values)
    }
    const listen = { host: '127.0.0.1', port: 0 }
    const node = await startNode({
      secret,
      listen,
      store: postgresStore({ query }),
    })
    // One after the other, so that their timers do not start in step.
    for (const name of names) {
      node.schedule(name, { cron: '0 0 29 2 *' }, () => ran.push(name))
      await node.schedules.list()
    }
    const last = (count: number, table: string) =>
      sent.filter(({ text }) => text.includes(`nodosum.${table}`)).slice(-count)
    return { node, last }
  }
  const all = { schedules: names.length }
  const leader = await start()
  await expect.poll(() => leader.last(1, 'locks'), eventually).toMatchObject([all])
  const standby = await start()
  const poll = { ...all, text: expect.not.stringContaining('INSERT') }
  await expect.poll(() => standby.last(2, 'locks'), eventually).toMatchObject([poll, poll])
  await expect.poll(() => leader.last(3, 'registers'), eventually).toMatchObject([all, all, all])

  await standby.node.schedules.trigger('report-7')
  await expect.poll(() => ran, eventually).toEqual(['report-7'])
})

it('wakes the worker of a job that only a node without its application has found', async () => {
  const { pool } = await server()
  const mails = contract('mails', { send: job({ payload: z.string() }) })
  const common = {
    cluster: 'turns',
    secret: generateSecret(),
    listen: { host: '127.0.0.1', port: 0 },
  }
  const [sent, turn] = [[] as string[], Promise.withResolvers<void>()]
  const polls = { areHeld: false, held: 0 }
  const query = async (text: string, values: unknown[]) => {
    if (polls.areHeld && text.includes('AS pauses')) {
      polls.held += 1
      await turn.promise
    }
    return await pool.query(text, values)
  }
  const applications = [mails.implement({ send: async (to) => void sent.push(to) })]
  const store = postgresStore({ query }, { queryTimeoutMs: 2 * patienceMs })
  await startNode({ ...common, applications, store })
  const web = await startNode({ ...common, store: postgresStore(pool) })
  await expect.poll(() => web.members(), eventually).toHaveLength(2)
  const outsider = await startNode({ ...common, join: { alone: true }, store: postgresStore(pool) })
  polls.areHeld = true
  try {
    await expect.poll(() => polls.held, eventually).toBe(1)
    await outsider.enqueue(mails.send, 'ada')
    await expect.poll(() => sent, eventually).toEqual(['ada'])
  } finally {
    turn.resolve()
  }
})
