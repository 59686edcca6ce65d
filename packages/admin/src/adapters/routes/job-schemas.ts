/** The responses of the job routes. */
import type { JobCounts, JobState } from '@nodosum/kernel'
import { z } from 'zod'
import type { Job, JobPage, MissingNode } from '../../core/job.ts'
import type { JobOverview } from '../../core/job-overview.ts'

const at = z.number().describe('Unix time in milliseconds')
export const state: z.ZodType<JobState> = z.enum([
  'waiting',
  'delayed',
  'running',
  'retrying',
  'dead',
])
export const missing: z.ZodType<readonly MissingNode[]> = z
  .array(z.object({ node: z.string(), reason: z.string() }))
  .describe('Nodes missing from the result')

export const job: z.ZodType<Job> = z.object({
  messageId: z.string(),
  application: z.string(),
  method: z.string().nullable().describe('Null for an application without a contract'),
  state,
  node: z.string().describe('The node that read the job from its store'),
  priority: z.int(),
  attempts: z.int(),
  deliveriesMax: z.int().nullable(),
  failures: z
    .array(z.object({ atMs: at, code: z.string(), message: z.string() }))
    .describe('The error texts need the payloads scope'),
  acceptedMs: at,
  runAtMs: at.nullable().describe('When the next attempt is due, if one is scheduled'),
  expiresMs: at,
  payloadBytes: z.int(),
})

export const page: z.ZodType<JobPage> = z.object({
  jobs: z.array(job),
  next: z
    .string()
    .nullable()
    .describe('The `after` cursor for the next page; null on the last page'),
  missing: missing.optional(),
})

const byState = z.object({
  waiting: z.int(),
  delayed: z.int(),
  running: z.int(),
  retrying: z.int(),
  dead: z.int(),
  oldestDueMs: at.nullable().describe('When the oldest waiting job became due'),
})

export const counts: z.ZodType<JobCounts> = byState.extend({ application: z.string() })

const attempt = z.object({ messageId: z.string(), method: z.string().nullable(), atMs: at })
const perMinute = z
  .array(z.int())
  .describe('Attempts in each of the last 15 minutes, oldest first; empty if there were none')

export const overview: z.ZodType<JobOverview> = z.object({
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
      recent: z.array(attempt.extend({ attempts: z.int(), runMs: z.number() })),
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
})
