import type { ApplicationNumbers } from '../ports.ts'
import {
  by,
  byReason,
  inSeconds,
  type Metric,
  type Reading,
  type Sample,
  single,
} from './metric.ts'

/**
 * Reasons that have a series from the start. Prometheus sees no increase in a series that begins with
 * its first value, so the first failures after a start would be missing.
 */
const droppedFromStart = {
  backpressure: 0,
  delivery_unknown: 0,
  no_handler: 0,
  not_connected: 0,
  not_owner: 0,
  payload_invalid: 0,
  peer_draining: 0,
}
const endedFromStart = { delivery_unknown: 0, remote_error: 0, request_timeout: 0 }

/** The samples of each application, with its name as a label. */
function each(read: (application: ApplicationNumbers) => readonly Sample[]) {
  return ({ snapshot }: Reading): readonly Sample[] =>
    Object.entries(snapshot.applications ?? {}).flatMap(([application, numbers]) =>
      read(numbers).map(({ labels, value }) => ({ labels: { application, ...labels }, value })),
    )
}

export const applicationMetrics: readonly Metric[] = [
  {
    name: 'nodosum_messages_sent_total',
    type: 'counter',
    help: 'Messages that were accepted for sending.',
    labels: ['application'],
    samples: each(({ messages }) => single(messages.sent)),
  },
  {
    name: 'nodosum_messages_received_total',
    type: 'counter',
    help: 'Messages that arrived.',
    labels: ['application'],
    samples: each(({ messages }) => single(messages.received)),
  },
  {
    name: 'nodosum_messages_refused_total',
    type: 'counter',
    help: 'Messages that were refused before they were accepted, for example with BACKPRESSURE.',
    labels: ['application'],
    samples: each(({ messages }) => single(messages.refused)),
  },
  {
    name: 'nodosum_messages_dropped_total',
    type: 'counter',
    help: 'Accepted messages and broadcast copies that were not delivered, by error code.',
    labels: ['application', 'reason'],
    samples: each(({ messages }) =>
      by('reason', { ...droppedFromStart, ...byReason(messages.dropped) }),
    ),
  },
  {
    name: 'nodosum_messages_lost_total',
    type: 'counter',
    help: 'Accepted messages whose receiver was lost before it confirmed them. They may have been handled or not.',
    labels: ['application'],
    samples: each(({ messages }) => single(messages.unknown)),
  },
  {
    name: 'nodosum_message_size_bytes',
    type: 'histogram',
    help: 'Payloads of sent messages.',
    labels: ['application'],
    samples: each(({ messages }) => single(messages.payloadBytes)),
  },
  {
    name: 'nodosum_message_latency_seconds',
    type: 'histogram',
    help: 'From the acceptance of a message until its sender knows that the handler has started. Of messages that are under way together on a lane, the first is measured.',
    labels: ['application'],
    samples: each(({ messages }) => single(inSeconds(messages.latencyMs))),
  },
  {
    name: 'nodosum_requests_total',
    type: 'counter',
    help: 'Requests of this node that have ended: ok, or the error code. Streaming calls are not counted.',
    labels: ['application', 'status'],
    samples: each(({ requests }) =>
      by('status', { ok: requests.answered, ...endedFromStart, ...byReason(requests.failed) }),
    ),
  },
  {
    name: 'nodosum_request_duration_seconds',
    type: 'histogram',
    help: 'Requests of this node, from the call to the result, with all attempts.',
    labels: ['application'],
    samples: each(({ requests }) => single(inSeconds(requests.durationMs))),
  },
  {
    name: 'nodosum_request_retries_total',
    type: 'counter',
    help: 'Requests that were sent again.',
    labels: ['application'],
    samples: each(({ retries }) => single(retries)),
  },
  {
    name: 'nodosum_pending_requests',
    type: 'gauge',
    help: 'Requests of this node without a result.',
    labels: ['application'],
    samples: each(({ requests }) => single(requests.pending)),
  },
  {
    name: 'nodosum_waiting_requests',
    type: 'gauge',
    help: 'Requests that wait for a handler on this node.',
    labels: ['application'],
    samples: each(({ requestsWaiting }) => single(requestsWaiting)),
  },
  {
    name: 'nodosum_handlers_running',
    type: 'gauge',
    help: 'Handlers that run on this node.',
    labels: ['application', 'kind'],
    samples: each(({ messagesRunning, requestsRunning, streamsRunning }) =>
      by('kind', { message: messagesRunning, request: requestsRunning, stream: streamsRunning }),
    ),
  },
  {
    name: 'nodosum_handler_errors_total',
    type: 'counter',
    help: 'Handlers of this node that failed.',
    labels: ['application'],
    samples: each(({ handlerErrors }) => single(handlerErrors)),
  },
  {
    name: 'nodosum_access_denied_total',
    type: 'counter',
    help: 'Calls that the rules of access refused on this node, or would have in a dry run.',
    labels: ['application', 'dry_run'],
    samples: each(({ denied }) =>
      by('dry_run', denied && { false: denied.refused, true: denied.dryRun }),
    ),
  },
  {
    name: 'nodosum_error_budget_burn',
    type: 'gauge',
    help: 'Requests without an answer, divided by those that the error budget allows. It is used up at 1.',
    labels: ['application'],
    merge: 'max',
    samples: each(({ errorBudget }) => single(errorBudget.burn)),
  },
  {
    name: 'nodosum_peer_error_budget_burn',
    type: 'gauge',
    help: 'The same for the requests to one node, if its budget is used up. Others have no series.',
    labels: ['application', 'peer'],
    merge: 'max',
    samples: each(({ peerErrorBudgets }) =>
      peerErrorBudgets
        .filter(({ burn }) => burn >= 1)
        .map(({ peer, burn }) => ({ labels: { peer }, value: burn })),
    ),
  },
  {
    name: 'nodosum_request_breakers_open',
    type: 'gauge',
    help: '1 for each node that gets no requests now because it did not answer. Others have no series.',
    labels: ['application', 'peer'],
    samples: each(({ breakers }) =>
      breakers
        .filter(({ state }) => state === 'open')
        .map(({ peer }) => ({ labels: { peer }, value: 1 })),
    ),
  },
]
