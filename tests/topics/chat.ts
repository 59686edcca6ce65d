import { onTestFinished } from 'vitest'
import { z } from 'zod'
import {
  contract,
  type Gap,
  type Node,
  type Subscription,
  type TopicMethod,
  topic,
} from '../../packages/nodosum/src/index.ts'
import {
  createTestCluster,
  type TestCluster,
  type TestClusterOptions,
} from '../../packages/nodosum/src/testing/index.ts'

export const chat: {
  readonly said: TopicMethod<'tenant' | 'room', z.ZodNumber>
  readonly raw: TopicMethod<never>
} = contract('chat', {
  said: topic({ key: ['tenant', 'room'], payload: z.number() }),
  raw: topic({}),
})

export const room = { tenant: 'acme', room: '7' }

export async function start(
  options: TestClusterOptions = {},
): Promise<{ cluster: TestCluster; a: Node; b: Node; c: Node }> {
  const cluster = await createTestCluster({
    nodes: ['a', 'b', 'c'],
    time: 'virtual',
    seed: 1,
    ...options,
  })
  onTestFinished(() => cluster.close())
  return { cluster, a: cluster.node('a'), b: cluster.node('b'), c: cluster.node('c') }
}

export interface Listener {
  /** Payloads and the reasons of gaps, in order of arrival. */
  readonly events: unknown[]
  readonly gaps: Gap[]
  readonly subscription: Subscription
}

export async function listen(
  cluster: TestCluster,
  node: Node,
  key: Record<string, string> = {},
  method: TopicMethod = chat.said,
): Promise<Listener> {
  const events: unknown[] = []
  const gaps: Gap[] = []
  const onGap = (gap: Gap): void => {
    events.push(gap.reason)
    gaps.push(gap)
  }
  const subscription = await cluster.run(
    node.subscribe(method, key, (payload) => events.push(payload), { onGap }),
  )
  return { events, gaps, subscription }
}

/** Publishes without awaiting in between, and leaves time for delivery and gaps. */
export async function say(cluster: TestCluster, node: Node, ...numbers: number[]): Promise<void> {
  await cluster.run(Promise.all(numbers.map((number) => node.publish(chat.said, room, number))))
  await cluster.advance(2_500)
}

export function range(length: number): number[] {
  return Array.from({ length }, (_, index) => index)
}

export function code(name: string): { code: string } {
  return { code: `ERR_NODOSUM_${name}` }
}
