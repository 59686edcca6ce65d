import { calls, contend, minuteMs, queue, sleep, type Workload } from './workloads.ts'

const longMs = 20 * minuteMs

/** States that resemble stuck work. They share a cluster, so each uses names of its own. */
export const harmlessStates: Readonly<Record<string, Workload>> = {
  'a long job': queue('long', { jobs: 1, handle: ({ cluster }) => sleep(cluster, longMs) }),
  'long jobs that declare their duration': queue('declared', {
    jobs: 3,
    expectedDurationMs: longMs,
    handle: ({ cluster }) => sleep(cluster, longMs),
  }),
  'long jobs while others finish': queue('mixed', {
    jobs: 3,
    handle: ({ cluster, index }) => sleep(cluster, index === 0 ? 3 * minuteMs : longMs),
  }),
  'long jobs that report progress': queue('progress', {
    jobs: 3,
    handle: async ({ cluster, context }) => {
      for (let minute = 0; minute < 20; minute++) {
        await sleep(cluster, minuteMs)
        context.progress(minute)
      }
    },
  }),
  'long jobs that run steps': queue('steps', {
    jobs: 3,
    handle: async ({ cluster, context }) => {
      for (let part = 0; part < 20; part++)
        await context.step(`part ${part}`, () => sleep(cluster, minuteMs))
    },
  }),
  'a paused queue': queue('paused', { jobs: 3, isPaused: true }),
  'delayed jobs without a worker': queue('delayed', { jobs: 3, workers: [], delayMs: longMs }),
  'a backlog behind a rate limit': queue('limited', {
    jobs: 20,
    limits: { clusterRate: { max: 1, perMs: minuteMs } },
  }),
  'a long tick that declares its duration': {
    start: (cluster) =>
      cluster
        .node('b')
        .schedule('backup', { everyMs: 10_000, overlap: 'skip', expectedDurationMs: longMs }, () =>
          sleep(cluster, longMs),
        ),
  },
  'a long-held leader lock with a standby on each other node': {
    start: (cluster) => contend(cluster, 'leader', 'abc', longMs),
  },
  'a singleton with standbys': {
    start: (cluster) => cluster.nodes.map((node) => node.singleton('billing', () => undefined)),
  },
  'a long queue for a lock that changes hands': {
    start: (cluster) => contend(cluster, 'busy', 'ab'.repeat(10), minuteMs),
  },
  'declared errors': calls('refusing', () => 'declared'),
  'a few undeclared errors': calls('flaky', (index) => (index % 30 === 0 ? 'undeclared' : 'ok')),
}
