// @module-tag ci
import { silentLogger } from '@nodosum/kernel'
import { generateSecret } from 'nodosum'
import { afterEach, expect, it, vi } from 'vitest'
import { nodeConfig } from '../../packages/nodosum/src/config/node-config.ts'
import { postgresStore } from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { rejection, scratch, startNode } from '../support/start-nodes.ts'

const server = onePostgres()
const development = () => ({ profile: 'development', developmentDirectory: scratch() }) as const
afterEach(() => void vi.unstubAllEnvs())

it.each(['production', 'staging'] as const)('the profile %s equals the default', (profile) => {
  const options = { cluster: 'shop', secret: generateSecret(), join: { alone: true } }
  const usual = nodeConfig(options, undefined)
  expect(nodeConfig({ ...options, profile }, undefined)).toEqual(usual)
  expect(nodeConfig(options, { NODOSUM_PROFILE: profile })).toEqual(usual)
})

it.each([
  ['NODE_ENV', 'production', 1],
  ['NODOSUM_SECRET', 'do not print this', 1],
  ['NODE_ENV', 'test', 0],
])('with %s=%s, a development node reports %i problems', async (name, value, count) => {
  vi.stubEnv(name, value)
  const warnings: string[] = []
  const warn = (_fields: object, text: string) => void warnings.push(text)
  const logger: typeof silentLogger = { ...silentLogger, warn, child: () => logger }
  const node = await startNode({ ...development(), logger })
  const checks = node.health().checks.filter((check) => check.name === 'profile')
  expect(checks.map(({ status }) => status)).toEqual(Array(count).fill('degraded'))
  expect(warnings.filter((text) => text.startsWith(name))).toHaveLength(count)
  expect(JSON.stringify([checks, warnings])).not.toContain('do not print this')
  await expect.poll(() => node.readiness().status).toBe('ok')
})

it('development nodes create the tables of an empty database, but replace no dropped one', async () => {
  const { pool } = await server()
  const options = { ...development(), store: postgresStore(pool) }
  const nodes = await Promise.all([startNode(options), startNode(options)])
  await Promise.all(nodes.map((node) => node.close()))
  await pool.query('DROP TABLE nodosum.messages')
  expect((await rejection(options)).message).toContain('the tables of postgresStore are missing')
})
