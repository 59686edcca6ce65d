/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */

export { type JobClient, jobClient } from './bridge/job-client.ts'
export { Outbox } from './engine/outbox.ts'
export { subscribersTag } from './stats/subscriber-lists.ts'
