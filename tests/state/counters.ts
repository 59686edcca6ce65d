import { onTestFinished } from 'vitest'
import { z } from 'zod'
import { contract, message, ownerOf, request } from '../../packages/nodosum/src/index.ts'
import {
  type KeyedStateOptions,
  keyedState,
  type LocalState,
} from '../../packages/nodosum/src/state/index.ts'
import {
  createTestCluster,
  type TestCluster,
  type TestClusterOptions,
} from '../../packages/nodosum/src/testing/index.ts'

export const keys: string[] = Array.from({ length: 30 }, (_, n) => `key-${n}`)

export async function virtualCluster(options: TestClusterOptions): Promise<TestCluster> {
  const cluster = await createTestCluster({ nodes: ['a', 'b', 'c'], time: 'virtual', ...options })
  onTestFinished(() => cluster.close())
  await cluster.advance(1_000)
  return cluster
}

export function sleep(cluster: TestCluster, ms: number): Promise<void> {
  return new Promise((resolve) => cluster.scheduler.after(ms, resolve))
}

export function attach<T>(
  cluster: TestCluster,
  id: string,
  options: KeyedStateOptions<T>,
): LocalState<T> {
  const local = cluster.node(id).state('shop', keyedState(options))
  cluster
    .node(id)
    .application('shop')
    .onRequest(() => null)
  return local
}

export const add = (local: LocalState<number>, key: string): Promise<number> =>
  local.use(key, (entry) => ++entry.value)

const input = z.object({ key: z.string(), beforeMs: z.number(), holdMs: z.number() })
const counters = contract('counters', {
  add: request({ input, output: z.number() }),
  addLater: message({ payload: input }),
})

interface Settings extends Pick<TestClusterOptions, 'nodes' | 'seed' | 'network'> {
  /** Where a new owner finds a count. */
  readonly source: 'database' | 'handover' | 'both'
  /** A node that runs a version without the state, and uses the database directly. */
  readonly stateless?: string
}

interface Counters {
  readonly cluster: TestCluster
  readonly database: Map<string, number>
  /** Every callback that overlapped another, or saw a count other than the latest. */
  readonly violations: string[]
  readonly add: (from: string, key: string, holdMs?: number, beforeMs?: number) => Promise<number>
  readonly send: (from: string, key: string, holdMs: number) => Promise<unknown>
  readonly addToEach: (from: string) => Promise<Set<number>>
  readonly keysOf: (id: string) => string[]
}

/** Starts a cluster whose counters are written through to a database. */
export async function startCounters({
  source,
  stateless,
  ...options
}: Settings): Promise<Counters> {
  const database = new Map<string, number>()
  const violations: string[] = []
  const running = new Set<string>()
  const read = (key: string): number => database.get(key) ?? 0
  const settings: KeyedStateOptions<number> = {
    load: async (key) => (source === 'handover' ? 0 : read(key)),
    handover: source === 'database' ? undefined : z.number(),
    onThrow: 'reload',
  }
  const state = keyedState(settings)
  const handle = async (
    { key, holdMs, beforeMs }: z.infer<typeof input>,
    context: Parameters<typeof state.use>[0],
  ): Promise<number> => {
    if (beforeMs > 0) await sleep(cluster, beforeMs)
    return await state.use(context, key, async (entry) => {
      if (running.has(key)) violations.push(`${key} is in use`)
      if (entry.value !== read(key)) violations.push(`${key} is ${entry.value}, not ${read(key)}`)
      running.add(key)
      if (holdMs > 0) await sleep(cluster, holdMs)
      running.delete(key)
      database.set(key, ++entry.value)
      return entry.value
    })
  }
  const current = counters.implement(
    { add: handle, addLater: async (...call) => void (await handle(...call)) },
    { state },
  )
  const earlier = counters.implement({
    add: ({ key }) => database.set(key, read(key) + 1).get(key) as number,
    addLater: () => undefined,
  })
  const cluster: TestCluster = await virtualCluster({
    ...options,
    options: (id) => ({ applications: [id === stateless ? earlier : current] }),
  })
  const add: Counters['add'] = (from, key, holdMs = 0, beforeMs = 0) =>
    cluster
      .node(from)
      .request(counters.add, { key, holdMs, beforeMs }, { to: ownerOf(key), timeoutMs: 60_000 })
  return {
    ...{ cluster, database, violations, add },
    send: (from, key, holdMs) =>
      cluster
        .node(from)
        .send(counters.addLater, { key, holdMs, beforeMs: 0 }, { to: ownerOf(key) }),
    addToEach: async (from) =>
      new Set(await cluster.run(Promise.all(keys.map((key) => add(from, key))))),
    keysOf: (id) =>
      keys.filter((key) => cluster.node(id).state('counters', state).owner(key) === id),
  }
}
