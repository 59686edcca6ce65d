/** The stats of one topic since process start. `subscriptions` is a gauge. */
export interface TopicReport {
  readonly published: number
  readonly received: number
  readonly dropped: number
  readonly handlerErrors: number
  readonly subscriptions: number
  /** By reason. Reasons that have not occurred may be missing. */
  readonly gaps: Readonly<Record<string, number>>
}

/** One topic, summed over the nodes that responded. */
export interface TopicRow extends TopicReport {
  /** The nodes with at least one subscription. */
  readonly nodes: readonly string[]
  readonly publishedPerS: number
  readonly receivedPerS: number
}

/** By contract, then by topic, as in `node.metrics().topics`. */
export type TopicSnapshots = Readonly<Record<string, Readonly<Record<string, TopicReport>>>>

/** Keeps a node's report small, because it is sent every second while a dashboard is open. */
const topicsMax = 128

/** Names topics as `contract/topic`, and sums those above the limit as `(other)`. */
export function topicReports(snapshots: TopicSnapshots): Readonly<Record<string, TopicReport>> {
  const all = Object.entries(snapshots).flatMap(([contract, topics]) =>
    Object.entries(topics).map(([topic, stats]) => ({ ...stats, name: `${contract}/${topic}` })),
  )
  const groups = Map.groupBy(all, ({ name }, index) => (index < topicsMax ? name : '(other)'))
  return Object.fromEntries([...groups].map(([name, group]) => [name, sumTopics(group)]))
}

/** The contract of each topic that a report names. */
export function topicContracts(topics: Readonly<Record<string, TopicReport>>): readonly string[] {
  return Object.keys(topics)
    .filter((name) => name.includes('/'))
    .map((name) => name.slice(0, name.lastIndexOf('/')))
}

export function sumTopics(reports: readonly TopicReport[]): TopicReport {
  const sum = { published: 0, received: 0, dropped: 0, handlerErrors: 0, subscriptions: 0 }
  const gaps = new Map<string, number>()
  for (const report of reports) {
    for (const field of Object.keys(sum) as (keyof typeof sum)[]) sum[field] += report[field]
    for (const [reason, count] of Object.entries(report.gaps)) {
      if (count > 0) gaps.set(reason, (gaps.get(reason) ?? 0) + count)
    }
  }
  return { ...sum, gaps: Object.fromEntries(gaps) }
}
