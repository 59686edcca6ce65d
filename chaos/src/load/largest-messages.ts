import type { Finding } from '../cluster/view-audit.ts'
import { type Audits, LoadCluster } from './load-cluster.ts'
import type { LargeTally } from './make-load.ts'
import type { MemoryUse } from './memory-watch.ts'
import {
  checkAllAnswered,
  checkAudits,
  finding,
  type LoadReport,
  type LoadRun,
} from './scenario.ts'
import type { Tally } from './tally.ts'

/** Measurements with messages of one size. */
export interface LargestMessages {
  readonly messageBytesMax: number
  readonly large: readonly LargeTally[]
  readonly small: Tally
  readonly memory: MemoryUse
  readonly audits: Audits
}

const mebibyte = 1_048_576
/** The default and the maximum message size limit. */
const sizes = [mebibyte, 16 * mebibyte] as const
/** Bytes reserved in each message for its envelope. */
const envelopeBytes = 64
const smallPerSecond = 100
const tooLarge = 'ERR_NODOSUM_MESSAGE_TOO_LARGE'
/** Memory allowed for unfinished work: a byte minimum, and a number of maximum-size messages. */
const memoryBytesMin = 64 * mebibyte
const messagesKept = 16
/** Allowance for uncollected garbage. */
const garbageBytes = 128 * mebibyte

/** Two nodes exchange maximum-size messages alongside small requests. */
export async function largestMessages({ isBrief, forMs }: LoadRun): Promise<LoadReport> {
  const findings: Finding[] = []
  const measured: Record<string, unknown> = {}
  for (const messageBytesMax of sizes) {
    const memoryBytesMax = memoryFor(messageBytesMax)
    const layers = { streams: { messageBytesMax }, messaging: { memoryBytesMax } }
    const wanted = { loaded: 2, layers, isBrief }
    const { result, audits } = await LoadCluster.run(wanted, async (cluster) => {
      const startMs = performance.now()
      const bytes = messageBytesMax - envelopeBytes
      const large = cluster.loaded.map((each, at) => {
        return each.ask({ order: 'send-large', to: at === 0 ? 'n1' : 'n0', forMs, bytes })
      })
      const small = cluster.loaded[0]?.ask({
        order: 'offer',
        to: 'n1',
        forMs,
        perSecond: smallPerSecond,
        withMessages: false,
      })
      return {
        messageBytesMax,
        large: (await Promise.all(large)) as LargeTally[],
        small: (await small) as Tally,
        memory: cluster.memory.since(startMs),
      }
    })
    findings.push(...checkLargest({ ...result, audits }, isBrief))
    measured[`${messageBytesMax / mebibyte} MiB`] = result
  }
  return { findings, measured }
}

function memoryFor(messageBytesMax: number): number {
  return Math.max(memoryBytesMin, messagesKept * messageBytesMax)
}

export function checkLargest(run: LargestMessages, isBrief: boolean): Finding[] {
  const { messageBytesMax, large, small, memory, audits } = run
  const mib = messageBytesMax / mebibyte
  const handled = large.map((each) => each.handled)
  const failed = large.flatMap(({ codes }) => Object.keys(codes))
  const more = large.map(({ oneByteMore }) => oneByteMore)
  const findings = [
    finding(
      `messages of ${mib} MiB that arrived whole, from each end`,
      [...handled, ...failed].join(', '),
      'all, and at least one',
      handled.length > 0 && handled.every((count) => count > 0) && failed.length === 0,
    ),
    finding(
      `${mib} MiB and one byte`,
      more.join(', '),
      tooLarge,
      more.length > 0 && more.every((code) => code === tooLarge),
    ),
    checkAllAnswered(`small requests beside ${mib} MiB`, [small]),
    ...checkAudits(audits),
  ]
  if (isBrief) return findings
  const growth = memory.peakMib - memory.firstMib
  const limit = (memoryFor(messageBytesMax) + garbageBytes) / mebibyte
  const isKept = memory.firstMib > 0 && growth <= limit
  const what = `growth of memory with ${mib} MiB`
  return [...findings, finding(what, `${Math.round(growth)} MiB`, `at most ${limit} MiB`, isKept)]
}
