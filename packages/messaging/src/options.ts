import {
  bytes,
  decimal,
  defineOptions,
  duration,
  integer,
  type OptionTable,
} from '@nodosum/kernel/options'
import { z } from 'zod'

/** The options that each application may set for itself. `messagingOptions` has their meanings and ranges. */
export interface ApplicationOptions {
  readonly handlerConcurrencyMax: number
  readonly requestQueueMax: number
  readonly sendTimeoutMs: number
  readonly requestTimeoutMs: number
  readonly attemptsMax: number
  readonly retryBaseMs: number
  readonly retryMaxMs: number
  readonly retryShare: number
  readonly retriesPerSecondMin: number
  readonly breakerErrorShare: number
  readonly breakerRequestsMin: number
  readonly breakerPauseMs: number
  readonly ratePerSecond: number
  readonly bytesPerSecond: number
  readonly peerRatePerSecond: number
  readonly peerBytesPerSecond: number
  readonly peerRequestsMax: number
  readonly broadcastMax: number
  readonly errorBudgetShare: number
  readonly errorBudgetWindowMs: number
}

/** `messagingOptions` has defaults, ranges and meanings. */
export interface MessagingOptions extends ApplicationOptions {
  readonly applicationsMax: number
  readonly lanesMax: number
  readonly inFlightMax: number
  readonly waitingSendsMax: number
  readonly pendingRequestsMax: number
  readonly memoryBytesMax: number
  readonly handlerTurnMs: number
  readonly drainNoticeMs: number
  readonly flushTimeoutMs: number
  readonly payloadDepthMax: number
  readonly payloadItemsMax: number
  readonly streamsMax: number
  readonly streamsPerPeerMax: number
  readonly streamWindowItems: number
  readonly streamWindowBytes: number
  readonly expiresInMs: number
  readonly deliveriesMax: number
  readonly redeliveryMaxMs: number
  readonly deliveringMax: number
  readonly deadLettersMax: number
  readonly deadLettersKeptMs: number
  readonly idempotencyWindowMs: number
  readonly idempotencyBytesMax: number
}

const handlerFields = {
  handlerConcurrencyMax: integer({
    default: 256,
    min: 1,
    max: 65_536,
    description:
      'Asynchronous handlers of one application that run at the same time, counted separately for messages and requests. At the limit, message lanes push back and requests wait. A handler of a request that waits for a call of its own is not counted for requests that other handlers wait for, until 16 times as many run.',
  }),
  requestQueueMax: integer({
    default: 1_024,
    min: 0,
    max: 65_536,
    description:
      'Requests of one application that wait for a free handler, counted separately for those that other handlers wait for. Further requests are refused with OVERLOAD.',
  }),
  sendTimeoutMs: duration({
    default: 5_000,
    min: 1,
    max: 600_000,
    description:
      'How long a send waits for buffer space and for its confirmation. A call can override it.',
    reload: 'hot',
  }),
  requestTimeoutMs: duration({
    default: 5_000,
    min: 1,
    max: 600_000,
    description: 'How long a request waits for its reply. A call can override it.',
    reload: 'hot',
  }),
}

const retryFields = {
  attemptsMax: integer({
    default: 8,
    min: 1,
    max: 100,
    description:
      'How often one request is sent, including the first time. A call can override it. Looking for a node or a session does not count as an attempt.',
    source: 'covers two seconds of full jitter, enough for the views of the cluster to agree again',
  }),
  retryBaseMs: duration({
    default: 20,
    min: 1,
    max: 10_000,
    description: 'Wait before the second attempt: a random time from 0 to this (full jitter).',
    reload: 'hot',
  }),
  retryMaxMs: duration({
    default: 500,
    min: 1,
    max: 60_000,
    description: 'Longest wait before another attempt.',
    reload: 'hot',
  }),
  retryShare: decimal({
    default: 0.1,
    min: 0,
    max: 1,
    description:
      'Retry budget of one application: retries as a share of its requests in the last 10 s. When the budget is used up, a request fails with its last error.',
    source: 'the per-client retry budget of Google SRE, "Handling Overload"',
  }),
  retriesPerSecondMin: integer({
    default: 10,
    min: 0,
    max: 100_000,
    unit: '1/s',
    description:
      'Retries per second that the budget of an application always allows, however few requests it makes.',
    source: 'minRetriesPerSec of Finagle and Linkerd',
  }),
  breakerErrorShare: decimal({
    default: 0.5,
    min: 0.01,
    max: 1,
    description:
      'Share of the requests from one application to one node that may stay unanswered. Above it, the circuit breaker of that node opens and requests to it are refused with CIRCUIT_OPEN.',
    source: 'errorThresholdPercentage of Hystrix and opossum',
  }),
  breakerRequestsMin: integer({
    default: 20,
    min: 1,
    max: 100,
    description:
      'The circuit breaker of a node stays closed below this number of requests in 10 s.',
    source: 'requestVolumeThreshold of Hystrix',
  }),
  breakerPauseMs: duration({
    default: 5_000,
    min: 1,
    max: 600_000,
    description:
      'How long an open circuit breaker keeps requests from a node: a random time between half of this and all of it. Then one request tests the node.',
    source: 'sleepWindowInMilliseconds of Hystrix',
  }),
}

const quotaFields = {
  ratePerSecond: integer({
    default: 0,
    min: 0,
    max: 100_000_000,
    unit: '1/s',
    description:
      'Messages and requests per second that one application of this node accepts from all nodes together; 0 means no limit. At the limit, requests are refused with RATE_LIMITED and message lanes push back.',
  }),
  bytesPerSecond: integer({
    default: 0,
    min: 0,
    max: 1_000_000_000_000,
    unit: 'bytes/s',
    description:
      'Payload bytes per second that one application of this node accepts from all nodes together; 0 means no limit.',
  }),
  peerRatePerSecond: integer({
    default: 0,
    min: 0,
    max: 100_000_000,
    unit: '1/s',
    description:
      'Messages and requests per second that one application of this node accepts from one node; 0 means no limit.',
  }),
  peerBytesPerSecond: integer({
    default: 0,
    min: 0,
    max: 1_000_000_000_000,
    unit: 'bytes/s',
    description:
      'Payload bytes per second that one application of this node accepts from one node; 0 means no limit.',
  }),
  peerRequestsMax: integer({
    default: 0,
    min: 0,
    max: 131_072,
    description:
      'Requests from one node that wait or run in one application of this node; 0 means no limit. Further requests are refused with RATE_LIMITED.',
  }),
  broadcastMax: integer({
    default: 1_000,
    min: 1,
    max: 100_000,
    description:
      'Most nodes that one broadcast may go to. If there are more, nothing is sent and the broadcast is refused with LIMIT_FAN_OUT.',
  }),
  errorBudgetShare: decimal({
    default: 0.01,
    min: 0.000_001,
    max: 1,
    description:
      'Error budget: share of the requests of one application that may end without an answer. Health is degraded while the budget is used up. Its requests to each node have the same budget, which is a metric.',
    source: 'an objective of 99 %',
  }),
  errorBudgetWindowMs: duration({
    default: 300_000,
    min: 1_000,
    max: 86_400_000,
    description: 'Time window of the error budget.',
  }),
}

const applicationFields = { ...handlerFields, ...retryFields, ...quotaFields }

/** The options of `application.configure(options)`. */
export const applicationOptions: OptionTable<ApplicationOptions> = defineOptions({
  name: 'application.configure(options)',
  schema: z.strictObject(applicationFields),
})

/** The part of a node's options that its applications start with. */
export function applicationDefaults(options: ApplicationOptions): ApplicationOptions {
  const given = options as unknown as Record<string, unknown>
  const own = Object.keys(applicationFields).map((name) => [name, given[name]])
  return applicationOptions.parse(Object.fromEntries(own))
}

/** Every limit and time of messaging. */
export const messagingOptions: OptionTable<MessagingOptions> = defineOptions({
  name: 'messaging',
  schema: z.strictObject({
    applicationsMax: integer({
      default: 256,
      min: 1,
      max: 256,
      description: 'Applications of one node. Further applications are refused with LIMIT_PENDING.',
    }),
    lanesMax: integer({
      default: 64,
      min: 1,
      max: 256,
      description: 'Named lanes of one application. Further lanes are refused with LIMIT_STREAMS.',
    }),
    inFlightMax: integer({
      default: 65_536,
      min: 1,
      max: 1_048_576,
      description:
        'Unconfirmed messages on one lane to one node. At the limit, sends wait and trySend returns BACKPRESSURE.',
    }),
    waitingSendsMax: integer({
      default: 1_024,
      min: 1,
      max: 65_536,
      description:
        'Sends that wait for buffer space or for a session, for each lane and node. Further sends are refused with LIMIT_PENDING.',
    }),
    pendingRequestsMax: integer({
      default: 16_384,
      min: 1,
      max: 1_048_576,
      description:
        'Requests without a reply yet, for each application and node. Further requests are refused with LIMIT_PENDING.',
    }),
    memoryBytesMax: bytes({
      default: 67_108_864,
      min: 65_536,
      max: 68_719_476_736,
      description:
        'Memory for unfinished work: waiting sends, requests without a reply, and requests and messages at their handlers. From three quarters on, messages give way: waiting sends are refused with MEMORY_PRESSURE and each lane handles one message at a time. At the limit, requests are refused as well. Queued broadcast copies have a separate budget of this size, and one lane to one node may use half of it.',
    }),
    handlerTurnMs: duration({
      default: 20,
      min: 1,
      max: 10_000,
      description:
        'How long synchronous handlers may occupy the event loop in one turn. Then messages and requests wait for the next turn, so that the rest of the node keeps running.',
      source:
        'measured: a node with twice its load refuses within 46 ms; with 50 ms here, within 110 ms',
    }),
    ...applicationFields,
    drainNoticeMs: duration({
      default: 500,
      min: 0,
      max: 60_000,
      description:
        'How long a draining node still accepts new work, so that the other nodes learn of it first.',
      reload: 'hot',
    }),
    flushTimeoutMs: duration({
      default: 2_000,
      min: 0,
      max: 60_000,
      description:
        'How long a closing node waits until its accepted messages have reached their handlers. Messages that are unconfirmed by then end as unknown.',
      reload: 'hot',
    }),
    payloadDepthMax: integer({
      default: 16,
      min: 1,
      max: 128,
      description:
        'Levels of nested arrays and objects in one payload. A deeper payload is refused with PAYLOAD_INVALID before it is encoded or decoded.',
    }),
    payloadItemsMax: integer({
      default: 10_000,
      min: 1,
      max: 1_000_000,
      description:
        'Values in one payload, including arrays and objects. A larger payload is refused with PAYLOAD_INVALID before it is encoded or decoded.',
    }),
    streamsMax: integer({
      default: 1_024,
      min: 1,
      max: 65_536,
      description:
        'Streaming replies that one application of this node produces at the same time. Further streams are refused with LIMIT_STREAMS.',
    }),
    streamsPerPeerMax: integer({
      default: 128,
      min: 1,
      max: 65_536,
      description:
        'Streaming replies of one application between this node and one peer, for each direction. Further streams are refused with LIMIT_STREAMS.',
    }),
    streamWindowItems: integer({
      default: 64,
      min: 1,
      max: 65_536,
      description:
        'Items of one streaming reply that are on their way to this node or wait here. At the limit, the producer pauses until the consumer takes some.',
    }),
    streamWindowBytes: bytes({
      default: 262_144,
      min: 1_024,
      max: 67_108_864,
      description:
        'Bytes of one streaming reply that are on their way to this node or wait here. The item that reaches the limit may exceed it.',
    }),
    expiresInMs: duration({
      default: 604_800_000,
      min: 1,
      max: 31_536_000_000,
      description:
        'How long a message with `guarantee` is delivered until it becomes a dead letter. A call can override it.',
      reload: 'hot',
    }),
    deliveriesMax: integer({
      default: 10,
      min: 1,
      max: 100,
      description:
        'How often the handler of a message with `guarantee` may fail or end with its process until the message becomes a dead letter. A call can override it. Searching for a node, draining and closing do not count.',
      reload: 'hot',
    }),
    redeliveryMaxMs: duration({
      default: 300_000,
      min: 100,
      max: 86_400_000,
      description:
        'Longest wait before another delivery of a message with `guarantee` whose handler has failed: a random time from this to its double. The waits begin at 100 ms and grow with the time since the first delivery.',
      reload: 'hot',
    }),
    deliveringMax: integer({
      default: 1_024,
      min: 1,
      max: 65_536,
      description:
        'Messages with `guarantee` that this node delivers at the same time. The others wait on disk.',
      reload: 'hot',
    }),
    deadLettersMax: integer({
      default: 100_000,
      min: 0,
      max: 100_000_000,
      description:
        'Dead letters that a store keeps. Beyond it, those that were accepted first are deleted, and the log says how many.',
      reload: 'hot',
    }),
    deadLettersKeptMs: duration({
      default: 2_592_000_000,
      min: 1_000,
      max: 315_360_000_000,
      description:
        'How long a store keeps a dead letter. Older ones are deleted, and the log says how many.',
      reload: 'hot',
    }),
    idempotencyWindowMs: duration({
      default: 600_000,
      min: 1_000,
      max: 2_592_000_000,
      description:
        'How long this node remembers the outcome of a call with `idempotencyKey`, from the end of its handler. Within this time, the handler does not run again for the key.',
      source: 'the window in which Azure Service Bus finds duplicates',
      reload: 'hot',
    }),
    idempotencyBytesMax: bytes({
      default: 67_108_864,
      min: 65_536,
      max: 68_719_476_736,
      description:
        'Memory for idempotency keys and the replies that belong to them: about 600 bytes for each key, and its reply. At the limit, calls with new keys are refused with OVERLOAD until others are older than `idempotencyWindowMs`.',
      reload: 'hot',
    }),
  }),
})
