import { anyNode, contract, type Implementation, request } from 'nodosum'
import type { TestCluster } from 'nodosum/testing'
import { z } from 'zod'
import { type BadState, failureOf, warningOf } from './bad-state.ts'

const stock = contract('stock', {
  count: request({ input: z.number(), output: z.number() }),
  reserve: request({ input: z.number(), output: z.number() }),
})

/** `reserve` throws for a negative count. */
export const stockKeeper: Implementation = stock.implement({
  count: (count) => count,
  reserve: (count) => {
    if (count < 0) throw new Error('private detail')
    return count
  },
})

/** A handler that throws until it is fixed. */
function faulty() {
  let isFixed = false
  return {
    run: (): void => {
      if (!isFixed) throw new Error('private detail')
    },
    fix: (): void => {
      isFixed = true
    },
  }
}

export async function enqueue(
  cluster: TestCluster,
  from: string,
  count: number,
  options: object = {},
): Promise<void> {
  for (let job = 0; job < count; job++)
    await cluster.run(
      cluster
        .node(from)
        .application('mail')
        .send(anyNode(), job, { guarantee: 'at-least-once', ...options }),
    )
}

export function work(
  cluster: TestCluster,
  id: string,
  send: (job: number) => void | Promise<void> = () => undefined,
): void {
  cluster
    .node(id)
    .application('mail')
    .onMessage((job) => send(Number(job)))
}

export interface VirtualState extends BadState<TestCluster> {
  readonly applications?: ((nodeId: string) => readonly Implementation[]) | undefined
  readonly hasVoters?: boolean
  readonly hasSharedStore?: boolean
  /** When the state must be reported. Default: after a minute. */
  readonly afterMs?: number
}

/** States that take minutes to develop, on the nodes a, b and c in virtual time. */
export const virtualStates: readonly VirtualState[] = [
  {
    name: 'every job fails',
    provoke: async (cluster) => {
      const { run, fix } = faulty()
      work(cluster, 'b', run)
      await enqueue(cluster, 'a', 12, { redeliveryMinMs: 5_000, redeliveryMaxMs: 5_000 })
      return fix
    },
    title: /^Jobs of mail are failing$/,
    remedy: 'nodosum jobs list',
    level: 'WARNING',
    alert: warningOf('jobs'),
  },
  {
    name: 'one method throws beside a busier one that works',
    provoke: async (cluster) => {
      const call = async (count: number): Promise<void> => {
        for (let second = 0; second < 12; second++) {
          const methods = [stock.count, stock.count, stock.reserve]
          await cluster.run(
            Promise.allSettled(
              methods.map((method) => cluster.node('a').request(method, count, { to: 'b' })),
            ),
          )
          await cluster.advance(1_000)
        }
      }
      await call(-1)
      return () => call(1)
    },
    afterMs: 30_000,
    title: /^The handler of stock\/reserve is failing$/,
    remedy: 'roll back',
    level: 'WARNING',
    alert: warningOf('handlers'),
  },
  {
    name: 'a job has no worker',
    provoke: async (cluster) => {
      await enqueue(cluster, 'a', 1)
      return () => work(cluster, 'b')
    },
    title: /^Jobs of mail have no worker$/,
    remedy: 'Start a node that handles mail',
    level: 'WARNING',
    alert: warningOf('jobs'),
  },
  {
    name: 'a backlog ages behind stuck workers',
    provoke: async (cluster) => {
      const stuck = Promise.withResolvers<void>()
      work(cluster, 'b', () => stuck.promise)
      await enqueue(cluster, 'a', 20)
      return stuck.resolve
    },
    title: /^Jobs of mail are waiting too long$/,
    remedy: 'Add workers for mail',
    level: 'WARNING',
    alert: warningOf('jobs'),
  },
  {
    name: 'jobs are dead-lettered',
    provoke: async (cluster) => {
      work(cluster, 'b', faulty().run)
      await enqueue(cluster, 'c', 3, { deliveriesMax: 1 })
      return () => cluster.run(cluster.node('c').deadLetters.purge({ application: 'mail' }))
    },
    title: /^Jobs were dead-lettered$/,
    remedy: 'replay or purge',
    level: 'WARNING',
    alert: 'alertname="NodosumDeadLetters"',
  },
  {
    name: 'every node is drained',
    provoke: async (cluster) => {
      for (const node of cluster.nodes) await cluster.run(node.drain())
      return () => cluster.run(Promise.all(cluster.nodes.map((node) => node.undrain())))
    },
    readyStatus: 503,
    title: /^No node accepts work$/,
    remedy: 'nodosum undrain a',
    level: 'CRITICAL',
    alert: failureOf('drain'),
  },
  {
    name: 'a node is dead',
    provoke: async (cluster) => {
      await cluster.kill('c')
      return () => cluster.restart('c')
    },
    title: /^2 of 3 nodes are healthy$/,
    remedy: 'Restart c',
    level: 'CRITICAL',
    alert: 'alertname="NodosumTargetDown"',
  },
  {
    name: 'jobs are stranded on a dead node',
    provoke: async (cluster) => {
      await enqueue(cluster, 'c', 3, {
        notBefore: new Date(cluster.scheduler.wallMs() + 3_600_000),
      })
      await cluster.advance(15_000)
      await cluster.kill('c')
      return () => cluster.restart('c')
    },
    title: /^Jobs are stranded on c/,
    remedy: 'Start c with its dataDirectory',
    level: 'CRITICAL',
    alert: warningOf('stranded-jobs'),
  },
  {
    name: 'the network is partitioned',
    provoke: async (cluster) => {
      cluster.partition(['a', 'b'], ['c'])
      await cluster.converge()
      return () => cluster.heal()
    },
    title: /^2 of 3 nodes are healthy$/,
    remedy: 'Restart c',
    level: 'CRITICAL',
    alert: 'alertname="NodosumClusterSizeDivergence"',
  },
  {
    name: 'a voter was scaled away',
    hasVoters: true,
    provoke: async (cluster) => {
      await cluster.run(cluster.node('c').close())
      return () => cluster.restart('c')
    },
    title: /^A voter is missing$/,
    remedy: 'nodosum voters change',
    level: 'WARNING',
    alert: warningOf('quorum'),
  },
  {
    name: 'the quorum is lost',
    hasVoters: true,
    provoke: async (cluster) => {
      cluster.partition(['a'], ['b'], ['c'])
      await cluster.converge()
      return () => cluster.heal()
    },
    title: /^Locks have no quorum/,
    remedy: 'Start b, c',
    level: 'CRITICAL',
    alert: failureOf('quorum'),
  },
  {
    name: 'a singleton keeps crashing',
    provoke: async (cluster) => {
      const singleton = cluster.node('b').singleton('billing', () => {
        throw new Error('no connection')
      })
      return () => cluster.run(singleton.stop())
    },
    title: /^Singleton billing is not running$/,
    remedy: 'singleton.failed',
    level: 'WARNING',
    alert: warningOf('quorum'),
  },
  {
    name: 'a schedule keeps failing',
    provoke: async (cluster) => {
      const { run, fix } = faulty()
      cluster
        .node('b')
        .schedule(
          'report',
          { everyMs: 10_000, redeliveryMinMs: 7_000, redeliveryMaxMs: 7_000 },
          run,
        )
      return fix
    },
    title: /^Schedule report is failing or late$/,
    remedy: 'nodosum schedules list',
    level: 'WARNING',
    alert: warningOf('schedules'),
  },
  ...(['wait', 'skip'] as const).map(
    (overlap): BadState<TestCluster> => ({
      name: `a hung run blocks a schedule (${overlap})`,
      provoke: async (cluster) => {
        const stuck = Promise.withResolvers<void>()
        cluster
          .node('b')
          .schedule(
            'report',
            { everyMs: 5_000, missedAfterMs: 10_000, overlap },
            () => stuck.promise,
          )
        return stuck.resolve
      },
      title: /^Schedule report is failing or late$/,
      remedy: 'nodosum schedules list',
      level: 'WARNING',
      alert: warningOf('schedules'),
    }),
  ),
]
