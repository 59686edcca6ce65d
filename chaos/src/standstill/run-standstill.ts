import { join } from 'node:path'
import type { NodeOptions } from 'nodosum'
import type { Child } from '../child.ts'
import { ProcessHarness } from '../process-harness.ts'
import type { Order, Report } from './standstill-node.ts'

/** Result of a run. */
export interface Standstill {
  /** Keyed by node id. */
  readonly reports: Readonly<Record<string, Report>>
  /** Empty when nothing was lost, repeated or reordered. */
  readonly problems: readonly string[]
}

/** Idle timeout of a connection; much longer than any stall here. */
const idleTimeoutMs = 30_000
const ids = ['first', 'second'] as const
const messagesBetween = 500
const waitTimeoutMs = 60_000

/** Two processes send to each other continuously while first one, then the other, blocks its event loop. */
export async function runStandstill(
  forMs: number,
  options: Partial<NodeOptions> = {},
): Promise<Standstill> {
  const program = join(import.meta.dirname, 'standstill-node.ts')
  await using harness = new ProcessHarness<Order>(program)
  const quic = { idleTimeoutMs, keepAliveMs: 3_000 }
  const nodeOptions = { layers: { quic }, transport: 'quic', ...options }
  for (const id of ids) await harness.start(id, [id, harness.directory, nodeOptions])
  const children = harness.all
  await untilAllHave(children, messagesBetween)
  for (const child of children) {
    const before = await leastReceived(children)
    await child.ask({ order: 'stand-still', forMs })
    await untilAllHave(children, before + messagesBetween)
  }
  for (const child of children) await child.ask({ order: 'finish' })
  return await settled(children)
}

async function reportsOf(children: readonly Child<Order>[]): Promise<Report[]> {
  const reports: Report[] = []
  for (const child of children) reports.push((await child.ask({ order: 'report' })) as Report)
  return reports
}

async function leastReceived(children: readonly Child<Order>[]): Promise<number> {
  const counts = (await reportsOf(children)).map(
    ({ received }) => Object.values(received)[0]?.count ?? 0,
  )
  return Math.min(...counts)
}

async function untilAllHave(children: readonly Child<Order>[], count: number): Promise<void> {
  const deadline = performance.now() + waitTimeoutMs
  while ((await leastReceived(children)) < count) {
    if (performance.now() > deadline) {
      const reports = JSON.stringify(await reportsOf(children))
      throw new Error(
        `timed out after ${waitTimeoutMs} ms waiting for ${count} messages each: ${reports}`,
      )
    }
    await new Promise((resolve) => setTimeout(resolve, 50))
  }
}

/** Waits until everything has arrived, at most a minute. */
async function settled(children: readonly Child<Order>[]): Promise<Standstill> {
  const deadline = performance.now() + waitTimeoutMs
  for (;;) {
    const [first, second] = (await reportsOf(children)) as [Report, Report]
    const reports = { [ids[0]]: first, [ids[1]]: second }
    const problems = [
      ...problemsOf(ids[0], first, ids[1], second),
      ...problemsOf(ids[1], second, ids[0], first),
    ]
    if (problems.length === 0 || performance.now() > deadline) return { reports, problems }
    await new Promise((resolve) => setTimeout(resolve, 100))
  }
}

function problemsOf(from: string, sender: Report, to: string, receiver: Report): string[] {
  const sent = sender.sent[to] ?? 0
  const { count = 0, gaps = 0 } = receiver.received[from] ?? {}
  const problems: string[] = []
  if (count !== sent) problems.push(`${from} sent ${sent} messages, ${to} got ${count}`)
  if (gaps > 0) problems.push(`${to} got messages of ${from} out of order ${gaps} times`)
  const codes = [...new Set(sender.undelivered)].join(', ')
  const { length } = sender.undelivered
  if (length > 0) problems.push(`${from} reported ${length} undelivered messages: ${codes}`)
  return problems
}
