import type { ApplicationId } from '@nodosum/kernel'

/** The internal application of topics: status requests, and one message lane per contract. */
export const topicsApplication = 'nodosum.topics' as ApplicationId
