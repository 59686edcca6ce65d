/** Gives the jobs of a node what they need from messaging: envelopes, routes, lanes, schemas and idempotency keys. */

import type { ApplicationId } from '@nodosum/kernel'
import {
  type Application,
  type Environment,
  type Failure,
  isRule,
  keyReused,
  type NodeContext,
  ownerInGroup,
  type PeerLinks,
  ReadyFailure,
  type StoredCall,
} from '@nodosum/messaging/internal'
import type { Outbox } from '../engine/outbox.ts'
import type { SubscriberLists } from '../stats/subscriber-lists.ts'
import { type DeadLetter, deadLetterFormat } from './dead-letters.ts'
import { jobFrames } from './job-frames.ts'
import { routeOf, withoutOwner } from './job-route.ts'
import { checkValue, jobSchemas } from './job-schemas.ts'
import { NodeJobs } from './node-jobs.ts'
import type { JobHost } from './ports.ts'
import { deliverJob } from './send-job.ts'
import { formatStoredCall, parseStoredCall } from './stored-json.ts'
import { storedSizeError } from './stored-size.ts'

export type Jobs = NodeJobs<StoredCall, DeadLetter>

/** The outbox of a node. */
export type CallOutbox = Outbox<StoredCall, DeadLetter>

type Bridged = 'calls' | 'frames' | 'schemas' | 'checkValue' | 'keys' | 'access'

interface Messaging extends NodeContext, Omit<JobHost, Bridged | keyof NodeContext> {
  readonly environment: Environment
  readonly links: PeerLinks
  readonly subscriberLists: SubscriberLists | null
  application(id: string): Application
}

export function nodeJobs(messaging: Messaging): Jobs {
  const { self, directory, codec, environment, links } = messaging
  const jobs: Jobs = new NodeJobs({
    ...messaging,
    frames: jobFrames(self),
    schemas: jobSchemas({ ...messaging, sender: () => jobs.stored.signature }),
    checkValue,
    access: () => environment.access,
    calls: {
      parse: parseStoredCall,
      format: formatStoredCall,
      deadLetters: deadLetterFormat(codec),
      sizeError: (job) => storedSizeError(job, links, messaging),
      routeOf: (job, call, terms) => routeOf(job, call, terms, directory),
      hasRule: ({ to }) => isRule(to),
      withoutOwner: (application, call) => withoutOwner(application, call, directory),
      deliver: (job, call, terms, worker) => {
        if (call.subscribers && call.sender)
          messaging.subscriberLists?.sawJob(call.subscribers, call.sender.from, job.acceptedMs)
        const application = messaging.application(job.application)
        const isDefault = call.lane === application.name
        const lane = isDefault ? application : application.lane(call.lane, { class: call.class })
        return deliverJob(lane, job, call, terms, worker)
      },
    },
    keys: {
      ownerOf: ({ application, key }, group) =>
        ownerInGroup(key, group, directory.candidates(application as ApplicationId), directory),
      verdictOn: (key) => environment.keyed.verdictOn(key),
      hold: (key) => environment.keyed.hold(key),
      errorOf: (verdict) => new ReadyFailure(verdict as Failure),
      reused: keyReused,
    },
  })
  return jobs
}
