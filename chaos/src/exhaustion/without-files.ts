import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Health } from 'nodosum'
import type { Child } from '../child.ts'
import { loopbackEndpoints, ProcessHarness } from '../process-harness.ts'
import { limitFreeFiles, restoreFileLimit } from './file-limit.ts'
import type { FilesOrder } from './files-node.ts'

/** The error code of each attempt, or null if it succeeded. */
export interface WithoutFiles {
  /** Start attempts with 0, 1, 2 … free descriptors, up to the first success. */
  readonly starts: readonly (string | null)[]
  /** A message that needs a file while the node can open none. */
  readonly stored: string | null
  /** Health checks that failed while no descriptor was free. */
  readonly complaints: readonly string[]
  /** Time from raising the limit until everything worked and the files health check passed. */
  readonly recoveredMs: number
}

const ids = ['n1', 'n2', 'n3'] as const
/** A node needs fewer descriptors than this to start, so a failure beyond it has another cause. */
const freeFilesMax = 64
const waitTimeoutMs = 30_000
const codePrefix = 'ERR_NODOSUM_'

/**
 * Exhausts a node's file descriptors during startup, and again while another node joins. Rejects if a process
 * exits, an error has no code, or the node cannot communicate with its peers.
 */
export async function withoutFiles(transport: 'h2' | 'quic'): Promise<WithoutFiles> {
  const program = join(import.meta.dirname, 'files-node.ts')
  await using harness = new ProcessHarness<FilesOrder>(program)
  const run = harness.directory
  const places = await loopbackEndpoints(ids)
  await harness.provision(places)
  revoke(run, [])
  for (const { nodeId, port } of places)
    harness.spawn(nodeId, [nodeId, String(port), run, transport])
  await harness.ready()
  const [starved, founder, late] = [harness.get('n1'), harness.get('n2'), harness.get('n3')]
  await mustWork(founder, { order: 'start' })
  const starts = await startWithFewFiles(starved)
  // The node may have started without a session. Open one now that stays open.
  restoreFileLimit(starved.pid)
  await untilWorks(starved, { order: 'ask', to: 'n2' })
  limitFreeFiles(starved.pid, 0)
  await mustWork(late, { order: 'start' })
  // Succeeds through a relay, or once one of the node's sockets is free.
  await untilWorks(starved, { order: 'ask', to: 'n3' })
  await untilWorks(late, { order: 'ask', to: 'n1' })
  const stored = await codeOf(starved, { order: 'store', to: 'n3' })
  revoke(run, ['n4'])
  const complaints = await untilHealth(starved, (all) => all.some(isOfRevocations))
  const startMs = performance.now()
  restoreFileLimit(starved.pid)
  await untilWorks(starved, { order: 'ask', to: 'n3' })
  await untilWorks(late, { order: 'ask', to: 'n1' })
  await untilWorks(starved, { order: 'store', to: 'n3' })
  await untilHealth(starved, (all) => !all.some((one) => isOfFiles(one) || isOfRevocations(one)))
  const recoveredMs = Math.round(performance.now() - startMs)
  await mustWork(starved, { order: 'close' })
  return { starts, stored, complaints, recoveredMs }
}

/** Replaces the revocation file, which every node reloads on change. */
function revoke(run: string, nodeIds: readonly string[]): void {
  writeFileSync(join(run, 'revoked'), JSON.stringify({ nodeIds }))
}

async function startWithFewFiles(child: Child<FilesOrder>): Promise<(string | null)[]> {
  const starts: (string | null)[] = []
  do {
    if (starts.length > freeFilesMax) throw new Error(`every start failed: ${starts.join(', ')}`)
    limitFreeFiles(child.pid, starts.length)
    starts.push(await codeOf(child, { order: 'start' }))
  } while (starts.at(-1) !== null)
  return starts
}

async function codeOf(child: Child<FilesOrder>, order: FilesOrder): Promise<string | null> {
  const code = (await child.ask(order)) as string | null
  if (code?.startsWith(codePrefix) === false) throw new Error(`${order.order}: ${code}`)
  return code
}

async function mustWork(child: Child<FilesOrder>, order: FilesOrder): Promise<void> {
  const code = await codeOf(child, order)
  if (code !== null) throw new Error(`${order.order}: ${code}`)
}

async function untilWorks(child: Child<FilesOrder>, order: FilesOrder): Promise<void> {
  await until(async () => {
    const code = await codeOf(child, order)
    return { isDone: code === null, last: `${order.order}: ${code}` }
  })
}

/** Resolves with the failing health checks once they match the condition. */
async function untilHealth(
  child: Child<FilesOrder>,
  isWanted: (complaints: readonly string[]) => boolean,
): Promise<string[]> {
  let complaints: string[] = []
  await until(async () => {
    const { checks } = (await child.ask({ order: 'health' })) as Health
    const bad = checks.filter(({ status }) => status !== 'ok')
    complaints = bad.map(({ name, detail }) => `${name}: ${detail}`)
    return { isDone: isWanted(complaints), last: `health: ${complaints.join(' | ')}` }
  })
  return complaints
}

async function until(look: () => Promise<{ isDone: boolean; last: string }>): Promise<void> {
  const deadline = performance.now() + waitTimeoutMs
  for (;;) {
    const { isDone, last } = await look()
    if (isDone) return
    if (performance.now() > deadline)
      throw new Error(`timed out after ${waitTimeoutMs} ms: ${last}`)
    await new Promise((resolve) => setTimeout(resolve, 100))
  }
}

function isOfFiles(complaint: string): boolean {
  return complaint.startsWith('files: ')
}

function isOfRevocations(complaint: string): boolean {
  return complaint.includes('revoked.file')
}
