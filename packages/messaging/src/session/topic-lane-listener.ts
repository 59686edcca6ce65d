import type { ByteReader } from '@nodosum/kernel/internal'
import type { OutgoingLane } from '../ports.ts'
import type { PeerChannel } from './peer-channel.ts'

/** The publisher's end of the frames in `topicFrame`. */
export interface TopicLaneListener {
  /** Returns a description of a protocol violation, or null. */
  control(
    channel: PeerChannel,
    lane: OutgoingLane,
    type: number,
    number: number,
    reader: ByteReader,
  ): string | null
  /** The lane has closed, but its session continues. */
  laneClosed(): void
}
