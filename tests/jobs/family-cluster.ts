/** A test cluster for events with an id and for children, on each store that has them. */
import { generateKeySync } from 'node:crypto'
import type { Implementation, Node } from 'nodosum'
import { createPostgresTables, postgresStore } from 'nodosum/postgres'
import { createTestCluster, type TestCluster } from 'nodosum/testing'
import type pg from 'pg'
import { onTestFinished } from 'vitest'
import type { TestNodeOptions } from '../../packages/nodosum/src/testing/test-cluster-options.ts'
import type { PostgresServer } from '../../tools/test-support/src/postgres-server.ts'

const secret = generateKeySync('aes', { length: 256 }).export()
export const payloadKeys: TestNodeOptions['payloadKeys'] = {
  current: async () => ({ id: 'k', secret }),
  byId: () => secret,
}

export interface FamilySetup {
  /** Default: one store in memory, on virtual time. */
  readonly server?: () => Promise<PostgresServer>
  readonly options?: TestNodeOptions
}

export function familyStores(server: () => Promise<PostgresServer>): [string, FamilySetup][] {
  return [
    ['one store in memory', {}],
    ['PostgreSQL', { server }],
    ['encrypted PostgreSQL', { server, options: { payloadKeys } }],
  ]
}

export interface FamilyCluster {
  readonly cluster: TestCluster
  readonly web: Node
  readonly run: TestCluster['run']
  readonly pool: pg.Pool
  readonly schema: string
  /** The texts that the nodes have sent to the database. */
  readonly statements: string[]
  /** Repeats `read` until it returns something truthy. */
  readonly eventually: <Value>(read: () => Promise<Value>) => Promise<NonNullable<Value>>
}

let schemas = 0

/** `web` implements nothing. */
export async function familyCluster(
  { server, options }: FamilySetup,
  applications: () => Implementation[],
  more: TestNodeOptions = {},
  workers: readonly string[] = ['worker-1', 'worker-2'],
): Promise<FamilyCluster> {
  const [pool, schema] = [(await server?.())?.pool as pg.Pool, `families_${++schemas}`]
  if (server) await createPostgresTables(pool, { schema })
  const statements: string[] = []
  const query = (text: string, values: unknown[]) => {
    statements.push(text)
    return pool.query(text, values)
  }
  const cluster = await createTestCluster({
    nodes: ['web', ...workers],
    ...(server ? { time: 'real' } : { time: 'virtual', sharedStore: true }),
    options: (id) => ({
      ...options,
      ...more,
      ...(server && { store: postgresStore({ query }, { schema }) }),
      applications: id === 'web' ? [] : applications(),
    }),
  })
  onTestFinished(() => cluster.close())
  return {
    ...{ cluster, pool, schema, statements },
    web: cluster.node('web'),
    run: (work) => cluster.run(work),
    eventually: async (read) => {
      for (let polls = 0; polls < 400; polls++) {
        const value = await cluster.run(read())
        if (value) return value
        await cluster.advance(25)
      }
      throw new Error(`never true: ${read}`)
    },
  }
}
