import { silentLogger } from '@nodosum/kernel'
import { createPostgresTables, postgresStore } from '@nodosum/store'
import { contract, createJobClient, job } from 'nodosum'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'

const postgres = onePostgres()
const mail = contract('mail', { digest: job({ payload: z.null() }) })

it('a job client stores a schedule in an ambiguous zone, and warns with its real tick', async () => {
  const { pool } = await postgres()
  await createPostgresTables(pool)
  const warnings: unknown[] = []
  const logger = { ...silentLogger, warn: (_: unknown, text?: string) => void warnings.push(text) }
  const { jobs } = createJobClient({ cluster: 'shop', store: postgresStore(pool), logger })
  await jobs.setSchedule(mail.digest, null, { id: 'acme', cron: '0 9 1 7 *', timeZone: 'BST' })
  const tick = new Date(Number((await jobs.getSchedule(mail.digest, 'acme'))?.nextMs)).toISOString()
  expect(tick).toContain('07-01T03:00')
  expect(warnings).toEqual([expect.stringContaining(`Asia/Dhaka, next at ${tick}`)])
})
