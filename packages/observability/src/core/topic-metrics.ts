import type { MetricsSnapshot, TopicStats } from '../ports.ts'
import { by, type Labels, type Metric, perPart, single } from './metric.ts'

/** Labels samples with the names in the contract. Keys are unbounded user data, so they are never labels. */
function topicsOf({ topics = {} }: MetricsSnapshot): [Labels, TopicStats][] {
  return Object.entries(topics).flatMap(([application, named]) =>
    Object.entries(named).map(([topic, stats]): [Labels, TopicStats] => [
      { application, topic },
      stats,
    ]),
  )
}

export const topicMetrics: readonly Metric[] = perPart(['application', 'topic'], topicsOf, [
  {
    name: 'nodosum_topic_published_total',
    type: 'counter',
    help: 'Messages that this node published, however many nodes subscribe.',
    samples: ({ published }) => single(published),
  },
  {
    name: 'nodosum_topic_received_total',
    type: 'counter',
    help: 'Messages that matched at least one subscription on this node.',
    samples: ({ received }) => single(received),
  },
  {
    name: 'nodosum_topic_dropped_total',
    type: 'counter',
    help: 'Copies of messages that this node dropped: for a slow node or subscription, invalid, or denied.',
    samples: ({ dropped }) => single(dropped),
  },
  {
    name: 'nodosum_topic_gaps_total',
    type: 'counter',
    help: "Times that this node's subscriptions may have missed messages.",
    labels: ['reason'],
    samples: ({ gaps }) => by('reason', gaps),
  },
  {
    name: 'nodosum_topic_handler_errors_total',
    type: 'counter',
    help: 'Errors thrown by subscription handlers.',
    samples: ({ handlerErrors }) => single(handlerErrors),
  },
  {
    name: 'nodosum_topic_subscriptions',
    type: 'gauge',
    aggregator: 'sum',
    help: 'Open subscriptions on this node.',
    samples: ({ subscriptions }) => single(subscriptions),
  },
])
