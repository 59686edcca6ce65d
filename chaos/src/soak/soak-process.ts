/** A soak process: `soak-process.ts <settings as JSON>`, run with `--expose-gc`. */
import { mkdirSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { createHistogram, monitorEventLoopDelay } from 'node:perf_hooks'
import { createNode, isNodosumError } from 'nodosum'
import { answerParent } from '../child.ts'
import { memberOptions, type NodeEndpoint } from '../member-options.ts'
import { dispatch, type OrderOf } from '../orders.ts'
import { breakConnections, countBroken } from './breakage.ts'

export interface SoakSettings extends NodeEndpoint {
  readonly directory: string
  /** Cluster size. */
  readonly nodes: number
  readonly transport: 'auto' | 'quic' | 'h2'
  /** Planted leak in MiB per hour, to test the leak detection. */
  readonly leakMib: number
}

export type SoakOrder = OrderOf<typeof commands>

/** Stats of a process since its last sample. */
export interface Sample {
  /** Metrics that must not grow, by name. */
  readonly figures: Readonly<Record<string, number>>
  /** How many requests ended with each outcome: `replied`, or a code. */
  readonly outcomes: Readonly<Record<string, number>>
  /** First error message for each code. */
  readonly examples: Readonly<Record<string, string>>
  /** Unconfirmed messages received. */
  readonly received: number
  /** Messages that were reordered, duplicated or lost. */
  readonly misplaced: number
  /** Connections and packets that `break` has hit. */
  readonly broken: number
  /** Members that this node declared dead. */
  readonly deaths: readonly string[]
  /** Members in the current view, including this node. */
  readonly present: number
}

/** An unconfirmed message, numbered consecutively per sender and receiver. */
interface Numbered {
  readonly from: string
  readonly number: number
  readonly text: string
}

const settings = JSON.parse(process.argv[2] ?? '{}') as SoakSettings
const dataDirectory = join(settings.directory, 'data', settings.nodeId)
const atOnce = 32
const turnMs = 5
const text = 'x'.repeat(256)
/** Interval of at-least-once messages: infrequent, but enough to exercise the store. */
const storedEveryMs = 1_000
const mib = 2 ** 20

// The node would create the directory only on its first write.
mkdirSync(dataDirectory, { recursive: true })
const node = await createNode({
  ...memberOptions(settings, settings.directory),
  transport: settings.transport,
  dataDirectory,
  join: { expect: settings.nodes, timeoutMs: 60_000 },
})
const application = node.application('soak')
const name = `${node.id}.${process.pid}`

let outcomes = new Map<string, number>()
let examples = new Map<string, string>()
let [received, misplaced] = [0, 0]
let deaths: string[] = []
const latency = createHistogram()
const delay = monitorEventLoopDelay({ resolution: 10 })
delay.enable()

/** Last sequence number from each sender, starting at the first that this process receives. */
const last = new Map<string, number>()
application.onMessage((payload) => {
  const { from, number } = payload as unknown as Numbered
  if (from === 'store') return
  const before = last.get(from) ?? number - 1
  last.set(from, number)
  received += 1
  if (number !== before + 1) misplaced += 1
})
application.onRequest((payload) => payload)
node.on('member', ({ member }) => {
  if (member.state === 'failed') deaths.push(member.nodeId)
})

const sent = new Map<string, number>()
let turn = 0
/** Picks the peers in round-robin order. */
function next(): string | undefined {
  const others = application.nodes().filter((id) => id !== node.id)
  return others[turn++ % others.length]
}

/** One request and one message to the next node. */
async function ask(): Promise<string> {
  const to = next()
  if (to === undefined) return 'no peer available'
  const number = (sent.get(to) ?? 0) + 1
  if (application.trySend(to, { from: name, number, text }) === 'accepted') sent.set(to, number)
  const startMs = performance.now()
  let outcome: string
  try {
    const answer = await application.request(to, { number, text }, { idempotent: true })
    const isRight = (answer as { number: number } | null)?.number === number
    outcome = isRight ? 'replied' : 'a wrong answer'
  } catch (error) {
    outcome = isNodosumError(error) ? error.code : String(error)
    if (!examples.has(outcome)) examples.set(outcome, String(error))
  }
  latency.record(Math.max(1, Math.round((performance.now() - startMs) * 1_000)))
  outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1)
  return outcome
}

/** Sends requests as fast as the peers reply. Returns the replies per second. */
async function carry({ forMs }: { forMs: number }): Promise<number> {
  const startMs = performance.now()
  let answered = 0
  const work = async (): Promise<void> => {
    while (performance.now() - startMs < forMs) {
      if ((await ask()) === 'replied') answered += 1
      // Back off after a rejection.
      else await new Promise((resolve) => setTimeout(resolve, turnMs))
    }
  }
  await Promise.all(Array.from({ length: atOnce }, work))
  return (answered * 1_000) / (performance.now() - startMs)
}

let offering: NodeJS.Timeout | undefined
/** Starts sending requests at a fixed rate, regardless of their outcomes. */
function offer({ perSecond }: { perSecond: number }): void {
  clearInterval(offering)
  let [dueMs, storedMs] = [performance.now(), performance.now()]
  offering = setInterval(() => {
    const nowMs = performance.now()
    for (; dueMs < nowMs; dueMs += 1_000 / perSecond) void ask()
    for (; storedMs < nowMs; storedMs += storedEveryMs) {
      const to = next()
      if (to === undefined) continue
      const options = { guarantee: 'at-least-once' } as const
      application.send(to, { from: 'store', text }, options).catch((error: unknown) => {
        const outcome = `store: ${String(error)}`
        outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1)
      })
    }
  }, turnMs)
}

const leaked: number[][] = []
let leakedMs = performance.now()
function leak(): void {
  const bytes = ((performance.now() - leakedMs) / 3_600_000) * settings.leakMib * mib
  leakedMs = performance.now()
  leaked.push(Array.from({ length: bytes / Float64Array.BYTES_PER_ELEMENT }, Math.random))
}

function figures(): Sample['figures'] {
  const lagMs = delay.percentile(99) / 1e6
  const [p50Ms, p99Ms] = [latency.percentile(50) / 1e3, latency.percentile(99) / 1e3]
  // Collectable garbage is not a leak.
  globalThis.gc?.()
  const { heapUsed, external, rss } = process.memoryUsage()
  const { tables, stored, sessions } = node.metrics()
  latency.reset()
  delay.reset()
  return {
    'heap after collection': heapUsed / mib,
    'memory outside the heap': external / mib,
    'resident memory': rss / mib,
    'active resources': process.getActiveResourcesInfo().length,
    'open files': readdirSync('/proc/self/fd').length,
    'event loop delay, p99': lagMs,
    'latency, p50': p50Ms,
    'latency, p99': p99Ms,
    'data directory': bytesIn(dataDirectory) / mib,
    sessions,
    'stored messages': (stored?.pending ?? 0) + (stored?.dead ?? 0),
    ...Object.fromEntries(
      Object.entries(tables).map(([kind, { entries }]) => [`table ${kind}`, entries]),
    ),
  }
}

function bytesIn(directory: string): number {
  let bytes = 0
  for (const entry of readdirSync(directory, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name)
    // The file may have been deleted meanwhile.
    if (entry.isFile()) bytes += statSync(path, { throwIfNoEntry: false })?.size ?? 0
  }
  return bytes
}

function sample(): Sample {
  leak()
  const taken = {
    figures: figures(),
    outcomes: Object.fromEntries(outcomes),
    examples: Object.fromEntries(examples),
    received,
    misplaced,
    broken: countBroken(),
    deaths,
    present: node.members().filter(({ state }) => state === 'alive').length,
  }
  outcomes = new Map()
  examples = new Map()
  ;[received, misplaced, deaths] = [0, 0, []]
  return taken
}

const commands = {
  carry,
  offer,
  sample,
  break: ({ forMs }: { forMs: number }) => breakConnections(forMs),
  close: () => {
    clearInterval(offering)
    return node.close()
  },
}
answerParent(dispatch(commands))
