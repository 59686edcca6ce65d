/**
 * Translates queries to and from the five kinds of request that carry them. An earlier release ignores a field that
 * it does not know, and takes a new verb for an old one, but it rejects a new kind. So a query travels in the oldest
 * kind whose releases understand all of it.
 *
 * | kind      | added for                                          |
 * | --------- | -------------------------------------------------- |
 * | `query`   | counts, plain lists, and a job by its message id   |
 * | `manage`  | a job by its method and id, and changes to a queue |
 * | `refresh` | `refreshOptions`                                   |
 * | `select`  | filters, payloads and kept jobs                    |
 * | `page`    | newest first, one job's payload, and kept counts   |
 */
import { isVerb, type JobQuery } from './query-table.ts'

export interface QueryFrame {
  readonly kind: 'query' | 'manage' | 'refresh' | 'select' | 'page'
  readonly verb: string
}

/** The verbs that have another name in the kind `query`. A release that lacks a form of `store` replies with its id. */
const wireVerbs: Readonly<Partial<Record<JobQuery['verb'], string>>> = {
  identify: 'store',
  canSelect: 'store',
  sharedCount: 'store',
  getMessage: 'get',
  cancelMessage: 'cancel',
  rescheduleMessage: 'reschedule',
}

export function kindOf(query: JobQuery): QueryFrame['kind'] {
  switch (query.verb) {
    case 'identify':
    case 'canSelect':
    case 'count':
    case 'sharedCount':
    case 'report':
    case 'getMessage':
    case 'cancelMessage':
    case 'rescheduleMessage':
      return 'query'
    case 'find':
    case 'cancel':
    case 'reschedule':
    case 'stop':
      return 'manage'
    case 'refreshSchedules':
      return 'refresh'
    case 'listNewest':
    case 'payload':
    case 'countKept':
      return 'page'
    case 'listKept':
    case 'countStates':
    case 'countGroups':
    case 'purgeDead':
    case 'purge':
      return 'select'
    case 'list':
      // An earlier release may leave out previews, but neither a filter nor the payloads that a program relies on.
      return query.selection || (query.withPayloads && query.payloadBytesMax === undefined)
        ? 'select'
        : 'query'
    case 'retryAll':
    case 'cancelAll':
      if (query.selection) return 'select'
      return query.current ? 'refresh' : 'manage'
  }
}

export function frameOf(query: JobQuery): QueryFrame {
  const verb = wireVerbs[query.verb] ?? query.verb
  return {
    ...query,
    kind: kindOf(query),
    verb,
    ...(query.verb === 'canSelect' && { canSelect: true }),
  }
}

/** Returns null for a verb that this release does not know. */
export function queryOf({ kind, ...frame }: QueryFrame): JobQuery | null {
  const verb = kind === 'query' ? verbInQuery(frame) : frame.verb
  return isVerb(verb) ? ({ ...frame, verb } as JobQuery) : null
}

function verbInQuery(frame: Pick<QueryFrame, 'verb'>): string {
  if ('countOf' in frame) return 'sharedCount'
  if ('canSelect' in frame) return 'canSelect'
  return Object.entries(wireVerbs).find(([, verb]) => verb === frame.verb)?.[0] ?? frame.verb
}
