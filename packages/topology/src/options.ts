import {
  bytes,
  decimal,
  defineOptions,
  duration,
  integer,
  type OptionTable,
} from '@nodosum/kernel/options'
import { z } from 'zod'

/** Limits and times of connections through others; meanings, ranges and defaults are in `topologyOptions`. */
export interface TopologyOptions {
  readonly fullMeshMax: number
  readonly directMessagesPerSecond: number
  readonly gateways: number
  readonly relayAfterMs: number
  readonly relaysTried: number
  readonly nextRelayAfterMs: number
  readonly directRetryMs: number
  readonly directRetryMaxMs: number
  readonly relayedMax: number
  readonly relayedBytesPerSecond: number
  readonly relayedBufferBytesMax: number
  readonly relayLoadMax: number
}

/** Every limit and time of connections through others. */
export const topologyOptions: OptionTable<TopologyOptions> = defineOptions({
  name: 'topology',
  schema: z.strictObject({
    fullMeshMax: integer({
      default: 48,
      min: 1,
      max: 10_000,
      description:
        'In a cluster of up to this many nodes, everybody connects directly to everybody it talks to. In a larger one, a node that has this many direct connections reaches further members through others, unless it talks to them a lot (`directMessagesPerSecond`).',
    }),
    directMessagesPerSecond: decimal({
      default: 5,
      min: 0,
      max: 1_000_000,
      description:
        'In a cluster of more than `fullMeshMax` nodes, a member that is reached through others gets a direct connection when more messages than this pass between the two nodes.',
    }),
    gateways: integer({
      default: 2,
      min: 1,
      max: 64,
      description:
        'How many members of each cohort have connections with other cohorts. Set it to the same on all nodes.',
    }),
    relayAfterMs: duration({
      default: 500,
      min: 20,
      max: 60_000,
      description:
        'A member that gives no sign of life for this long when it is dialed is dialed through other members as well.',
      source: 'the first message shall wait for less than a second',
    }),
    relaysTried: integer({
      default: 8,
      min: 1,
      max: 16,
      description: 'Maximum members that are asked to relay to one member, one after the other.',
    }),
    nextRelayAfterMs: duration({
      default: 300,
      min: 10,
      max: 60_000,
      description: 'How long to wait for one relay before the next one is asked as well.',
    }),
    directRetryMs: duration({
      default: 5_000,
      min: 100,
      max: 3_600_000,
      description:
        'How long a member is reached through a relay before it is dialed directly again. The pause doubles after each attempt.',
    }),
    directRetryMaxMs: duration({
      default: 60_000,
      min: 100,
      max: 3_600_000,
      description: 'Maximum pause between two attempts to dial a relayed member directly.',
    }),
    relayedMax: integer({
      default: 256,
      min: 1,
      max: 65_536,
      description:
        'Maximum connections that this node forwards for others at once. Further ones are refused with LIMIT_CONNECTIONS, and another member is asked.',
    }),
    relayedBytesPerSecond: bytes({
      default: 67_108_864,
      min: 65_536,
      max: 1_099_511_627_776,
      description:
        'Average bytes per second that this node forwards for others. Above it they are slowed down, and new connections are refused with RATE_LIMITED.',
    }),
    relayedBufferBytesMax: bytes({
      default: 67_108_864,
      min: 1_048_576,
      max: 68_719_476_736,
      description:
        'Maximum forwarded bytes that wait for a slower receiver, over all connections. At the limit this node reads no more of them until there is room.',
    }),
    relayLoadMax: decimal({
      default: 0.8,
      min: 0.05,
      max: 1,
      description:
        'A node that forwards for others and whose event loop is busy for more than this share of the time takes no further relayed connections, but refuses them with OVERLOAD. A node that is so busy also opens direct connections beyond `fullMeshMax`, and after 10 s it replaces the relayed ones that carry messages.',
    }),
  }),
})
