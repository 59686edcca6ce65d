import type { ChurnFault, ChurnScenario } from './churn-rounds.ts'
import { LimitWorkload } from './limit-workload.ts'
import { StateWorkload } from './state-workload.ts'
import { TopicWorkload } from './topic-workload.ts'

const orderly: readonly ChurnFault[] = [
  'break',
  'join',
  'join',
  'drain',
  'drain and restart',
  'rolling restart',
]
const outages: readonly ChurnFault[] = [
  'kill and restart',
  'pause',
  'partition',
  'one-way partition',
]
const all: readonly ChurnFault[] = [...orderly, 'kill', ...outages, ...outages]

/** The scenarios of topics, state per key and rate limits. */
export const churnScenarios: readonly ChurnScenario[] = [
  {
    name: 'topics-orderly',
    summary: 'topics through joins, drains, rolling restarts and broken connections: no gap',
    faults: orderly,
    workload: (log, toss) =>
      new TopicWorkload(log, { isOrderly: true, overflows: false, expiresEarly: toss() }),
  },
  {
    name: 'topics-swarm',
    summary: 'topics through kills, pauses, partitions and full queues: no loss without a gap',
    faults: all,
    workload: (log, toss) =>
      new TopicWorkload(log, { isOrderly: false, overflows: toss(), expiresEarly: toss() }),
  },
  {
    name: 'topics-isolated',
    summary: 'a publisher dies behind a partition while subscribers restart: no loss without a gap',
    faults: ['death behind a partition', 'death behind a partition', 'join', 'break'],
    workload: (log, toss) =>
      new TopicWorkload(log, { isOrderly: false, overflows: false, expiresEarly: toss() }),
  },
  {
    name: 'topics-paused',
    summary: 'topics through bursts and pauses that sessions survive: no loss',
    faults: ['short pause'],
    workload: (log) =>
      new TopicWorkload(log, {
        isOrderly: false,
        isLossless: true,
        overflows: false,
        expiresEarly: false,
      }),
  },
  {
    name: 'topics-keys-orderly',
    summary: 'publishes race new keys past filters, through joins, drains and breaks: no gap',
    faults: orderly,
    workload: (log, toss) =>
      new TopicWorkload(log, {
        isOrderly: true,
        overflows: false,
        expiresEarly: toss(),
        racesKeys: true,
      }),
  },
  {
    name: 'topics-keys-swarm',
    summary: 'publishes race new keys through kills, pauses and partitions: no loss without a gap',
    faults: all,
    workload: (log, toss) =>
      new TopicWorkload(log, {
        isOrderly: false,
        overflows: toss(),
        expiresEarly: toss(),
        racesKeys: true,
      }),
  },
  {
    name: 'state-handover',
    summary: 'state per key, only in memory, through joins and drains: no lost update',
    faults: orderly,
    workload: (log) =>
      new StateWorkload(log, { writesThrough: false, handsOver: true, isLossless: true }),
  },
  {
    name: 'state-database',
    summary: 'write-through state per key through joins, drains and evictions: no lost update',
    faults: orderly,
    workload: (log, toss) =>
      new StateWorkload(log, {
        writesThrough: true,
        handsOver: toss(),
        isLossless: true,
        ...(toss() && { entriesMax: 3 }),
        ...(toss() && { lifetimeMs: 2_000 }),
      }),
  },
  {
    name: 'state-unload',
    summary:
      'state per key that only `unload` saves, through joins, drains and evictions: no lost update',
    faults: orderly,
    workload: (log, toss) =>
      new StateWorkload(log, {
        writesThrough: false,
        unloads: true,
        handsOver: toss(),
        isLossless: true,
        ...(toss() && { entriesMax: 3 }),
        ...(toss() && { lifetimeMs: 2_000 }),
      }),
  },
  {
    name: 'state-stalls',
    summary:
      'state per key, only in memory, through pauses that end before a failure: no lost update',
    faults: ['stall'],
    workload: (log) =>
      new StateWorkload(log, { writesThrough: false, handsOver: true, isLossless: true }),
  },
  {
    name: 'state-swarm',
    summary: 'state per key through kills, pauses and partitions: no stale copy',
    faults: all,
    workload: (log, toss) =>
      new StateWorkload(log, { writesThrough: toss(), handsOver: toss(), isLossless: false }),
  },
  {
    name: 'state-large',
    summary: 'state per key among 12, through joins that overlap with drains: no lost update',
    nodes: 12,
    faults: ['drain during a join', 'drain during a join', 'break'],
    workload: (log, toss) =>
      new StateWorkload(log, {
        ...{ writesThrough: false, handsOver: true, isLossless: true },
        // With few keys, some nodes have none, and are not pulled from.
        keys: toss() ? 12 : 100,
      }),
  },
  {
    name: 'state-large-swarm',
    summary: 'state per key among 12, through such joins, kills and pauses: no stale copy',
    nodes: 12,
    faults: ['drain during a join', 'stall', 'stall', 'short pause', ...outages],
    workload: (log, toss) =>
      new StateWorkload(log, { writesThrough: toss(), handsOver: toss(), isLossless: false }),
  },
  {
    name: 'limits-orderly',
    summary: 'rate limits in a small table through joins and drains: exact counts',
    faults: orderly,
    workload: (log) => new LimitWorkload(log, { isOrderly: true }),
  },
  {
    name: 'limits-swarm',
    summary: 'rate limits through kills, pauses and partitions: limited clients stay limited',
    faults: all,
    workload: (log) => new LimitWorkload(log, { isOrderly: false }),
  },
]
