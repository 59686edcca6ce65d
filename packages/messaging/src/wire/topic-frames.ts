import type { ApplicationId } from '@nodosum/kernel'

/** The internal application of topics: status requests, and one message lane per contract. */
export const topicsApplication = 'nodosum.topics' as ApplicationId

/**
 * The control frames that route a topic lane by key. Each starts with varints for the lane and a number. They end
 * a session with an earlier release, so only a publisher whose status has `takesFilters` gets a first one.
 */
export const topicFrame = {
  /** To the publisher; the number of shapes, a u32 for each, the Bloom filter. No filter withdraws the last one. */
  filter: 0xa0,
  /** To the publisher; 0, a u32 for each hash to add to the filter. */
  keys: 0xa1,
  /** To the publisher; a batch. The subscriber will fetch nothing of the batches up to that one. */
  seen: 0xa2,
  /** To the publisher; a batch, the u8 index of a stub. */
  fetch: 0xa3,
  /** To the subscriber; the same, then the message as on the lane, or nothing if it is no longer kept. */
  fetched: 0xa4,
} as const
