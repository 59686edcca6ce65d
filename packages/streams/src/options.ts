import { slowHandshakeFactor } from '@nodosum/kernel/internal'
import { defineOptions, duration, type OptionTable } from '@nodosum/kernel/options'
import { bytes, flag, integer } from '@nodosum/kernel/options/internal'
import { z } from 'zod'
import type { MessageLimit } from './wire/hello.ts'

/** See `streamsOptions` for defaults, ranges and meanings. */
export interface StreamsOptions {
  readonly messageBytesMax: number
  readonly laneBufferBytesMax: number
  readonly laneWindowBytes: number
  readonly sessionBufferBytesMax: number
  readonly sessionWindowBytes: number
  readonly nodeBufferBytesMax: number
  readonly nodeWindowBytes: number
  readonly scheduledWaitMaxMs: number
  readonly pathSpareBytes: number
  readonly controlBufferBytesMax: number
  readonly lanesPerSessionMax: number
  readonly lanesPerApplicationMax: number
  readonly laneIdleMs: number
  readonly leakAfterMs: number
  readonly sessionsMax: number
  readonly helloTimeoutMs: number
  readonly acknowledgeWithinMs: number
  readonly deferAcknowledgements: boolean
  readonly retentionMs: number
  readonly refusalGraceMs: number
  readonly detachedMaxMs: number
  readonly redialMaxMs: number
  readonly pooledBuffersMax: number
  readonly localWindowBytes: number
}

/** Schema, defaults and descriptions of the session and lane options. */
export const streamsOptions: OptionTable<StreamsOptions> = defineOptions({
  name: 'streams',
  schema: z.strictObject({
    messageBytesMax: bytes({
      default: 1_048_576,
      min: 1_024,
      max: 16_777_216,
      description:
        'Maximum size of a message body. A larger one is rejected before it is sent. Between two nodes the lower limit applies.',
      source: 'NATS max_payload is 1 MiB as well',
    }),
    laneBufferBytesMax: bytes({
      default: 4_194_304,
      min: 65_536,
      max: 268_435_456,
      description:
        'Maximum unacknowledged bytes of one outgoing lane. At the limit, send waits and trySend fails with BACKPRESSURE.',
    }),
    laneWindowBytes: bytes({
      default: 2_097_152,
      min: 65_536,
      max: 134_217_728,
      description:
        'Maximum receive window of one lane: how far the peer may send ahead of delivery. A paused lane buffers at most this much plus one frame. The window starts at 128 KiB and doubles while the lane uses it up.',
      source:
        "half of the transports' flow-control window, so that the transport window never fills up",
    }),
    pathSpareBytes: bytes({
      default: 524_288,
      min: 131_072,
      max: 67_108_864,
      description:
        'Bytes of bulk and scheduled lanes allowed in flight beyond the bandwidth-delay product of the path. Interactive messages queue behind at most this much. A lower value slows bulk transfers when the CPU is busy.',
      source: 'measured: 1 ms of traffic on loopback, 4 ms at 1 Gbit/s',
    }),
    sessionBufferBytesMax: bytes({
      default: 67_108_864,
      min: 1_048_576,
      max: 4_294_967_296,
      description:
        'Maximum unacknowledged bytes of all outgoing lanes of one session. At the limit, send waits and trySend fails with BACKPRESSURE on lanes that buffer more than 64 KiB.',
    }),
    sessionWindowBytes: bytes({
      default: 33_554_432,
      min: 1_048_576,
      max: 4_294_967_296,
      description:
        'Maximum total of the receive windows of one session. At the limit, lanes stay at their initial 128 KiB.',
    }),
    nodeBufferBytesMax: bytes({
      default: 268_435_456,
      min: 1_048_576,
      max: 68_719_476_736,
      description:
        'Maximum unacknowledged bytes of all sessions, including replies. The limit acts like sessionBufferBytesMax. Bulk and scheduled lanes may use only three quarters of it.',
    }),
    nodeWindowBytes: bytes({
      default: 268_435_456,
      min: 1_048_576,
      max: 68_719_476_736,
      description:
        'Maximum total of the receive windows of all sessions. The limit acts like sessionWindowBytes.',
    }),
    scheduledWaitMaxMs: duration({
      default: 1_000,
      min: 10,
      max: 600_000,
      description:
        'Maximum time that scheduled lanes wait for other lanes. After that, one scheduled lane sends up to 128 KiB.',
    }),
    controlBufferBytesMax: bytes({
      default: 16_777_216,
      min: 1_048_576,
      max: 268_435_456,
      description:
        "Maximum bytes of replies and confirmations that a peer may leave unacknowledged. While an application's replies exceed half the limit, the peer's new requests to it are rejected with OVERLOAD. Replies that do not fit are delayed. At the limit, not counting the largest reply, the session ends.",
    }),
    lanesPerSessionMax: integer({
      default: 256,
      min: 2,
      max: 1_000,
      description:
        'Maximum lanes per session and direction. Further lanes are rejected with LIMIT_STREAMS.',
    }),
    lanesPerApplicationMax: integer({
      default: 128,
      min: 1,
      max: 1_000,
      description:
        'Maximum lanes of one application per session and direction, including request lanes. Further lanes are rejected with LIMIT_STREAMS; other traffic of the peer is not affected.',
    }),
    laneIdleMs: duration({
      default: 60_000,
      min: 10,
      max: 86_400_000,
      description:
        'An idle lane closes after this time, and the next message opens another one. Lanes are checked four times in that period. A session with few outgoing lanes keeps those whose windows have not grown. Few means an eighth of the lower of lanesPerSessionMax and lanesPerApplicationMax.',
    }),
    leakAfterMs: duration({
      default: 30_000,
      min: 10,
      max: 86_400_000,
      description:
        'Time after which a leaked resource is counted, logged and closed: a lane without an owner, a byte stream on which no lane starts, or a session without a handler.',
    }),
    sessionsMax: integer({
      default: 1_024,
      min: 1,
      max: 65_536,
      description:
        'Maximum sessions of one node. Further sessions are rejected with LIMIT_CONNECTIONS.',
    }),
    helloTimeoutMs: duration({
      default: 5_000,
      min: 100,
      max: 60_000,
      description:
        'How long a node waits for a peer to open a session. Once their connection is authenticated, the handshake of the session may take six times as long.',
    }),
    acknowledgeWithinMs: duration({
      default: 20,
      min: 1,
      max: 1_000,
      description:
        'Maximum delay of an acknowledgement, except for those that `deferAcknowledgements` covers. After 64 KiB it is sent immediately.',
    }),
    deferAcknowledgements: flag({
      default: true,
      description:
        'Whether the acknowledgement of a request travels with its reply, and that of the reply with later data.',
    }),
    retentionMs: duration({
      default: 60_000,
      min: 0,
      max: 86_400_000,
      description:
        'How long a disconnected session is kept after membership has declared its peer failed. Then it ends, and the outcome of unacknowledged messages is unknown. It ends immediately if the peer has left the cluster and closed its port, or if a new process connects under its id.',
    }),
    refusalGraceMs: duration({
      default: 4_000,
      min: 0,
      max: 86_400_000,
      description:
        'How long calls wait for a failed peer whose port refuses connections, counted from when it stopped responding. Then their outcome is unknown. The session is kept for `retentionMs` and still delivers its messages if the same process returns. Set it above the restart time of your proxies.',
    }),
    detachedMaxMs: duration({
      default: 600_000,
      min: 1_000,
      max: 86_400_000,
      description:
        'How long a session is kept without a connection, even when membership does not declare its peer failed.',
    }),
    redialMaxMs: duration({
      default: 5_000,
      min: 10,
      max: 600_000,
      description:
        'Maximum backoff between attempts to reconnect a session. The backoff starts at 20 ms and doubles, with full jitter.',
    }),
    pooledBuffersMax: integer({
      default: 256,
      min: 0,
      max: 65_536,
      description: 'How many unused 64 KiB buffers for outgoing frames a node keeps.',
    }),
    localWindowBytes: bytes({
      default: 262_144,
      min: 16_384,
      max: 67_108_864,
      description:
        'Maximum bytes in flight per lane when a node sends to itself. The write that reaches the limit may exceed it.',
    }),
  }),
})

/** Received bytes that trigger an immediate ACK. This is one full send buffer, which the ACK frees. */
const acknowledgeBytes = 65_536

/** The initial receive window of a lane: twice `acknowledgeBytes`. */
const laneWindowBytesMin = 131_072

/** Returns the initial receive window of a lane, as announced in HELLO. */
export function firstWindowBytes({ laneWindowBytes }: StreamsOptions): number {
  return Math.min(laneWindowBytesMin, laneWindowBytes)
}

/** Headroom above `messageBytesMax`, so that a job still fits with its JSON-escaped headers. */
const reserveBytes = 262_144

/** Returns the largest message that this node accepts, as announced in HELLO. */
export function messageLimitOf({ messageBytesMax }: StreamsOptions): MessageLimit {
  return { bytesMax: messageBytesMax, reserveBytes }
}

/** A peer that has authenticated is slow rather than unreachable, and a new handshake would not be faster. */
export function handshakeTimeoutMs({ helloTimeoutMs }: StreamsOptions): number {
  return slowHandshakeFactor * helloTimeoutMs
}

/** Idle lanes may keep this share of a lane limit. */
const keptLanesShare = 1 / 8

/** Limits and timeouts of one session. `messageBytesMax` includes the reserve. */
export interface SessionLimits extends StreamsOptions {
  /** The initial receive window of a lane. */
  readonly laneWindowBytesMin: number
  /** Idle lanes stay open while the session has at most this many. */
  readonly keptLanesMax: number
  readonly acknowledgeBytes: number
}

/** Derives the limits of one session. */
export function sessionLimits(options: StreamsOptions): SessionLimits {
  const lanesMax = Math.min(options.lanesPerSessionMax, options.lanesPerApplicationMax)
  return {
    ...options,
    keptLanesMax: keptLanesShare * lanesMax,
    messageBytesMax: options.messageBytesMax + reserveBytes,
    laneWindowBytesMin: firstWindowBytes(options),
    acknowledgeBytes: Math.min(acknowledgeBytes, options.laneWindowBytes / 2),
  }
}
