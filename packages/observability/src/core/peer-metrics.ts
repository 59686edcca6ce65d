import type { MetricsSnapshot } from '../ports.ts'
import { droppedFromStart } from './application-metrics.ts'
import { by, byReason, type Metric, type Sample, single } from './metric.ts'

type PeerStats = NonNullable<MetricsSnapshot['peers']>[string]

function peerCounter(
  name: string,
  help: string,
  read: (peer: PeerStats) => readonly Sample[],
  moreLabels: readonly string[] = [],
): Metric {
  return {
    name,
    type: 'counter',
    help: `${help} Needs the option peerMetrics.`,
    labels: ['peer', ...moreLabels],
    isBounded: true,
    samples: ({ snapshot }) =>
      Object.entries(snapshot.peers ?? {}).flatMap(([peer, stats]) =>
        read(stats).map(({ labels, value }) => ({ labels: { peer, ...labels }, value })),
      ),
  }
}

function byApplication(
  counter: 'messagesSent' | 'messagesReceived',
): (peer: PeerStats) => Sample[] {
  return ({ applications = {} }) =>
    Object.entries(applications).map(([application, counts]) => ({
      labels: { application },
      value: counts[counter],
    }))
}

export const peerMetrics: readonly Metric[] = [
  peerCounter(
    'nodosum_peer_messages_sent_total',
    'Messages, topic messages and job attempts sent to one peer.',
    ({ messagesSent }) => single(messagesSent),
  ),
  peerCounter(
    'nodosum_peer_messages_received_total',
    'Messages, topic messages and job attempts received from one peer.',
    ({ messagesReceived }) => single(messagesReceived),
  ),
  peerCounter(
    'nodosum_peer_messages_dropped_total',
    'Accepted messages that were not delivered to one peer, by error code. Excludes topics.',
    ({ messagesDropped }) => by('reason', { ...droppedFromStart, ...byReason(messagesDropped) }),
    ['reason'],
  ),
  peerCounter(
    'nodosum_peer_requests_sent_total',
    'Attempts of requests and streaming calls sent to one peer.',
    ({ requestsSent }) => single(requestsSent),
  ),
  peerCounter(
    'nodosum_peer_requests_received_total',
    'Requests and streaming calls received from one peer.',
    ({ requestsReceived }) => single(requestsReceived),
  ),
  peerCounter(
    'nodosum_application_peer_messages_sent_total',
    'Messages, topic messages and job attempts sent to one peer, for up to 16 applications.',
    byApplication('messagesSent'),
    ['application'],
  ),
  peerCounter(
    'nodosum_application_peer_messages_received_total',
    'Messages, topic messages and job attempts received from one peer, for up to 16 applications.',
    byApplication('messagesReceived'),
    ['application'],
  ),
]
