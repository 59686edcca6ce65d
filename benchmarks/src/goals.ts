/** What `--judge` demands of a run: ratios of medians, because absolute figures differ by machine. */
import type { CaseResult } from './statistics.ts'

interface Goal {
  readonly of: string
  /** Compared with this case; without it, limits are in the unit of the figure. */
  readonly to?: string
  /** A figure of `meta` instead of the median. */
  readonly figure?: string
  readonly atLeast?: number
  readonly atMost?: number
}

/** Medians of five rounds of the same code differ by so much. */
const noise = 0.95

const goals: readonly Goal[] = [
  { of: 'h2-request-64', to: 'nats-tls-request-64', atLeast: 10 },
  { of: 'quic-request-64', to: 'nats-tls-request-64', atLeast: 7 },
  { of: 'h2-request-64', to: 'ws-request-64', atLeast: 1.8 },
  { of: 'h2-contract-64', to: 'h2-request-64', atLeast: 0.7 },
  { of: 'quic-contract-64', to: 'quic-request-64', atLeast: 0.7 },
  // JetStream acknowledges before it syncs, unless it is told otherwise.
  { of: 'h2-stored-64', to: 'jetstream-stored-64', atLeast: 3 },
  // Both have a message on disk before they say so.
  { of: 'h2-stored-64', to: 'jetstream-synced-stored-64', atLeast: 3 },
  { of: 'h2-stored-64', to: 'store-stored-64', atLeast: 1 / 1.5 },
  { of: 'h2-lock-64', atLeast: 1_000 },
  { of: 'h2-lock-64', to: 'etcd-lock-64', atLeast: 1.5 },
  { of: 'h2-oneway', to: 'baseline-h2-oneway', atLeast: noise },
  { of: 'quic-oneway', to: 'baseline-quic-oneway', atLeast: noise },
  { of: 'h2-latency', atMost: 5 },
  { of: 'quic-latency', atMost: 5 },
  { of: 'h2-scraped-oneway', to: 'h2-oneway', figure: 'senderCpuUsPerMessage', atMost: 1.05 },
  { of: 'h2-watched-oneway', to: 'h2-oneway', figure: 'senderCpuUsPerMessage', atMost: 1.05 },
  { of: 'cluster-100', figure: 'scrapeMs', atMost: 50 },
  { of: 'cluster-100', figure: 'viewsCompleteS', atMost: 15 },
  { of: 'cluster-100', figure: 'restingMiB', atMost: 1_024 },
  { of: 'cluster-100', to: 'cluster-3', figure: 'requestCpuUs', atMost: 1.3 },
]

export const judgedCases: ReadonlySet<string> = new Set(
  goals.flatMap(({ of, to }) => (to === undefined ? [of] : [of, to])),
)

export interface Verdict {
  readonly isMet: boolean
  readonly text: string
}

/** One verdict for each goal; what was not measured is not met. */
export function judge(results: readonly CaseResult[]): Verdict[] {
  return goals.map(({ of, to, figure, atLeast, atMost }) => {
    const figureOf = (name: string): number => {
      const result = results.find((one) => one.case === name)
      return (figure === undefined ? result?.median : result?.meta[figure]) ?? Number.NaN
    }
    const value = figureOf(of) / (to === undefined ? 1 : figureOf(to))
    const isMet = atLeast === undefined ? value <= (atMost ?? 0) : value >= atLeast
    const limit = atLeast === undefined ? `at most ${atMost}` : `at least ${atLeast}`
    const what = [of, to].filter((name) => name !== undefined).join(' / ')
    const unit = figure === undefined ? '' : `, ${figure}`
    const verdict = isMet ? 'met   ' : 'MISSED'
    return { isMet, text: `${verdict} ${what}${unit} = ${value.toFixed(2)} (${limit})` }
  })
}
