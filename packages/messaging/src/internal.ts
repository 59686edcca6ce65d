/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */

export { checkImplementations } from './contracts/implement.ts'
export { type JobClient, jobClient } from './durable/job-client.ts'
export { withGivenLimits } from './given-limits.ts'
