import { defineOptions, duration, type OptionTable } from '@nodosum/kernel/options'
import { bytes, decimal, integer } from '@nodosum/kernel/options/internal'
import { z } from 'zod'
import { type OutboxOptions, outboxFields } from './outbox-options.ts'

/** The options that an application can override. See `messagingOptions` for descriptions and ranges. */
export interface ApplicationOptions {
  readonly handlerConcurrencyMax?: number | undefined
  readonly requestQueueMax?: number | undefined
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

/** Messaging options. See `messagingOptions` for defaults, ranges and descriptions. */
export interface MessagingOptions extends ApplicationOptions, OutboxOptions {
  readonly jobQueryTimeoutMs: number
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
  readonly streamsPerPeerMax?: number | undefined
  readonly streamWindowItems: number
  readonly streamWindowBytes: number
  readonly idempotencyBytesMax: number
  readonly idempotencyCallerNames?: readonly string[] | undefined
}

const handlerFields = {
  handlerConcurrencyMax: integer({
    min: 1,
    max: 65_536,
    description:
      'Maximum concurrent async handlers per application, counted separately for messages and requests. Without it, 5 jobs or 256 messages run at once, and each request method has 256 slots to itself. Fewer run while they block the event loop. Fewer requests run while they queue for a connection pool. At the limit, message lanes apply backpressure and requests are queued. A request handler that is awaiting another call lends its slot to nested requests, up to 16 times the limit.',
  }).optional(),
  requestQueueMax: integer({
    min: 0,
    max: 65_536,
    description:
      'Maximum requests per application that are queued for a free handler. Without it, each method has its own queue of 4,096. Nested requests have a separate queue of the same size. Further requests are rejected with OVERLOAD, as are those that would be answered too late.',
  }).optional(),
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
      'Maximum attempts per request, including the first. A call can override it. Failing to find a node or the owner of a key, or to open a session does not count as an attempt.',
    source: 'covers two seconds of full jitter, enough for membership views to converge',
  }),
  retryBaseMs: duration({
    default: 20,
    min: 1,
    max: 10_000,
    description:
      'Backoff before the second attempt: a random delay from 0 to this value (full jitter).',
    reload: 'hot',
  }),
  retryMaxMs: duration({
    default: 500,
    min: 1,
    max: 60_000,
    description: 'Maximum backoff between attempts.',
    reload: 'hot',
  }),
  retryShare: decimal({
    default: 0.1,
    min: 0,
    max: 1,
    description:
      'Retry budget per application: allowed retries as a fraction of its requests in the last 10 s. When the budget is exhausted, a request fails with its last error.',
    source: 'the per-client retry budget of Google SRE, "Handling Overload"',
  }),
  retriesPerSecondMin: integer({
    default: 10,
    min: 0,
    max: 100_000,
    unit: '1/s',
    description:
      'Retries per second that the retry budget always allows, however few requests the application makes.',
    source: 'minRetriesPerSec of Finagle and Linkerd',
  }),
  breakerErrorShare: decimal({
    default: 0.5,
    min: 0.01,
    max: 1,
    description:
      "Fraction of a method's requests to one node that may go unanswered. Above it, the circuit breaker for that method and node opens, and such requests fail with CIRCUIT_OPEN.",
    source: 'errorThresholdPercentage of Hystrix and opossum',
  }),
  breakerRequestsMin: integer({
    default: 20,
    min: 1,
    max: 100,
    description:
      "Minimum number of a method's requests to a node within 10 s before its circuit breaker can open.",
    source: 'requestVolumeThreshold of Hystrix',
  }),
  breakerPauseMs: duration({
    default: 1_000,
    min: 1,
    max: 600_000,
    description:
      'How long a circuit breaker stays open: a random time from 50 % to 100 % of this value. Then one trial request is allowed, and another whenever that has had no response for this long.',
    source: 'a longer pause fails calls that a recovered node would answer',
  }),
}

const quotaFields = {
  ratePerSecond: integer({
    default: 0,
    min: 0,
    max: 100_000_000,
    unit: '1/s',
    description:
      'Messages and requests per second that one application on this node accepts from all nodes combined; 0 means no limit. At the limit, requests are rejected with RATE_LIMITED and message lanes apply backpressure.',
  }),
  bytesPerSecond: integer({
    default: 0,
    min: 0,
    max: 1_000_000_000_000,
    unit: 'bytes/s',
    description:
      'Payload bytes per second that one application on this node accepts from all nodes combined; 0 means no limit.',
  }),
  peerRatePerSecond: integer({
    default: 0,
    min: 0,
    max: 100_000_000,
    unit: '1/s',
    description:
      'Messages and requests per second that one application on this node accepts from a single node; 0 means no limit.',
  }),
  peerBytesPerSecond: integer({
    default: 0,
    min: 0,
    max: 1_000_000_000_000,
    unit: 'bytes/s',
    description:
      'Payload bytes per second that one application on this node accepts from a single node; 0 means no limit.',
  }),
  peerRequestsMax: integer({
    default: 0,
    min: 0,
    max: 131_072,
    description:
      'Maximum queued and running requests from a single node, per application; 0 means no limit. Further requests are rejected with RATE_LIMITED.',
  }),
  broadcastMax: integer({
    default: 1_000,
    min: 1,
    max: 100_000,
    description:
      'Maximum receivers of one broadcast. If there are more, nothing is sent and the broadcast fails with LIMIT_FAN_OUT.',
  }),
  errorBudgetShare: decimal({
    default: 0.01,
    min: 0.000_001,
    max: 1,
    description:
      "Error budget: the fraction of an application's requests that may go unanswered. Health is degraded while the budget is exhausted. The same budget is tracked per target node and reported as a metric.",
    source: 'a service level objective of 99 %',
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

/** Returns the slots for an application's messages, and for its requests or, without a limit, those of each method. */
export function slotsOf({ handlerConcurrencyMax = 256 }: ApplicationOptions): number {
  return handlerConcurrencyMax
}

/** Whether `application.configure` takes this option of a node's messaging. */
export function isApplicationOption(name: string): boolean {
  return Object.hasOwn(applicationFields, name)
}

/** Extracts the per-application defaults from a node's options. */
export function applicationDefaults(options: ApplicationOptions): ApplicationOptions {
  const given = options as unknown as Record<string, unknown>
  const own = Object.keys(applicationFields).map((name) => [name, given[name]])
  return applicationOptions.parse(Object.fromEntries(own))
}

/** The limits and timeouts of messaging. */
export const messagingOptions: OptionTable<MessagingOptions> = defineOptions({
  name: 'messaging',
  schema: z.strictObject({
    applicationsMax: integer({
      default: 256,
      min: 1,
      max: 256,
      description:
        'Maximum applications per node. Further applications are rejected with LIMIT_PENDING.',
    }),
    lanesMax: integer({
      default: 64,
      min: 1,
      max: 256,
      description:
        'Maximum named lanes per application. Further lanes are rejected with LIMIT_STREAMS.',
    }),
    inFlightMax: integer({
      default: 65_536,
      min: 1,
      max: 1_048_576,
      description:
        'Maximum unconfirmed messages on one lane to one node. At the limit, sends wait and trySend returns BACKPRESSURE.',
    }),
    waitingSendsMax: integer({
      default: 1_024,
      min: 1,
      max: 65_536,
      description:
        'Maximum sends queued for buffer space or a session, per lane and node. Further sends fail with LIMIT_PENDING. The default of a client is 65,536.',
    }),
    pendingRequestsMax: integer({
      default: 16_384,
      min: 1,
      max: 1_048_576,
      description:
        'Maximum requests awaiting a reply, per application and node. Further requests fail with LIMIT_PENDING.',
    }),
    memoryBytesMax: bytes({
      default: 67_108_864,
      min: 65_536,
      max: 68_719_476_736,
      description:
        'Memory budget for in-flight work: queued sends, requests awaiting a reply, and incoming requests and messages. At 75 %, messages are shed first: sends that would be queued fail with MEMORY_PRESSURE and each lane handles one message at a time. At 100 %, requests are rejected too. Queued broadcast copies have a separate budget of this size, and one lane to one node may use half of it. Queued topic messages have a budget of twice this size.',
    }),
    handlerTurnMs: duration({
      default: 20,
      min: 1,
      max: 10_000,
      description:
        'How long synchronous handlers may block one turn of the event loop. Further messages and requests are deferred to the next turn, so that the node stays responsive. Async handlers are paced so that they block a turn for about twice as long.',
      source:
        'measured: a node at twice its capacity rejects within 46 ms, or within 110 ms if this is 50 ms',
    }),
    ...applicationFields,
    drainNoticeMs: duration({
      default: 500,
      min: 0,
      max: 60_000,
      description:
        'How long a draining node keeps accepting new work, so that other nodes learn of the drain first. It takes longer for a sender that has not confirmed by then.',
      reload: 'hot',
    }),
    flushTimeoutMs: duration({
      default: 2_000,
      min: 0,
      max: 60_000,
      description:
        'How long a closing node waits for its accepted messages to reach their handlers. Messages still unconfirmed by then have an unknown outcome. A client waits until they have made no progress for this long, and its default is 10 s.',
      reload: 'hot',
    }),
    payloadDepthMax: integer({
      default: 128,
      min: 1,
      max: 128,
      description:
        'Maximum nesting depth of arrays and objects in a payload. A deeper payload is rejected with PAYLOAD_INVALID before it is encoded or decoded.',
    }),
    payloadItemsMax: integer({
      default: 250_000,
      min: 1,
      max: 1_000_000,
      description:
        'Maximum values in a payload, including arrays and objects. One payload of the default size can be decoded in a heap of 256 MB. A larger payload is rejected with PAYLOAD_INVALID before it is encoded or decoded.',
    }),
    streamsMax: integer({
      default: 1_024,
      min: 1,
      max: 65_536,
      description:
        'Maximum concurrent streaming replies that one application on this node produces. Further streams are rejected with LIMIT_STREAMS.',
    }),
    streamsPerPeerMax: integer({
      min: 1,
      max: 65_536,
      description:
        'Maximum concurrent streaming replies between this node and one peer, per application and direction. Without it, `streamsMax` applies. Further streams are rejected with LIMIT_STREAMS.',
    }).optional(),
    streamWindowItems: integer({
      default: 4_096,
      min: 1,
      max: 65_536,
      description:
        'Maximum items of one streaming reply that are in transit to this node or buffered on it. A stream starts with a window of at most 64 items, which grows up to this limit while the consumer empties it. When the window is full, the producer pauses until the consumer reads more.',
    }),
    streamWindowBytes: bytes({
      default: 262_144,
      min: 1_024,
      max: 67_108_864,
      description:
        'Maximum bytes of one streaming reply that are in transit to this node or buffered on it. The last item may overshoot the limit.',
    }),
    ...outboxFields,
    jobQueryTimeoutMs: duration({
      default: 30_000,
      min: 100,
      max: 3_600_000,
      description:
        'How long a call of node.jobs waits for each node. Counting reads a whole store.',
    }),
    idempotencyCallerNames: z
      .array(z.string().min(1).max(256))
      .max(64)
      .optional()
      .describe(
        'Further headers and `locals` that name a caller, besides the usual names of a tenant, user or account. A call that repeats an idempotency key with other values for them fails with IDEMPOTENCY_KEY_REUSED. Without this option, a repeat that has none of the usual names must have the same headers, apart from trace and request ids. An empty list turns that off too.',
      ),
    idempotencyBytesMax: bytes({
      default: 67_108_864,
      min: 65_536,
      max: 68_719_476_736,
      description:
        'Memory limit of the idempotency cache: about 600 bytes per key, plus its reply. At the limit, calls with new keys are rejected with OVERLOAD until entries expire after `idempotencyWindowMs`. With the keys that it has taken over from other nodes, a node uses up to twice as much.',
      reload: 'hot',
    }),
  }),
})
