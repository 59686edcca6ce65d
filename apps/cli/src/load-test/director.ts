/** Waits for the machines of a load test, starts their traffic, and collects their reports. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Node } from 'nodosum'
import { duration } from '../format.ts'
import { printNotice } from '../output.ts'
import { control, type Report } from './protocol.ts'
import { type MemorySample, progressLine, type Result, totalsOf, trendOf } from './result.ts'

export interface Goal {
  readonly machines: number
  /** Requests per second in the whole cluster. */
  readonly rate: number
  /** In milliseconds. */
  readonly duration: number
}

type Member = ReturnType<Node['members']>[number]

/** How long the machines wait for each other. */
export const gatherMs = 300_000
const reportEveryMs = 10_000

/** A living process that is too busy to answer for this long counts as missing. */
const patienceMs = 60_000

export async function direct(node: Node, goal: Goal, signal: AbortSignal): Promise<Result> {
  const machines = await gather(node, goal.machines, signal)
  const members = machines.flat()
  const run = new Run(node, members)
  const problems: string[] = []
  if (machines.length < goal.machines)
    problems.push(`only ${machines.length} of ${goal.machines} machines joined`)
  else await run.measure(goal, signal)

  const totals = totalsOf([...run.reports.values()])
  for (const [host, gone] of Map.groupBy(run.missing, ({ addresses }) => addresses[0]?.host))
    problems.push(`${gone.length} of the processes on ${host} went missing`)
  if (signal.aborted) problems.push('the test was interrupted')
  if (totals.failed > 0) problems.push(`${totals.failed} calls failed`)
  await Promise.allSettled(
    members.map(({ nodeId }) => node.request(control.finish, problems, { to: nodeId })),
  )
  return {
    passed: problems.length === 0,
    problems,
    machines: machines.length,
    processes: members.length,
    durationMs: Math.round(run.memory.at(-1)?.atMs ?? 0),
    ...totals,
    memoryMiBPerHour: trendOf(run.memory),
  }
}

/** Resolves with the members of each machine whose processes have all joined. */
async function gather(node: Node, wanted: number, signal: AbortSignal): Promise<Member[][]> {
  const deadlineMs = performance.now() + gatherMs
  for (let shown = 0; ; await pause(250, signal)) {
    const alive = node.members().filter(({ state }) => state === 'alive')
    const machines = [...Map.groupBy(alive, ({ tags }) => tags.machine).values()].filter(
      (members) => members.length === Number(members[0]?.tags.processes),
    )
    if (machines.length !== shown)
      printNotice(`${machines.length} of ${wanted} machines have joined.`)
    shown = machines.length
    if (shown >= wanted || signal.aborted || performance.now() > deadlineMs) return machines
  }
}

class Run {
  /** The latest report of each process. */
  readonly reports = new Map<string, Report>()
  readonly memory: MemorySample[] = []
  readonly missing = new Set<Member>()
  readonly #node: Node
  readonly #members: readonly Member[]

  constructor(node: Node, members: readonly Member[]) {
    this.#node = node
    this.#members = members
  }

  /** Ends early when a process is missing, because its peers' calls would fail for the rest of the time. */
  async measure({ rate, duration: ms }: Goal, signal: AbortSignal): Promise<void> {
    const nodes = this.#members.map(({ nodeId }) => nodeId)
    // As in the benchmark, gossip gets this long to reach every node.
    await pause(2_000 + 50 * nodes.length, signal)
    const plan = { nodes, perSecond: rate, ms }
    await this.#askAll((options) => this.#node.request(control.start, plan, options))
    printNotice(
      `Sending ${rate} requests a second among ${nodes.length} processes for ${duration(ms)}.`,
    )
    const startMs = performance.now()
    while (this.missing.size === 0 && !signal.aborted) {
      const leftMs = Math.max(0, startMs + ms - performance.now())
      await pause(leftMs > reportEveryMs ? reportEveryMs : leftMs + 500, signal)
      const atMs = performance.now() - startMs
      await this.#askAll(async (options) =>
        this.reports.set(options.to, await this.#node.request(control.report, null, options)),
      )
      const reports = [...this.reports.values()]
      const totals = totalsOf(reports)
      this.memory.push({ atMs, mib: totals.memoryMiB })
      const isOver = reports.every(({ isDone }) => isDone)
      printNotice(
        progressLine(atMs, totals) + (atMs > ms && !isOver ? '; waiting for late calls' : ''),
      )
      if (isOver) return
    }
  }

  /** An overloaded process may reject or miss a call, so each is asked until membership gives it up. */
  async #askAll(ask: (options: { readonly to: string }) => Promise<unknown>): Promise<void> {
    const deadlineMs = performance.now() + patienceMs
    const askOne = async (member: Member): Promise<unknown> => {
      try {
        return await ask({ to: member.nodeId })
      } catch {
        const state = this.#node.members().find(({ nodeId }) => nodeId === member.nodeId)?.state
        const isGone = (state !== 'alive' && state !== 'suspect') || performance.now() > deadlineMs
        return isGone ? this.missing.add(member) : await sleep(500, member).then(askOne)
      }
    }
    await Promise.all(this.#members.map(askOne))
  }
}

function pause(ms: number, signal: AbortSignal): Promise<void> {
  return sleep(ms, undefined, { signal }).catch(() => undefined)
}
