/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */

export { Outbox } from './engine/outbox.ts'
export { type JobClient, jobClient } from './node/job-client.ts'
export { subscribersTag } from './stats/subscriber-lists.ts'
