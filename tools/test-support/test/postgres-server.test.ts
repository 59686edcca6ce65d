import pg from 'pg'
import { expect, it } from 'vitest'
import { onePostgres } from '../src/postgres-server.ts'

const server = onePostgres()

async function logIn(config: pg.ClientConfig): Promise<void> {
  const client = new pg.Client(config)
  await client.connect()
  await client.end()
}

it('accepts only the right password, and has no rule that trusts a connection', async () => {
  const { config, url, pool } = await server()
  await logIn({ connectionString: url() })
  await expect(logIn({ ...config, password: 'wrong' })).rejects.toThrow('authentication failed')
  const { rows } = await pool.query('SELECT DISTINCT auth_method FROM pg_hba_file_rules')
  expect(rows).toEqual([{ auth_method: 'scram-sha-256' }])
})
