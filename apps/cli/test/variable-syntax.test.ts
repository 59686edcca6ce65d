// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are variables that no shell has expanded
import { expect, test } from 'vitest'
import { resolveAccess } from '../src/admin-access.ts'
import { openPool } from '../src/connection/database-pool.ts'
import { clusterSettings, type DatabaseSettings } from '../src/connection/settings.ts'

test.each([
  ['NODOSUM_URL', 'http://127.0.0.1:1/ # staging', 'has an inline comment'],
  ['NODOSUM_TOKEN', '${TOKEN}', 'refers to another variable'],
  ['NODOSUM_TOKEN_FILE', '~/token', 'begins with ~'],
])('the CLI rejects %s=%j as a node does', async (name, text, cause) => {
  await expect(resolveAccess({}, { [name]: text })).rejects.toThrow(`${name}: the value ${cause}`)
})

test.each([
  ['DATABASE_URL', 'postgres://me:planted@/shop?host=/nowhere&sslmode=require # production'],
  ['DATABASE_URL', 'postgres://me:planted@/${DATABASE}?host=/nowhere'],
  ['PGPASSWORD', '${planted}'],
  ['PGSSLROOTCERT', '~/planted.crt'],
])('the CLI opens no database with %s=%j', async (name, text) => {
  const { postgres } = clusterSettings({}, { PGHOST: '/nowhere', [name]: text })
  const message = await openPool(postgres as DatabaseSettings).catch(String)
  expect(message).toContain(`${name}: the value`)
  expect(message).not.toContain('planted')
})

test('a token or password may contain the same characters', async () => {
  const password = '~/a${b} # c'
  expect((await resolveAccess({}, { NODOSUM_TOKEN: password })).token).toBe(password)
  for (const environment of [
    { PGHOST: '/nowhere', PGPASSWORD: password },
    { DATABASE_URL: '"postgres://me:~a${b}c@/shop?host=/nowhere"' },
  ])
    expect(clusterSettings({}, environment).postgres).toHaveProperty('problem', undefined)
})
