// @module-tag ci
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { certificateFor, cluster, scratch } from '../../../tests/support/start-nodes.ts'
import { requirePrograms } from '../../../tools/test-support/src/system-programs.ts'
import { alternatives, type SchemaNode } from '../../kernel/src/options/schema-node.ts'
import { generateGossipKey, type NodeOptions, nodeOptions } from '../src/index.ts'

const profiles: Readonly<Record<string, () => Promise<Partial<NodeOptions>>>> = {
  development: async () => ({ profile: 'development', developmentDirectory: scratch() }),
  production: async () => ({
    identity: await certificateFor('shop-1', scratch()),
    gossipKeys: [generateGossipKey()],
    listen: { host: '127.0.0.1', port: 0 },
    join: { alone: true },
    tags: { zone: 'a' },
    cohort: { tag: 'zone' },
    access: { rules: [{ application: 'other', from: [] }] },
    dataDirectory: scratch(),
  }),
}

it.each(Object.entries(profiles))(
  'a %s node starts without topics, state, adapters, zod or another large library, and can still load zod after EMFILE',
  async (_, optionsOf) => {
    requirePrograms('prlimit')
    const { stdout } = await promisify(execFile)('prlimit', [
      '--nofile=256',
      process.execPath,
      '--conditions=nodosum-source',
      join(import.meta.dirname, './programs/loaded-libraries.ts'),
      JSON.stringify({ cluster, ...(await optionsOf()) }),
    ])
    const { libraries, modules, afterShortage } = JSON.parse(stdout)
    expect(libraries).toEqual(['cbor-x', 'opossum', 'p-queue'])
    expect(modules).toContain('messaging/src/index.ts')
    const optional = /^adapters\/|\/src\/(topics|state)\/(?!lazy-topics|state-registry)/
    expect((modules as string[]).filter((path) => optional.test(path))).toEqual([])
    const postgres = /^store\/src\/postgres\/(?!store-wait|postgres-errors|client-text)/
    expect((modules as string[]).filter((path) => postgres.test(path))).toEqual([])
    expect(afterShortage).toBe('ERR_NODOSUM_CONFIG_INVALID')
  },
)

it('reads environment variables by the same keys and types as the JSON Schema has', () => {
  const typesOf = (node: SchemaNode): unknown =>
    alternatives(node).map(({ type, properties = {}, additionalProperties, ...rest }) => ({
      type: type === 'integer' ? 'number' : type,
      name: rest['x-nodosum-type'],
      properties: Object.entries(properties).map(([key, child]) => [key, typesOf(child)]),
      others: typeof additionalProperties === 'object' && typesOf(additionalProperties),
    }))
  expect(typesOf(nodeOptions.outline() as SchemaNode)).toEqual(typesOf(nodeOptions.jsonSchema()))
})
