// @module-tag ci

import { silentLogger } from '@nodosum/kernel'
import { createPostgresTables, postgresStore } from '@nodosum/store'
import { contract, createNode, generateSecret, job, type NodeOptions } from 'nodosum'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { nodosum } from './in-process.ts'

const postgres = onePostgres()
const mail = contract('mail', { send: job({ payload: z.null() }) })
const token = 'the-token-of-an-operator-0123456789'

it('says which answers of a node with join.alone are partial, for as long as other processes run', async () => {
  const { pool, url } = await postgres()
  await createPostgresTables(pool)
  const secret = generateSecret()
  const start = async (options: Partial<NodeOptions>) => {
    const node = await createNode({
      cluster: 'shop',
      secret,
      logger: silentLogger,
      listen: { host: '127.0.0.1', port: 0 },
      join: { alone: true },
      store: postgresStore(pool),
      ...options,
    })
    onTestFinished(() => node.close())
    return node
  }
  const web = await start({ admin: { port: 0, tokens: { operate: token, payloads: token } } })
  const worker = await start({ nodeId: 'worker' })
  const run = (words: string) =>
    nodosum([...words.split(' '), '--url', String(web.adminUrl)], { NODOSUM_TOKEN: token })
  worker.schedule('nightly', { cron: '0 3 * * *' }, () => undefined)
  await worker.lock('invoices')
  await web.enqueue(mail.send, null)
  const notice = 'This answer is partial: the node has join.alone, and cannot ask worker.'
  const eventually = { timeout: patienceMs }
  await expect.poll(async () => (await run('locks')).stderr, eventually).toContain(notice)

  expect((await run('locks')).code).toBe(0)
  expect((await run('locks')).stdout).not.toContain('No locks are held')
  expect((await run('schedules')).stdout).not.toContain('No schedules')
  const outsiders = ['worker']
  for (const words of ['schedules', 'check', 'config compare', 'keys list', 'jobs pause mail']) {
    const { stdout, stderr } = await run(`${words} --json`)
    expect(stderr, words).toContain(notice)
    expect(JSON.parse(stdout), words).toMatchObject({ outsiders })
  }
  for (const words of ['locks', 'members', 'applications', 'connections', 'streams', 'pending']) {
    const { stdout, stderr } = await run(`${words} --json`)
    expect(stderr, words).toContain(notice)
    expect(JSON.parse(stdout), words).toEqual({ [web.id]: expect.objectContaining({ outsiders }) })
  }
  for (const words of [
    'jobs',
    'jobs list',
    'dead-letters list',
    'schedules stored',
    'jobs resume mail',
  ]) {
    const { stdout, stderr } = await run(`${words} --json`)
    expect(stdout + stderr, words).not.toMatch(/partial|outsiders/)
  }
  expect((await run('schedules pause nightly')).stderr).toContain('pass --via database')
  const direct = (words: string) =>
    nodosum([...words.split(' '), '--via', 'database'], { DATABASE_URL: url() })
  expect((await direct('schedules')).stdout).toContain('nightly')
  expect((await direct('schedules pause nightly')).code).toBe(0)
  expect((await run('locks revoke invoices --yes')).stdout).toContain('of worker')
  const anonymous = await fetch(`${web.adminUrl}/api/v1/members`)
  expect([anonymous.status, anonymous.headers.has('nodosum-outsiders')]).toEqual([401, false])

  await worker.close()
  const whole = { code: 0, stdout: 'No locks are held.\n', stderr: '' }
  await expect.poll(() => run('locks'), eventually).toEqual(whole)
  expect((await run('schedules')).stdout).toBe('No schedules.\n')
})
