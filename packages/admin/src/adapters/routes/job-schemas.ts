/** The responses of the job routes. */

import type { JobCounts, JobState } from '@nodosum/kernel'
import type { MissingNode } from '@nodosum/kernel/internal'
import { z } from 'zod'
import type { JobGroups, JobHolds, JobPage, JobResult, KeptJob } from '../../core/job.ts'
import type { JobOverview } from '../../core/job-overview.ts'
import { jsonDescription } from '../json-values.ts'
import { at } from '../report-schemas.ts'
import { outsiders } from './job-gaps.ts'

export const jobStates = ['waiting', 'delayed', 'running', 'retrying', 'dead'] as const
export const state: z.ZodType<JobState> = z.enum(jobStates)
export const keptState: z.ZodType<'completed' | 'cancelled'> = z.enum(['completed', 'cancelled'])
export const missing: z.ZodType<readonly MissingNode[]> = z
  .array(z.object({ node: z.string(), reason: z.string() }))
  .describe('Nodes missing from the result')

export const isRestricted: z.ZodType<true | undefined> = z
  .literal(true)
  .optional()
  .describe(
    'Set if the access rules limit this node to the jobs that it may send. Others are omitted.',
  )

export const next: z.ZodType<string | null> = z
  .string()
  .nullable()
  .describe('The `after` cursor for the next page; null on the last page')

/** A boolean in a query string. */
export const flag: z.ZodOptional<z.ZodType<'true' | 'false'>> = z.enum(['true', 'false']).optional()

export const methodName: z.ZodString = z
  .string()
  .trim()
  .regex(
    /^[\w.-]{1,64}$/,
    'A method name has up to 64 letters, digits and underscores, hyphens or dots',
  )

export const paused: z.ZodType<JobOverview['paused']> = z
  .array(z.object({ application: z.string(), method: z.string().optional() }))
  .nullish()
  .describe(
    "The paused queues of this node's store. Absent if there are none; null if they could not be read.",
  )

export const failure: z.ZodType<KeptJob['failures'][number]> = z.object({
  atMs: at,
  code: z.string(),
  message: z.string(),
  name: z.string().optional().describe("The type of the handler's error"),
  stack: z
    .string()
    .optional()
    .describe('With its causes. It needs the payloads scope, and a list omits it.'),
  privateRanges: z
    .array(z.array(z.number()))
    .optional()
    .describe('The start and end offsets of the parts of `message` that logs hide'),
})

export const keptJob: z.ZodType<KeptJob> = z.object({
  messageId: z.string(),
  ownId: z.string().optional().describe('Only in a list, and with the payloads scope'),
  group: z.string().optional().describe('Only with the payloads scope'),
  scheduleId: z.string().optional().describe('Only with the payloads scope'),
  preview: z.string().optional().describe('Up to 120 characters of a payload of at most 32 KiB'),
  application: z.string(),
  method: z.string().nullable().describe('Null for an application without a contract'),
  state: state.or(keptState),
  node: z.string().describe('The node that read the job from its store'),
  worker: z.string().optional().describe('The node that runs the attempt, if it is known'),
  startedMs: at.optional().describe('When that attempt started'),
  cause: z
    .object({
      event: z.string(),
      id: z.string().optional().describe('Only with the payloads scope'),
    })
    .or(z.object({ parent: z.string().describe('A message id') }))
    .optional(),
  isWaitingForChildren: z.literal(true).optional(),
  isSuperseded: z.literal(true).optional().describe('The job is dead, and a newer one has its id'),
  priority: z.int(),
  attempts: z.int(),
  deliveriesMax: z.int().nullable(),
  failures: z.array(failure).describe('The error texts need the payloads scope'),
  acceptedMs: at,
  runAtMs: at.nullable().describe('When the next attempt is due, if one is scheduled'),
  expiresMs: at.nullable().describe('When the job expires. Null if it never does'),
  payloadBytes: z.int(),
  firstStartedMs: at.optional().describe('When its first run started, if it has had several'),
  finishedMs: at.nullish().describe('When the job completed, was cancelled or was dead-lettered'),
})

const value = z.unknown().optional().describe(jsonDescription)

export const result: z.ZodType<JobResult> = z.object({
  id: z.string().describe("The caller's own id, or else the message id"),
  progress: value,
  result: value,
  steps: z
    .array(z.object({ name: z.string(), result: value }))
    .nullable()
    .describe(
      'The last 100 finished steps; null if they are in a database that this node does not use',
    ),
})

export const page: z.ZodType<JobPage<KeptJob>> = z.object({
  jobs: z.array(keptJob),
  next,
  missing: missing.optional(),
  isRestricted,
})

export const groups: z.ZodType<JobGroups> = z.object({
  groups: z
    .array(z.object({ group: z.string().nullable(), count: z.int() }))
    .describe('The largest 100, largest first. Null stands for the jobs without a group.'),
  isPartial: z.boolean().optional().describe('Set if some jobs or groups were not counted'),
  missing: missing.optional(),
  isRestricted,
})

export const holds: z.ZodType<JobHolds> = z.object({
  holds: z.array(
    z.object({
      application: z.string(),
      group: z.string().optional().describe('Only with the payloads scope'),
      waitsFor: z
        .enum(['concurrency', 'rate', 'pause'])
        .describe('`pause` follows a `postpone` with `wholeGroup`'),
      untilMs: at.nullable().describe('When the next job may start, if that is known'),
      groupConcurrencyMax: z.int().optional().describe("Of the group's first waiting job"),
      groupRate: z.object({ max: z.int(), perMs: z.number() }).optional(),
      node: z.string().describe('The node that read it from its store'),
      reason: z.string().describe('The same in words, which follow "The group waits"'),
    }),
  ),
  isPartial: z.literal(true).optional().describe('Set if there are more'),
  missing: missing.optional(),
  isRestricted,
})

const byState = z.object({
  waiting: z.int(),
  delayed: z.int(),
  running: z.int(),
  retrying: z.int(),
  dead: z.int(),
  oldestDueMs: at
    .nullable()
    .describe("When the oldest waiting job became due, or was released by its group's limit"),
})

export const counts: z.ZodType<JobCounts> = byState.extend({ application: z.string() })

const attempt = z.object({ messageId: z.string(), method: z.string().nullable(), atMs: at })
const perMinute = z
  .array(z.int())
  .describe('Attempts in each of the last 15 minutes, oldest first; empty if there were none')

export const overview: z.ZodType<JobOverview> = z.object({
  isRestricted,
  applications: z.array(
    z.object({
      application: z.string(),
      workers: z.int().nullable().describe('Null for an internal application'),
      counts: byState.nullable().describe('Null if no store has been counted'),
      backlogFromMs: at
        .nullable()
        .describe('When a waiting job exceeds `layers.messaging.backlogToleratedMs`'),
      verdicts: z
        .array(z.enum(['failing', 'backlog']))
        .optional()
        .describe('What the `jobs` health check of any node reports'),
      stuckOn: z.array(z.string()).optional().describe('The nodes on which its jobs hang'),
      heldBy: z
        .object({ group: z.int(), orderingKey: z.int() })
        .optional()
        .describe(
          'The waiting jobs behind the limit of their group, and behind their ordering key',
        ),
      goneNodes: z
        .array(z.string())
        .optional()
        .describe('The absent nodes that waiting jobs are addressed to'),
      interrupted: z
        .object({ count: z.int(), nodes: z.array(z.string()) })
        .optional()
        .describe('The jobs that count as running although their worker has failed'),
      limits: z
        .array(z.string().nullable())
        .optional()
        .describe(
          'With `limits`, for each worker that has answered: `default-slots`, `slots`, `cluster-concurrency`, `cluster-rate`, `cluster-limits` (one of those two), `protection` (heap or crash isolation), or null if it takes jobs',
        ),
      completed: perMinute,
      failed: perMinute,
      errors: z
        .array(
          attempt.extend({
            node: z.string(),
            code: z.string(),
            message: z.string(),
            count: z.int(),
          }),
        )
        .describe('The most frequent errors. Their texts need the payloads scope.'),
      recent: z.array(
        attempt.extend({
          attempts: z.int(),
          runMs: z.number(),
          firstStartedMs: z.number().optional(),
        }),
      ),
    }),
  ),
  stores: z.array(
    z.object({
      node: z.string(),
      isShared: z.boolean(),
      countedAgoMs: z.number().nullable().describe('The age of its counts; null before the first'),
      problem: z.string().nullable().describe('Why it cannot be read'),
    }),
  ),
  missing,
  paused,
  hasStoredSchedules: z.boolean().optional().describe('Absent unless one was found'),
  outsiders,
})
