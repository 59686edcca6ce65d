/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */
export { type JobClient, jobClient } from './durable/job-client.ts'
