/** How the seed's first process directs the others. It uses the cluster itself, so no further port must be open. */
import { type Contract, contract, type RequestDefinition, request } from 'nodosum'
import { z } from 'zod'

/** The id of the node that forms the cluster, directs the test and prints its result. */
export const directorId = 'seed'

/** The buckets of latencies, 3 % apart, from 30 ms to over a minute. */
export const latencyBoundsMs: readonly number[] = Array.from(
  { length: 260 },
  (_, at) => 30 * 1.03 ** at,
)

export interface Plan {
  nodes: string[]
  perSecond: number
  ms: number
}
const Plan: z.ZodType<Plan, Plan> = z.object({
  nodes: z.array(z.string()),
  perSecond: z.number(),
  ms: z.number(),
})

export interface NetworkFault {
  kind: 'unreachable' | 'relayed' | 'tcp' | 'udp'
  hosts: [string, string]
}
const NetworkFault: z.ZodType<NetworkFault, NetworkFault> = z.object({
  kind: z.enum(['unreachable', 'relayed', 'tcp', 'udp']),
  hosts: z.tuple([z.string(), z.string()]),
})

/** The counts are totals since the start of the traffic, so that asking twice does no harm. */
export interface Report {
  isDone: boolean
  latencies: number[]
  failed: Record<string, number>
  cpuMs: number
  connections: number
  peersThroughHubs: number
  memoryMiB: number
  relayedPeers: number
  networkFaults: NetworkFault[]
}
const Report: z.ZodType<Report, Report> = z.object({
  isDone: z.boolean(),
  latencies: z.array(z.number()),
  failed: z.record(z.string(), z.number()),
  cpuMs: z.number(),
  connections: z.number(),
  peersThroughHubs: z.number(),
  memoryMiB: z.number(),
  relayedPeers: z.number(),
  networkFaults: z.array(NetworkFault),
})

/** Why the test has failed; empty if it has passed. */
const Problems = z.array(z.string())

type Call<In, Out> = RequestDefinition<z.ZodType<In, In>, z.ZodType<Out, Out>, Record<never, never>>

export const control: Contract<{
  start: Call<Plan, null>
  report: Call<null, Report>
  interrupt: Call<null, null>
  finish: Call<string[], null>
}> = contract('load-test', {
  start: request({ input: Plan, output: z.null(), idempotent: true }),
  report: request({ input: z.null(), output: Report, idempotent: true }),
  interrupt: request({ input: z.null(), output: z.null(), idempotent: true }),
  finish: request({ input: Problems, output: z.null(), idempotent: true }),
})
