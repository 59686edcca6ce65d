import { z } from 'zod'
import type { LetterCount, LetterErrors, LetterPage } from '../../core/dead-letter.ts'
import { payloadsRemedy } from '../../core/redaction.ts'
import type { AdminService } from '../../driver/admin-service.ts'
import { payloadsDisabledReason } from '../../driver/dead-letter-service.ts'
import { type ApiRoute, apiRoute } from '../api-route.ts'
import { jsonDescription as json, toJson } from '../json-values.ts'
import { invalidRequest, notFound, Problem, unavailable } from '../problem.ts'
import { at } from '../report-schemas.ts'
import { restriction } from './job-gaps.ts'
import { failure, isRestricted, next } from './job-schemas.ts'

const path = '/api/v1/dead-letters'
const pageMax = 100

const silent = z
  .record(z.string(), z.string())
  .describe(
    'The nodes of the stores that could not be read, each with the reason. Unless it is empty, the result is incomplete.',
  )

const letter = z.object({
  node: z.string().describe('The node that enqueued the job and stores it'),
  messageId: z.string(),
  application: z.string(),
  method: z.string().nullable().describe('Null for an application without a contract'),
  to: z.unknown().describe('The target: a node id or a node selector'),
  reason: z.string().describe('The error code that caused the job to be dead-lettered'),
  attempts: z.number().int(),
  failures: z
    .array(failure)
    .describe('The last failure. When filtering by `messageId`, all failures with their stacks.'),
  acceptedMs: at,
  diedMs: at,
  payloadBytes: z.number().int(),
  headers: z.record(z.string(), z.string()),
  correlationId: z.string().nullable(),
  position: z.number().int(),
})

const page: z.ZodType<LetterPage> = z.object({
  letters: z.array(letter),
  next,
  silent,
  isRestricted,
})

const letterCount: z.ZodType<LetterCount> = z.object({
  count: z.number().int(),
  nodes: z.record(z.string(), z.number().int()),
  skipped: z
    .object({ count: z.number().int(), reason: z.string() })
    .optional()
    .describe('The matches that a replay leaves out, and why'),
  silent,
  isRestricted,
})

const isAtLeast = z.boolean().describe('Whether there may be more than `count`')

const letterErrors: z.ZodType<LetterErrors> = z.object({
  errors: z.array(
    letter.pick({ application: true, method: true, reason: true }).extend({
      errorId: z.string(),
      text: z
        .string()
        .nullable()
        .describe(
          'With … for numbers and ids that differ. Null if hidden, which stands for any text.',
        ),
      count: z.number().int(),
      isAtLeast,
      latestMs: at,
    }),
  ),
  count: z.number().int().describe('All dead letters, including those with rarer errors'),
  isAtLeast,
  silent,
  isRestricted,
})

const text = z.string().min(1).optional()

/** Filter fields, shared by the query string and the body. */
const filter = {
  messageId: text,
  application: text,
  method: text,
  reason: text.describe('An error code'),
  errorId: text.describe(`From ${path}/errors, read with the same scopes`),
}
const before = 'Only jobs dead-lettered before this Unix time in milliseconds'
const bodyFilter = { ...filter, beforeMs: z.number().min(0).optional().describe(before) }
const filterFields = [
  'messageId',
  'application',
  'method',
  'reason',
  'errorId',
  'beforeMs',
] as const

/** Routes for the dead letters of the whole cluster. */
export function deadLetterRoutes(service: AdminService): readonly ApiRoute[] {
  const counted = (count: LetterCount): Response =>
    Response.json({ ...count, ...restriction(service) })
  return [
    apiRoute({
      method: 'get',
      path,
      scope: 'read',
      summary: 'List the dead letters of all nodes.',
      query: z.object({
        ...filter,
        // Plain coercion would turn an empty parameter into the year 1970.
        beforeMs: z
          .preprocess((value) => (value === '' ? value : Number(value)), z.number().min(0))
          .optional()
          .describe(before),
        after: z.string().optional().describe('The `next` cursor of the previous page'),
        limit: z.coerce.number().int().min(1).max(pageMax).default(pageMax),
      }),
      answer: {
        description:
          'Grouped by store, oldest first. Header values, routing keys and error texts need the payloads scope.',
        schema: page,
      },
      run: async ({ query: { after, limit, ...query }, scopes }) => {
        const found = await service
          .deadLetters()
          .list(query, after, limit, scopes.includes('payloads'))
        if (found !== null) return Response.json({ ...found, ...restriction(service) })
        throw invalidRequest('after must be the `next` cursor of the previous page.')
      },
    }),
    apiRoute({
      method: 'get',
      path: `${path}/errors`,
      scope: 'read',
      summary: 'Count the dead letters of all nodes by method and error.',
      answer: {
        description: 'The most frequent errors first. Their texts need the payloads scope.',
        schema: letterErrors,
      },
      run: async ({ scopes }) => {
        const found = await service.deadLetters().errors(scopes.includes('payloads'))
        return Response.json({ ...found, ...restriction(service) })
      },
    }),
    apiRoute({
      method: 'get',
      path: `${path}/{message}/payload`,
      scope: 'payloads',
      summary: 'Get a dead letter with its payload.',
      answer: {
        description:
          'The dead letter, with all of its failures but no stacks. The status is 503 if a store that may have it cannot be read.',
        schema: letter.extend({ payload: z.unknown().describe(json) }),
      },
      run: async ({ path: { message = '' }, user }) => {
        const { letter, silent } = await service.deadLetters(user).read(message)
        if (letter !== null) return Response.json({ ...letter, payload: toJson(letter.payload) })
        const others = Object.entries(silent).map(
          ([node, why]) =>
            `Not searched on ${node}: ${why === payloadsDisabledReason ? `payload access is disabled; ${payloadsRemedy}` : why}.`,
        )
        const detail = [`Dead letter ${message} was not found.`, ...others].join(' ')
        const isUnknown =
          others.length > 0 && !Object.values(silent).includes(payloadsDisabledReason)
        throw isUnknown
          ? unavailable('ERR_NODOSUM_STORE_FAILED', detail)
          : notFound('ERR_NODOSUM_NO_TARGET', detail)
      },
    }),
    apiRoute({
      method: 'post',
      path: `${path}/replay`,
      scope: 'jobs',
      summary: 'Requeue dead letters as new jobs.',
      body: z.strictObject({
        ...bodyFilter,
        perSecond: z
          .number()
          .min(1)
          .max(100_000)
          .default(100)
          .describe('Jobs per second, per node'),
        dryRun: z
          .boolean()
          .default(false)
          .describe('Count the matching jobs without replaying them'),
        force: z
          .boolean()
          .optional()
          .describe(
            'Replay the job with this `messageId` even if it ran a step after `isLastAttempt` was true',
          ),
      }),
      audited: ['dryRun', 'force', ...filterFields],
      answer: {
        description:
          'The number of matches. The replay continues in the background. The status is 409 if `messageId` names a job that needs `force`.',
        schema: letterCount,
      },
      run: async ({ body: { dryRun, perSecond, force, ...query }, user, scopes }) => {
        if (force && query.messageId === undefined)
          throw invalidRequest('force applies to one job, so pass its messageId.')
        const forced = force ? { force } : {}
        const payloads = scopes.includes('payloads')
        const count = await service
          .deadLetters(user)
          .count(
            dryRun
              ? { what: 'count', query, payloads, ...forced }
              : { what: 'replay', query, payloads, perSecond, ...forced },
          )
        if (dryRun || query.messageId === undefined || count.skipped === undefined)
          return counted(count)
        const detail = `Job ${query.messageId} was not replayed. ${count.skipped.reason}`
        throw new Problem(409, 'Conflict', { code: 'ERR_NODOSUM_CONFIG_INVALID', detail })
      },
    }),
    apiRoute({
      method: 'post',
      path: `${path}/purge`,
      scope: 'jobs',
      summary: 'Permanently delete the matching dead letters.',
      body: z.strictObject({
        ...bodyFilter,
        all: z.boolean().optional().describe('Must be true if there is no filter'),
      }),
      audited: ['all', ...filterFields],
      answer: { description: 'The number deleted', schema: letterCount },
      run: async ({ body: { all, ...query }, user, scopes }) => {
        // JSON drops a filter that is undefined, so an empty body may be a mistake.
        if (all !== true && Object.keys(query).length === 0)
          throw invalidRequest(
            'The purge has no filter. Pass one, such as messageId, or all: true to delete every dead letter.',
          )
        return counted(
          await service
            .deadLetters(user)
            .count({ what: 'purge', query, payloads: scopes.includes('payloads') }),
        )
      },
    }),
  ]
}
