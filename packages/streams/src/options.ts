import { bytes, defineOptions, duration, integer, type OptionTable } from '@nodosum/kernel/options'
import { z } from 'zod'
import type { SessionLimits } from './core/session-types.ts'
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
  readonly retentionMs: number
  readonly refusalGraceMs: number
  readonly detachedMaxMs: number
  readonly redialMaxMs: number
  readonly pooledBuffersMax: number
  readonly localWindowBytes: number
}

/** Every limit and time of sessions and lanes. */
export const streamsOptions: OptionTable<StreamsOptions> = defineOptions({
  name: 'streams',
  schema: z.strictObject({
    messageBytesMax: bytes({
      default: 1_048_576,
      min: 1_024,
      max: 16_777_216,
      description:
        'Largest body of one message. A longer one is refused before it is sent. Between two nodes the lower of their limits applies.',
      source: 'NATS max_payload is 1 MiB as well',
    }),
    laneBufferBytesMax: bytes({
      default: 4_194_304,
      min: 65_536,
      max: 268_435_456,
      description:
        'How many unacknowledged bytes one outgoing lane may keep. At the limit a send waits and a trySend is refused with BACKPRESSURE.',
    }),
    laneWindowBytes: bytes({
      default: 2_097_152,
      min: 65_536,
      max: 134_217_728,
      description:
        'Largest receive window of one lane: how much the peer may send beyond what was handed on here. A paused lane holds at most this and one frame. A lane starts with 128 KiB and doubles while it uses them up.',
      source: 'half of the flow-control window of the transports, which therefore never closes',
    }),
    pathSpareBytes: bytes({
      default: 524_288,
      min: 131_072,
      max: 67_108_864,
      description:
        'How many bytes of bulk and scheduled lanes may be in flight beyond what fills the path (its bandwidth times its shortest round trip). Interactive messages wait behind this much at most. Less makes bulk slower on busy processors.',
      source: 'measured: a millisecond at what loopback carries, four at 1 Gbit/s',
    }),
    sessionBufferBytesMax: bytes({
      default: 67_108_864,
      min: 1_048_576,
      max: 4_294_967_296,
      description:
        'How many unacknowledged bytes all outgoing lanes of one session may keep. At the limit a send waits and a trySend is refused with BACKPRESSURE, on lanes that keep more than 64 KiB.',
    }),
    sessionWindowBytes: bytes({
      default: 33_554_432,
      min: 1_048_576,
      max: 4_294_967_296,
      description:
        'Sum of the receive windows of all lanes of one session. At the limit lanes stay at the 128 KiB that each starts with.',
    }),
    nodeBufferBytesMax: bytes({
      default: 268_435_456,
      min: 1_048_576,
      max: 68_719_476_736,
      description:
        'How many unacknowledged bytes all sessions may keep, replies included. At the limit as with sessionBufferBytesMax; bulk and scheduled lanes are there at three quarters of it.',
    }),
    nodeWindowBytes: bytes({
      default: 268_435_456,
      min: 1_048_576,
      max: 68_719_476_736,
      description:
        'Sum of the receive windows of all sessions. At the limit as with sessionWindowBytes.',
    }),
    scheduledWaitMaxMs: duration({
      default: 1_000,
      min: 10,
      max: 600_000,
      description:
        'How long scheduled lanes wait for other lanes at most. Then one of them sends up to 128 KiB.',
    }),
    controlBufferBytesMax: bytes({
      default: 16_777_216,
      min: 1_048_576,
      max: 268_435_456,
      description:
        'How many bytes of replies and confirmations a peer may leave unacknowledged. Above half of it, new requests of that peer are answered with OVERLOAD, and replies that do not fit wait. At the limit, not counting the largest reply, its session ends.',
    }),
    lanesPerSessionMax: integer({
      default: 256,
      min: 2,
      max: 1_000,
      description:
        'Lanes in each direction of a session. Another one is refused with LIMIT_STREAMS.',
    }),
    lanesPerApplicationMax: integer({
      default: 128,
      min: 1,
      max: 1_000,
      description:
        'Lanes of one application in each direction of a session, those for requests included. Another one is refused with LIMIT_STREAMS, and nothing else of the peer is affected.',
    }),
    laneIdleMs: duration({
      default: 60_000,
      min: 10,
      max: 86_400_000,
      description:
        'An idle lane closes after this time, and the next message opens another one. Lanes are checked four times in that period.',
    }),
    leakAfterMs: duration({
      default: 30_000,
      min: 10,
      max: 86_400_000,
      description:
        'How long something without an owner may stay before it is counted, logged and closed: a lane without an owner, a byte stream on which no lane starts, a session without a handler.',
    }),
    sessionsMax: integer({
      default: 1_024,
      min: 1,
      max: 65_536,
      description: 'Sessions of one node. Another one is refused with LIMIT_CONNECTIONS.',
    }),
    helloTimeoutMs: duration({
      default: 5_000,
      min: 100,
      max: 60_000,
      description: 'How long the handshake of a session may take on a new connection.',
    }),
    acknowledgeWithinMs: duration({
      default: 20,
      min: 1,
      max: 1_000,
      description: 'How long an acknowledgement may be delayed. After 64 KiB it is sent at once.',
    }),
    retentionMs: duration({
      default: 60_000,
      min: 0,
      max: 86_400_000,
      description:
        'How long a session without a connection is kept after membership has declared its peer failed. Then it ends, and the outcome of unacknowledged messages is unknown. It ends at once if the peer has left the cluster and closed its port, or another process answers for it.',
    }),
    refusalGraceMs: duration({
      default: 4_000,
      min: 0,
      max: 86_400_000,
      description:
        'How long calls wait for a failed peer whose port refuses connections, counted from the start of its silence. Then their outcome is unknown. The session is kept for `retentionMs` and still delivers its messages if the same process returns. Set it above the restart time of your proxies.',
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
        'Longest pause between two attempts to reconnect a session. Pauses start at 20 ms and double, with full jitter.',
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
        'When a node sends to itself: how many bytes of one lane may be on their way. The write that reaches the limit may exceed it.',
    }),
  }),
})

/** Bytes that are acknowledged at once: a full buffer, which the sender can use again. */
const acknowledgeBytes = 65_536

/** The first receive window of a lane: twice what is acknowledged at once. */
const laneWindowBytesMin = 131_072

/** The first receive window of a lane, which HELLO tells the peer. */
export function firstWindowBytes({ laneWindowBytes }: StreamsOptions): number {
  return Math.min(laneWindowBytesMin, laneWindowBytes)
}

/** Enough for a stored message that is handed off with the largest headers, escaped as JSON. */
const reserveBytes = 262_144

/** The largest message that this node receives, which HELLO tells the peer. */
export function messageLimitOf({ messageBytesMax }: StreamsOptions): MessageLimit {
  return { bytesMax: messageBytesMax, reserveBytes }
}

/** The options of one session. */
export function sessionLimits(options: StreamsOptions): SessionLimits {
  return {
    messageBytesMax: options.messageBytesMax + reserveBytes,
    laneBufferBytesMax: options.laneBufferBytesMax,
    laneWindowBytesMin: firstWindowBytes(options),
    laneWindowBytes: options.laneWindowBytes,
    scheduledWaitMaxMs: options.scheduledWaitMaxMs,
    pathSpareBytes: options.pathSpareBytes,
    controlBufferBytesMax: options.controlBufferBytesMax,
    lanesPerSessionMax: options.lanesPerSessionMax,
    lanesPerApplicationMax: options.lanesPerApplicationMax,
    laneIdleMs: options.laneIdleMs,
    leakAfterMs: options.leakAfterMs,
    acknowledgeBytes: Math.min(acknowledgeBytes, options.laneWindowBytes / 2),
    acknowledgeWithinMs: options.acknowledgeWithinMs,
    retention: { afterFailureMs: options.retentionMs, mostMs: options.detachedMaxMs },
  }
}
