import type { MetricsSnapshot } from '../ports.ts'
import { methodsOf } from './method-metrics.ts'
import type { Labels, Metric, Sample } from './metric.ts'

const applicationsMax = 64
const peersMax = 128
const topicsMax = 128
const methodsMax = 256

/** Cardinality limits of the labels that grow with the cluster and its applications. */
export const labelValuesMax: Readonly<Record<'application' | 'peer' | 'topic' | 'method', number>> =
  {
    application: applicationsMax,
    peer: peersMax,
    topic: topicsMax,
    method: methodsMax,
  }

/** The label value of merged series. It cannot clash, as application and node names have no parentheses. */
export const overflowValue = '(other)'

/** Limits label cardinality: keeps the first values of a label and merges the rest. */
export class LabelLimits {
  readonly #kept: ReadonlyMap<string, ReadonlySet<string>>
  /** The number of values that exceeded the cardinality limit and were merged, by label. */
  readonly overflowed: Readonly<Record<string, number>>

  constructor({
    applications = {},
    connections,
    stored,
    topics = {},
    state: states = {},
  }: MetricsSnapshot) {
    const breakers = [
      ...(connections?.breakers ?? []),
      ...Object.values(applications).flatMap((application) => application.breakers),
    ]
    const budgets = Object.values(applications).flatMap(({ peerErrorBudgets }) => peerErrorBudgets)
    const shown = [
      ...breakers.filter(({ state }) => state === 'open'),
      ...budgets.filter(({ burn }) => burn >= 1),
    ]
    // A store can hold jobs of applications that this process has never used.
    const queued = (stored?.jobs ?? []).map(({ application }) => application)
    const values: Record<string, string[]> = {
      application: [
        ...new Set([...Object.keys({ ...applications, ...topics, ...states }), ...queued]),
      ],
      peer: [...new Set(shown.map(({ peer }) => peer))],
      method: methodsOf({ applications }).map(([one]) => `${one.application}/${one.method}`),
      topic: Object.entries(topics).flatMap(([application, named]) =>
        Object.keys(named).map((topic) => `${application}/${topic}`),
      ),
    }
    const limited = Object.entries(labelValuesMax)
    this.#kept = new Map(
      limited.map(([label, most]) => [label, new Set(values[label]?.slice(0, most))]),
    )
    this.overflowed = Object.fromEntries(
      limited.map(([label, most]) => [label, Math.max(0, (values[label]?.length ?? 0) - most)]),
    )
  }

  /** Returns a metric's samples, merging those whose label values exceed the cardinality limit. */
  apply({ merge = 'sum', isBounded }: Metric, samples: readonly Sample[]): readonly Sample[] {
    if (isBounded || Object.values(this.overflowed).every((count) => count === 0)) return samples
    const merged = new Map<string, Sample>()
    for (const { labels, value } of samples) {
      const limited = Object.fromEntries(
        Object.entries(labels).map(([label, text]) => [label, this.#limited(label, text, labels)]),
      )
      const key = JSON.stringify(limited)
      const known = merged.get(key)
      merged.set(key, {
        labels: limited,
        value: known === undefined ? value : mergeValues(known.value, value, merge),
      })
    }
    return [...merged.values()]
  }

  #limited(label: string, text: string, { application }: Labels): string {
    const kept = this.#kept.get(label)
    // Topics and methods are counted over all contracts, or the limits would multiply.
    const value = label === 'topic' || label === 'method' ? `${application}/${text}` : text
    return kept === undefined || kept.has(value) ? text : overflowValue
  }
}

function mergeValues(
  one: Sample['value'],
  other: Sample['value'],
  merge: 'sum' | 'max',
): Sample['value'] {
  if (typeof one === 'number' || typeof other === 'number') {
    const [a, b] = [one as number, other as number]
    return merge === 'max' ? Math.max(a, b) : a + b
  }
  const counts = one.counts.map((count, bucket) => count + (other.counts[bucket] ?? 0))
  return { bounds: one.bounds, counts, sum: one.sum + other.sum }
}
