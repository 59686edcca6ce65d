import { fieldTime, zone } from '../format/times.ts'
import { jobStates } from './jobs.ts'

/** `unfinished` is the list without a state: the waiting, delayed, running and retrying jobs. */
export const tabs = ['unfinished', ...jobStates, 'completed', 'cancelled'] as const
export type Tab = (typeof tabs)[number]

const names = ['application', 'method', 'group', 'scheduleId', 'id', 'sinceMs', 'untilMs'] as const
export type FilterName = (typeof names)[number]

/** The filters of a list. They have the same names in the URL fragment and in the admin API. */
export type JobFilter = { readonly [Name in FilterName]?: string | undefined }

export function filterOf(query: URLSearchParams): JobFilter {
  return Object.fromEntries(names.map((name) => [name, query.get(name) || undefined]))
}

/** Whether no filter is set except these. */
export function hasOnly(filter: JobFilter, ...allowed: readonly FilterName[]): boolean {
  return names.every((name) => filter[name] === undefined || allowed.includes(name))
}

export function isKept(state: Tab): state is 'completed' | 'cancelled' {
  return state === 'completed' || state === 'cancelled'
}

/** Formats a time filter as `2027-03-01T08:30`. An absent or invalid one is empty. */
export function minuteOf(ms: string | undefined): string {
  return fieldTime(Number(ms))
}

export function hasValidTimes({ sinceMs, untilMs }: JobFilter): boolean {
  return [sinceMs, untilMs].every((ms) => ms === undefined || minuteOf(ms) !== '')
}

/** Names every filter, in words that can follow "3 jobs". */
export function describeFilter(filter: JobFilter): string {
  const { application = 'all applications', method, group, scheduleId, id } = filter
  const time = (ms: string): string => `${minuteOf(ms).replace('T', ' ')} ${zone()}`
  return [
    method ? `of ${application}/${method}` : `of ${application}`,
    group && `in group ${group}`,
    scheduleId && `from schedule ${scheduleId}`,
    id && `with id ${id}`,
    filter.sinceMs && `since ${time(filter.sinceMs)}`,
    filter.untilMs && `before ${time(filter.untilMs)}`,
  ]
    .filter(Boolean)
    .join(' ')
}
