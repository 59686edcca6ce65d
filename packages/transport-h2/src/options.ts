import { defineOptions, duration, type OptionTable } from '@nodosum/kernel/options'
import { bytes, integer } from '@nodosum/kernel/options/internal'
import type { TransportLimits } from '@nodosum/transport'
import { checkLimits, streamLimits } from '@nodosum/transport/internal'
import { z } from 'zod'

/** Limits and timeouts of the transport. `h2Options` has their meanings, ranges and defaults. */
export interface H2Settings extends Omit<TransportLimits, 'idleTimeoutMs' | 'keepAliveMs'> {
  readonly idleTimeoutMs?: number | undefined
  readonly keepAliveMs?: number | undefined
  readonly connectionWindowBytes: number
  readonly writeBufferBytes: number
  readonly coalesceBytes: number
  readonly relayedSocketBufferBytes: number
  readonly lingerMaxMs: number
  readonly connectionsPerSourceMax: number
  readonly halfOpenMax: number
  readonly halfOpenPerSourceMax: number
  readonly acceptsPerSecond: number
  readonly acceptBurst: number
}

/** The options that a caller may set. */
export type H2Options = Partial<H2Settings>

/** All limits and timeouts of the HTTP/2 transport. */
export const h2Options: OptionTable<H2Settings> = defineOptions({
  name: 'transport-h2',
  schema: z.strictObject({
    ...streamLimits,
    connectionWindowBytes: bytes({
      default: 67_108_864,
      min: 65_536,
      max: 2_147_483_647,
      description:
        'Connection-level flow control window: maximum bytes in flight to this node over all streams. It does not limit memory use, and paused streams do not count against it. Must be at least the bandwidth-delay product.',
    }),
    writeBufferBytes: bytes({
      default: 131_072,
      min: 16_384,
      max: 4_194_304,
      description:
        'Bytes of one stream that are passed to HTTP/2 ahead of the socket; large chunks are split at half of this. More delays small messages on other streams.',
    }),
    coalesceBytes: bytes({
      default: 16_384,
      min: 4_096,
      max: 1_048_576,
      description:
        'Size of the buffer in which queued chunks below 4 KiB are merged into one write.',
    }),
    relayedSocketBufferBytes: bytes({
      default: 262_144,
      min: 16_384,
      max: 16_777_216,
      description:
        'High-water mark, in each direction, between TLS and the byte stream of a relayed connection.',
    }),
    idleTimeoutMs: duration({
      min: 1_000,
      max: 600_000,
      description:
        'A connection is lost if nothing arrives for this long, not even the reply to a ping. Without it and keepAliveMs, a node leaves this to its pool, which waits longer for a peer that is only paused. With only keepAliveMs, or without a node, it is 30 s.',
    }).optional(),
    keepAliveMs: duration({
      min: 250,
      max: 200_000,
      description:
        'Interval between pings on a silent connection. At most half of idleTimeoutMs, so that one late reply does not end the connection. Without it and idleTimeoutMs, a node uses TCP keep-alives between members with no proxy or NAT between them, and pings its other silent connections together, every 20 s. That takes less CPU time. With only idleTimeoutMs, or without a node, it is a quarter of the idle timeout, and at most 10 s.',
    }).optional(),
    connectTimeoutMs: duration({
      default: 5_000,
      min: 100,
      max: 120_000,
      description:
        'Total timeout for the TCP and TLS handshakes and the first HTTP/2 exchange, for both outgoing and incoming connections. A peer that has answered gets up to six times as long.',
    }),
    lingerMaxMs: duration({
      default: 1_000,
      min: 10,
      max: 60_000,
      description:
        'Maximum time for which the socket of a closed connection stays open, so that the peer can read the close reason.',
    }),
    connectionsMax: integer({
      default: 1_024,
      min: 1,
      max: 65_536,
      description:
        'Maximum connections, dialed and accepted. Beyond it connect() fails with LIMIT_CONNECTIONS, and incoming connections are reset before TLS and counted.',
    }),
    connectionsPerSourceMax: integer({
      default: 256,
      min: 1,
      max: 65_536,
      description:
        'Maximum accepted connections from one source: an IPv4 address, or an IPv6 /64. Further ones are reset before TLS and counted. Raise it if many nodes share an address.',
    }),
    halfOpenMax: integer({
      default: 256,
      min: 1,
      max: 65_536,
      description:
        'Maximum accepted connections that are not authenticated yet. Further ones are reset before TLS and counted.',
    }),
    halfOpenPerSourceMax: integer({
      default: 128,
      min: 1,
      max: 65_536,
      description:
        'Maximum unauthenticated connections from one source, so that one source cannot use up halfOpenMax.',
    }),
    acceptsPerSecond: integer({
      default: 60,
      min: 1,
      max: 100_000,
      unit: '1/s',
      description:
        'Average number of incoming handshakes per second. Those above the rate are reset before TLS and counted.',
      source: 'same as transport-quic',
    }),
    acceptBurst: integer({
      default: 200,
      min: 1,
      max: 100_000,
      description: 'Maximum burst of incoming handshakes after an idle period.',
    }),
  }),
})

/**
 * Applies defaults and validates the constraints between options.
 *
 * @throws ERR_NODOSUM_CONFIG_INVALID listing every problem
 */
export function parseH2Options(input: H2Options = {}): H2Settings {
  const settings = h2Options.parse(input)
  checkLimits({ ...settings, idleTimeoutMs: idleTimeoutOf(settings) }, 'layers.h2')
  return settings
}

/** Returns the idle timeout of a connection that times its own keep-alives. */
export function idleTimeoutOf({ idleTimeoutMs = 30_000 }: H2Settings): number {
  return idleTimeoutMs
}
