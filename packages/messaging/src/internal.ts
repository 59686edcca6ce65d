/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */

export { checkImplementations } from './contracts/implement.ts'
export { withGivenLimits } from './given-limits.ts'
export { type JobClient, jobClient } from './jobs-bridge/job-client.ts'
