import type { Scenario, Step } from '../step.ts'
import { healAndConverge } from './start-cluster.ts'

/** About 1.5 times the CPU that a node uses at one request a second. */
const quotaCores = 0.004

/** Starts nodes that have TCP ports and each send one request a second. */
function startWithRequests(hosts: readonly string[]): Step[] {
  const alone = hosts.slice(0, 1)
  return [
    { do: 'start', hosts, overMs: 500, alone, listens: true, requestEveryMs: 1_000 },
    { do: 'await', until: { kind: 'converged' }, withinMs: 60_000 },
    { do: 'run', forMs: 30_000 },
    { do: 'measure' },
  ]
}

/** Kills processes, and requires every other node to detect it in time. */
function kill(hosts: readonly string[], withinMs: number): Step[] {
  return [
    { do: 'fault', fault: { kind: 'crash', hosts }, forMs: null },
    { do: 'await', until: { kind: 'failed', hosts }, withinMs },
  ]
}

/** Gives hosts more input than they can handle for `seconds`, so that it waits longer and longer. */
function peak(hosts: readonly string[], seconds: number, cpuMsPerSecond: number): Step[] {
  return Array.from({ length: seconds }, (): Step[] => [
    { do: 'burst', hosts, count: 4, costMs: cpuMsPerSecond / 4 },
    { do: 'run', forMs: 1_000 },
  ]).flat()
}

export const backlog: Scenario = {
  name: 'backlog',
  summary:
    'Input waits for many seconds at a node with a CPU quota; it is never declared dead. Then it is killed, and all detect that in time.',
  nodes: 46,
  nodesMin: 4,
  steps: ({ hosts, random }) => {
    const slow = [random.pick(hosts) ?? 'n0']
    return [
      ...startWithRequests(hosts),
      { do: 'limit-cpu', hosts: slow, cores: 2 * quotaCores },
      ...peak(slow, 30, 7),
      { do: 'run', forMs: 30_000 },
      { do: 'await', until: { kind: 'converged' }, withinMs: 15_000 },
      ...peak(slow, 20, 7),
      ...kill(slow, 5_000),
      ...healAndConverge(hosts, 15_000),
    ]
  },
}

export const pauseUnderQuota: Scenario = {
  name: 'pause-under-quota',
  summary:
    'A node with a tight CPU quota pauses for 8 s. It is declared dead at most once, and stays a member while it works off its backlog. A kill is then detected in time.',
  nodes: 46,
  nodesMin: 4,
  steps: ({ hosts, random }) => {
    const slow = [random.pick(hosts) ?? 'n0']
    return [
      ...startWithRequests(hosts),
      { do: 'limit-cpu', hosts: slow, cores: quotaCores },
      { do: 'fault', fault: { kind: 'pause', hosts: slow }, forMs: 8_000 },
      { do: 'run', forMs: 8_000 },
      { do: 'await', until: { kind: 'converged' }, withinMs: 10_000 },
      { do: 'run', forMs: 20_000 },
      ...peak(slow, 10, 2),
      { do: 'expect', metric: 'falseDeaths', max: hosts.length - 1 },
      ...kill(slow, 5_000),
      ...healAndConverge(hosts, 15_000),
    ]
  },
}

export const allSlow: Scenario = {
  name: 'all-slow',
  summary:
    'All nodes share too few cores, and half of them get bursts of handshakes; no node is declared dead. A kill is still detected.',
  nodes: 100,
  nodesMin: 8,
  steps: ({ hosts, random }) => {
    const bursts = (): Step[] => [
      {
        do: 'burst',
        hosts: random.shuffle([...hosts]).slice(0, hosts.length / 2),
        count: 5,
        costMs: 8,
      },
      { do: 'run', forMs: 15_000 },
    ]
    return [
      ...startWithRequests(hosts),
      { do: 'limit-cpu', hosts, cores: hosts.length * quotaCores },
      ...bursts(),
      ...bursts(),
      ...bursts(),
      ...kill([random.pick(hosts) ?? 'n0'], 30_000),
      { do: 'await', until: { kind: 'converged' }, withinMs: 60_000 },
      ...healAndConverge(hosts, 15_000),
    ]
  },
}
