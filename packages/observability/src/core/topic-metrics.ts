import type { TopicStats } from '../ports.ts'
import { by, type Metric, type Reading, type Sample, single } from './metric.ts'

const labels = ['application', 'topic']

/** Labels samples with the names in the contract. Keys are unbounded user data, so they are never labels. */
function perTopic(read: (stats: TopicStats) => readonly Sample[]) {
  return ({ snapshot }: Reading): readonly Sample[] =>
    Object.entries(snapshot.topics ?? {}).flatMap(([application, topics]) =>
      Object.entries(topics).flatMap(([topic, stats]) =>
        read(stats).map((sample) => ({
          ...sample,
          labels: { application, topic, ...sample.labels },
        })),
      ),
    )
}

export const topicMetrics: readonly Metric[] = [
  {
    name: 'nodosum_topic_published_total',
    type: 'counter',
    help: 'Messages that this node published, however many nodes subscribe.',
    labels,
    samples: perTopic(({ published }) => single(published)),
  },
  {
    name: 'nodosum_topic_received_total',
    type: 'counter',
    help: 'Messages that matched at least one subscription on this node.',
    labels,
    samples: perTopic(({ received }) => single(received)),
  },
  {
    name: 'nodosum_topic_dropped_total',
    type: 'counter',
    help: 'Copies of messages that this node dropped: for a slow node or subscription, invalid, or denied.',
    labels,
    samples: perTopic(({ dropped }) => single(dropped)),
  },
  {
    name: 'nodosum_topic_gaps_total',
    type: 'counter',
    help: "Times that this node's subscriptions may have missed messages.",
    labels: [...labels, 'reason'],
    samples: perTopic(({ gaps }) => by('reason', gaps)),
  },
  {
    name: 'nodosum_topic_handler_errors_total',
    type: 'counter',
    help: 'Errors thrown by subscription handlers.',
    labels,
    samples: perTopic(({ handlerErrors }) => single(handlerErrors)),
  },
  {
    name: 'nodosum_topic_subscriptions',
    type: 'gauge',
    aggregator: 'sum',
    help: 'Open subscriptions on this node.',
    labels,
    samples: perTopic(({ subscriptions }) => single(subscriptions)),
  },
]
