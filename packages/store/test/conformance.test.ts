// @module-tag ci
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { missingMembers } from '@nodosum/kernel/internal'
import { describe, expect, it } from 'vitest'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { type StoreHarness, storeConformanceTests } from '../src/conformance/index.ts'
import {
  createPostgresTables,
  encryptedStore,
  type MessageStore,
  openSqliteStore,
  postgresStore,
} from '../src/index.ts'
import { memoryStore, sharedMemoryStore } from '../src/memory/memory-store.ts'
import { scratch } from './scratch.ts'

const server = onePostgres()
let schemas = 0

function sqlite(): StoreHarness {
  const path = join(scratch(), 'messages.db')
  return { open: () => openSqliteStore(path, {}, 0) }
}

function sharedMemory(): StoreHarness {
  const source = sharedMemoryStore(30_000)(() => false)
  return {
    open: () => source.open(),
    inTransaction: (work) => work({ query: async () => ({ rows: [] }) }),
  }
}

async function postgres(): Promise<StoreHarness> {
  const { pool } = await server()
  const options = { schema: `conformance_${++schemas}` }
  await createPostgresTables(pool, options)
  return {
    open: () => postgresStore(pool, options).open({ cluster: 'shop' }),
    inTransaction: async (work) => {
      const client = await pool.connect()
      try {
        await client.query('BEGIN')
        await work(client)
        await client.query('COMMIT')
      } finally {
        client.release(true)
      }
    },
  }
}

function encrypted(harness: StoreHarness): StoreHarness {
  const key = { id: 'k1', secret: randomBytes(32) }
  const keys = { current: () => key, byId: () => key.secret }
  return { ...harness, open: async () => encryptedStore(await harness.open(), keys, 'a') }
}

const harnesses: Record<string, () => StoreHarness | Promise<StoreHarness>> = {
  SQLite: sqlite,
  'encrypted SQLite': () => encrypted(sqlite()),
  memory: memoryStore,
  'shared memory': sharedMemory,
  'encrypted shared memory': () => encrypted(sharedMemory()),
  PostgreSQL: postgres,
}

describe.each(Object.entries(harnesses))('a store in %s', (_, create) => {
  for (const { name, run } of storeConformanceTests) {
    it(name, async () => {
      const harness = { ...(await create()), backupPath: join(scratch(), 'backup.db') }
      await expect(run(harness)).resolves.toBeUndefined()
    })
  }
})

/** Lists the members of a store and of its parts. */
function membersOf(part: object, path = ''): { path: string; part: object; name: string }[] {
  return Object.entries(part).flatMap(([name, value]) => {
    const isPart = typeof value === 'object' && name !== 'figures' && !Array.isArray(value)
    return [
      { path: path + name, part, name },
      ...(isPart ? membersOf(value, `${path}${name}.`) : []),
    ]
  })
}

describe('the members of a store', () => {
  /** Its parts are plain objects with nothing but their members, apart from the shared queues. */
  const open = async (harness = sharedMemory()): Promise<MessageStore> => {
    const store = await harness.open()
    const queues = store.shared?.queues as unknown as Record<string, unknown>
    for (const name of Object.getOwnPropertyNames(Object.getPrototypeOf(queues)))
      if (!['constructor', 'acked', 'roomOf'].includes(name))
        Object.defineProperty(queues, name, {
          value: queues[name],
          enumerable: true,
          configurable: true,
        })
    return store
  }

  it('are each missed by the check of an opened store', async () => {
    const store = await open()
    for (const { path, part, name } of membersOf(store)) {
      const before = Object.getOwnPropertyDescriptor(part, name) as PropertyDescriptor
      Object.defineProperty(part, name, { value: undefined })
      expect(missingMembers(store)).toEqual([path])
      Object.defineProperty(part, name, before)
    }
  })

  it('are each used by the suite', async () => {
    const unused = new Set(
      membersOf(await open())
        .filter(({ part, name }) => typeof Reflect.get(part, name) === 'function')
        .map(({ path }) => path),
    )
    for (const { run } of storeConformanceTests) {
      const harness = sharedMemory()
      await run({
        ...harness,
        open: async () => watched(await open(harness)),
        backupPath: 'unused',
      })
    }
    function watched(store: MessageStore): MessageStore {
      for (const { path, part, name } of membersOf(store)) {
        const method: unknown = Reflect.get(part, name)
        if (typeof method !== 'function') continue
        const value = (...given: unknown[]): unknown => {
          unused.delete(path)
          return Reflect.apply(method, part, given)
        }
        Object.defineProperty(part, name, { value })
      }
      return store
    }
    expect([...unused]).toEqual([])
  })
})
