import { onTestFinished } from 'vitest'
import { z } from 'zod'
import {
  type Contract,
  contract,
  type HandlersOf,
  type MessageDefinition,
  message,
  type RequestDefinition,
  request,
  type StreamingDefinition,
  streaming,
} from '../../packages/nodosum/src/index.ts'
import { createTestCluster, type TestCluster } from '../../packages/nodosum/src/testing/index.ts'
import type { TestNodeOptions } from '../../packages/nodosum/src/testing/test-cluster-options.ts'

type Errors = { DENIED: z.ZodString }
type Methods = {
  ask: RequestDefinition<z.ZodString, z.ZodString, Errors>
  tell: MessageDefinition<z.ZodString>
  work: MessageDefinition<z.ZodString>
  list: StreamingDefinition<z.ZodString, z.ZodString, Errors>
}

const errors = { DENIED: z.string() }
export const shop: Contract<Methods> = contract('shop', {
  ask: request({ input: z.string().trim(), output: z.string(), errors }),
  tell: message({ payload: z.string() }),
  work: message({ payload: z.string(), guarantee: 'at-least-once', deliveriesMax: 2 }),
  list: streaming({ input: z.string(), item: z.string(), errors }),
})

/** Starts the nodes `web` and `worker`. Only `worker` implements the shop. */
export async function shopCluster(
  handlers: Partial<HandlersOf<Methods>>,
  options: TestNodeOptions | ((id: string) => TestNodeOptions),
  time: 'real' | 'virtual' = 'virtual',
): Promise<TestCluster> {
  const implementation = shop.implement({
    ask: (text) => text,
    tell: () => undefined,
    work: () => undefined,
    async *list(text) {
      yield text
    },
    ...handlers,
  })
  const cluster = await createTestCluster({
    nodes: ['web', 'worker'],
    time,
    options: (id) => ({
      ...(typeof options === 'function' ? options(id) : options),
      applications: id === 'worker' ? [implementation] : [],
    }),
  })
  onTestFinished(() => cluster.close())
  return cluster
}

export function delay({ scheduler }: TestCluster, ms: number): Promise<void> {
  return new Promise((resolve) => void scheduler.after(ms, resolve))
}

export async function readAll(items: AsyncIterable<string>): Promise<string[]> {
  const all: string[] = []
  for await (const item of items) all.push(item)
  return all
}
