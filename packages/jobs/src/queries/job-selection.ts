/** The filters that lists and changes of many jobs share. */
import { types } from 'node:util'
import type { JobLabels, JobSelection } from '@nodosum/kernel/internal'
import type { CallOption, CallOptions } from '@nodosum/kernel/options/internal'
import { ownIdOption } from '@nodosum/messaging/internal'
import type { ListedJob } from '../records/job-status.ts'

/** A `JobSelection` as it is sent to a store's node. */
export interface Selection extends JobLabels {
  readonly id?: string | undefined
  readonly sinceMs?: number | undefined
  readonly untilMs?: number | undefined
}

const time: CallOption = {
  takes: 'a valid Date',
  accepts: (value) => types.isDate(value) && !Number.isNaN(value.getTime()),
}

export const selectionOptions: CallOptions = new Map([
  ['id', ownIdOption],
  ['group', ownIdOption],
  ['scheduleId', ownIdOption],
  ['since', time],
  ['until', time],
])

export function selectionOf({ id, group, scheduleId, since, until }: JobSelection): Selection {
  return {
    id: id?.toWellFormed(),
    group: group?.toWellFormed(),
    scheduleId: scheduleId?.toWellFormed(),
    sinceMs: since?.getTime(),
    untilMs: until?.getTime(),
  }
}

export function isSelected(job: ListedJob, selection: Selection): boolean {
  const { id = job.id, group = job.group, scheduleId = job.scheduleId } = selection
  const atMs = job.finishedMs ?? job.acceptedMs
  const { sinceMs = atMs, untilMs = atMs + 1 } = selection
  const hasNames = id === job.id && group === job.group && scheduleId === job.scheduleId
  return hasNames && atMs >= sinceMs && atMs < untilMs
}
