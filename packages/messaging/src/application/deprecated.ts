/** Deprecated members of `Application` and `Lane`, kept only for backward compatibility. */
import type { ApplicationId, NodeId } from '@nodosum/kernel'
import type { RequestOptions } from '../base/call-options.ts'
import type { Target } from '../base/target.ts'
import type { Environment } from '../environment/environment.ts'
import type { Directory } from '../ports.ts'
import { findNearest } from '../routing/nearest.ts'
import type { ApplicationTraffic } from '../stats/application-traffic.ts'
import type { DeliveryCounters } from '../stats/delivery-ledger.ts'

/** A view of `traffic.total` that reads each counter when it is accessed. */
export function liveCounters(traffic: ApplicationTraffic): Readonly<DeliveryCounters> {
  const counters = traffic.total
  for (const name of Object.keys(counters) as (keyof DeliveryCounters)[]) {
    Object.defineProperty(counters, name, { get: () => traffic.total[name] })
  }
  return counters
}

/** The node behind a lane: its options, its codec, and its view of the cluster. */
export interface ApplicationHost
  extends Pick<Environment, 'self' | 'options' | 'codec'>,
    Pick<Directory, 'tags'> {
  candidates(application: ApplicationId): readonly NodeId[]
  any(nodes: readonly NodeId[]): NodeId | undefined
  nearest(nodes: readonly NodeId[]): NodeId | undefined
  /** Returns a random number in [0, 1). */
  draw(): number
}

/** The calls that the host makes for one application. */
export interface HostCalls {
  request(call: {
    readonly to: Target
    readonly payload: unknown
    readonly options?: RequestOptions | undefined
    readonly method?: string | null
  }): Promise<unknown>
  /** Announces the applications that have handlers. */
  registered(): void
}

export function hostOf({ self, options, codec, directory, random }: Environment): ApplicationHost {
  return {
    self,
    options,
    codec,
    candidates: (application) => directory.candidates(application),
    tags: (node) => directory.tags(node),
    any: (nodes) => random.pick(nodes),
    nearest: (nodes) => findNearest(nodes, (node) => directory.rttMs(node)),
    draw: () => random.float(),
  }
}
