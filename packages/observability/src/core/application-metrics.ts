import type { MetricsSnapshot } from '../ports.ts'
import { by, byReason, inSeconds, type Metric, perApplication, single } from './metric.ts'

/**
 * Drop reasons whose series are initialized to zero. Prometheus sees no increase in a series that first
 * appears with a non-zero value, so it would miss the first failures after startup.
 */
export const droppedFromStart: Readonly<Record<string, number>> = {
  backpressure: 0,
  delivery_unknown: 0,
  no_handler: 0,
  not_connected: 0,
  not_owner: 0,
  payload_invalid: 0,
  peer_draining: 0,
}
const endedFromStart = {
  circuit_open: 0,
  delivery_unknown: 0,
  no_handler: 0,
  no_target: 0,
  not_connected: 0,
  overload: 0,
  payload_invalid: 0,
  remote_error: 0,
  request_timeout: 0,
}

const applicationsOf = ({ applications }: MetricsSnapshot) => applications

export const applicationMetrics: readonly Metric[] = perApplication(applicationsOf, [
  {
    name: 'nodosum_messages_sent_total',
    type: 'counter',
    help: 'Messages accepted for sending.',
    samples: ({ messages }) => single(messages.sent),
  },
  {
    name: 'nodosum_messages_received_total',
    type: 'counter',
    help: 'Messages received.',
    samples: ({ messages }) => single(messages.received),
  },
  {
    name: 'nodosum_messages_refused_total',
    type: 'counter',
    help: 'Messages refused before acceptance, for example with BACKPRESSURE.',
    samples: ({ messages }) => single(messages.refused),
  },
  {
    name: 'nodosum_messages_dropped_total',
    type: 'counter',
    help: 'Accepted messages that were not delivered, by error code. A broadcast counts once per receiver.',
    labels: ['reason'],
    samples: ({ messages }) => by('reason', { ...droppedFromStart, ...byReason(messages.dropped) }),
  },
  {
    name: 'nodosum_messages_lost_total',
    type: 'counter',
    help: 'Accepted messages whose receiver was lost before confirming them. They may or may not have been handled.',
    samples: ({ messages }) => single(messages.unknown),
  },
  {
    name: 'nodosum_message_size_bytes',
    type: 'histogram',
    help: 'Payload size of sent messages.',
    samples: ({ messages }) => single(messages.payloadBytes),
  },
  {
    name: 'nodosum_message_latency_seconds',
    type: 'histogram',
    help: 'Time from accepting a message until the sender learns that its handler has started. If several messages are in flight on a lane, only the first is measured.',
    samples: ({ messages }) => single(inSeconds(messages.latencyMs)),
  },
  {
    name: 'nodosum_requests_total',
    type: 'counter',
    help: 'Finished outgoing requests, by status: ok or the error code. Excludes streaming calls.',
    labels: ['status'],
    samples: ({ requests }) =>
      by('status', { ok: requests.answered, ...endedFromStart, ...byReason(requests.failed) }),
  },
  {
    name: 'nodosum_request_duration_seconds',
    type: 'histogram',
    help: 'Duration of outgoing requests, including all attempts.',
    samples: ({ requests }) => single(inSeconds(requests.durationMs)),
  },
  {
    name: 'nodosum_request_size_bytes',
    type: 'histogram',
    help: 'Payload size of each sent attempt of a request or streaming call.',
    samples: ({ requestBytes }) => single(requestBytes),
  },
  {
    name: 'nodosum_request_retries_total',
    type: 'counter',
    help: 'Request retries.',
    samples: ({ retries }) => single(retries),
  },
  {
    name: 'nodosum_request_hedges_total',
    type: 'counter',
    help: 'Second attempts of idempotent requests whose node was silent or had failed. They also count as retries.',
    samples: ({ hedges }) => single(hedges),
  },
  {
    name: 'nodosum_pending_requests',
    type: 'gauge',
    aggregator: 'sum',
    help: 'Outgoing requests in flight.',
    samples: ({ requests }) => single(requests.pending),
  },
  {
    name: 'nodosum_waiting_requests',
    type: 'gauge',
    aggregator: 'sum',
    help: 'Requests queued for a handler on this node.',
    samples: ({ requestsWaiting }) => single(requestsWaiting),
  },
  {
    name: 'nodosum_requests_shed_total',
    type: 'counter',
    help: 'Requests and streams that this node rejected because it would have answered them too late.',
    samples: ({ requestsShed }) => single(requestsShed),
  },
  {
    name: 'nodosum_handlers_running',
    type: 'gauge',
    aggregator: 'sum',
    help: 'Handlers running on this node.',
    labels: ['kind'],
    samples: ({ messagesRunning, requestsRunning, streamsRunning }) =>
      by('kind', { message: messagesRunning, request: requestsRunning, stream: streamsRunning }),
  },
  {
    name: 'nodosum_handler_errors_total',
    type: 'counter',
    help: 'Handler errors on this node.',
    samples: ({ handlerErrors }) => single(handlerErrors),
  },
  {
    name: 'nodosum_access_denied_total',
    type: 'counter',
    help: 'Calls that the access rules denied on this node, or would have denied in a dry run.',
    labels: ['dry_run'],
    samples: ({ denied }) => by('dry_run', { false: denied.refused, true: denied.dryRun }),
  },
  {
    name: 'nodosum_error_budget_burn',
    type: 'gauge',
    help: 'Unanswered requests divided by the number that the error budget allows. The budget is exhausted at 1.',
    merge: 'max',
    samples: ({ errorBudget }) => single(errorBudget.burn),
  },
  {
    name: 'nodosum_peer_error_budget_burn',
    type: 'gauge',
    help: 'Unanswered requests to one peer divided by the number that the error budget allows. Only peers with an exhausted budget have a series.',
    labels: ['peer'],
    merge: 'max',
    samples: ({ peerErrorBudgets }) =>
      peerErrorBudgets
        .filter(({ burn }) => burn >= 1)
        .map(({ peer, burn }) => ({ labels: { peer }, value: burn })),
  },
  {
    name: 'nodosum_request_breakers_open',
    type: 'gauge',
    help: '1 for each peer whose request circuit breaker is open. Other peers have no series.',
    labels: ['peer'],
    samples: ({ breakers }) =>
      breakers
        .filter(({ state }) => state === 'open')
        .map(({ peer }) => ({ labels: { peer }, value: 1 })),
  },
])
