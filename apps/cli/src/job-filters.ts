/** The flags that select jobs by their names and times. */
import type { JobState } from '@nodosum/kernel'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { Failure } from './failure.ts'
import { parsePastTime, pastFormats, timeOf } from './times.ts'

export const jobStates: readonly JobState[] = ['waiting', 'delayed', 'running', 'retrying', 'dead']
export const keptStates = ['completed', 'cancelled'] as const

export interface SelectionFlags {
  readonly id?: string
  readonly group?: string
  readonly schedule?: string
  readonly since?: number
  readonly until?: number
}

/** An unset shell variable must not select everything, or turn a path into that of another route. */
export function rejectEmptyFilters(group: Command): void {
  group.hook('preAction', (_, command) => {
    const argument = command.registeredArguments.find((_, index) => command.args[index] === '')
    // The connection options have a heading of their own, and select no jobs.
    const option = command.options.find(
      (one) => !one.helpGroupHeading && command.getOptionValue(one.attributeName()) === '',
    )
    const name = argument ? `The argument <${argument.name()}>` : option?.long
    if (name !== undefined)
      throw new Failure('usage', `${name} is empty; check that your variable is set`)
  })
}

export function groupOption(): Option {
  return new Option('--group <name>', 'only jobs of this group, such as a tenant').argParser(
    parseName,
  )
}

export function withSelection(command: Command): Command {
  return command
    .option('--id <id>', "only jobs with this id of the caller's own", parseName)
    .addOption(groupOption())
    .option('--schedule <id>', 'only runs of this stored schedule', parseName)
    .option(
      '--since <time>',
      `only jobs that finished, or else were enqueued, from this time on: ${pastFormats}`,
      parsePastTime,
    )
    .option(
      '--until <time>',
      'only jobs before this time; a day means its start in your time zone',
      parsePastTime,
    )
}

/** Returns the flags as the admin API names them. */
export function selectionOf({
  id,
  group,
  schedule,
  since,
  until,
}: SelectionFlags): Record<string, string | number | undefined> {
  if (since !== undefined && until !== undefined && since >= until)
    throw new Failure(
      'usage',
      `--since (${timeOf(since)}) must be before --until (${timeOf(until)}). A day means its start, so one day is --since yesterday --until today`,
    )
  return { id, group, scheduleId: schedule, sinceMs: since, untilMs: until }
}

export function hasSelection(flags: SelectionFlags): boolean {
  return Object.values(selectionOf(flags)).some((value) => value !== undefined)
}

function parseName(text: string, previous: string | undefined): string {
  if (previous !== undefined) throw new InvalidArgumentError('Pass this flag only once.')
  return text
}
