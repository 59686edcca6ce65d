import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { midnight, parseFieldTime, zone } from '../../format/times.ts'
import { hasOnly, type JobFilter, minuteOf, type Tab } from '../../live/job-filter.ts'
import type { Queue } from '../../live/jobs.ts'
import { navigate } from '../../live/navigation.ts'
import { FilterInput, type FilterInputProps } from '../../parts/filter-input.tsx'
import { queueName } from '../../summaries/jobs.ts'
import type { ViewProps } from '../view.tsx'
import { jobsHash } from './jobs-hash.ts'

const incomplete = 'incomplete'
const textFields = [
  ['group', 'Group'],
  ['scheduleId', 'Schedule'],
  ['id', 'Own id'],
] as const
const timeFields = [
  ['sinceMs', 'Since'],
  ['untilMs', 'Before'],
] as const

interface JobFiltersProps {
  readonly filter: JobFilter
  readonly state: Tab
  readonly queues: readonly Queue[]
  readonly view: ViewProps
}

/** The fields that narrow the list. Each change goes into the URL. */
export function JobFilters({ filter, state, queues, view }: JobFiltersProps) {
  const hashOf = (change: JobFilter): string => jobsHash({ ...filter, ...change, state })
  const set = (change: JobFilter): void => navigate(hashOf(change))
  const { application, method } = filter
  const current = application === undefined ? [] : [{ application, method }]
  const hasEnded = ['dead', 'completed', 'cancelled'].includes(state)
  return (
    <div class="job-filters">
      <Choice label="Queue" choices={queueChoices([...queues, ...current])} {...{ filter, set }} />
      {textFields.map(
        ([name, label]) =>
          (view.canViewPayloads || name === 'id' || filter[name]) && (
            <Labelled key={name} label={label}>
              <FilterInput
                placeholder="Any"
                value={filter[name] ?? ''}
                hashOf={(text) => hashOf({ [name]: text })}
              />
            </Labelled>
          ),
      )}
      <Choice
        label={hasEnded ? 'Finished' : 'Enqueued'}
        choices={periods(Date.now())}
        {...{ filter, set }}
      />
      {(filter.sinceMs || filter.untilMs) &&
        timeFields.map(([name, label]) => (
          <Labelled key={name} label={`${label}, ${zone()}`} isWide>
            <TimeInput value={filter[name] ?? ''} hashOf={(ms) => hashOf({ [name]: ms })} />
          </Labelled>
        ))}
      {!hasOnly(filter, 'application') && (
        <a href={jobsHash({ application, state })}>Clear filters</a>
      )}
    </div>
  )
}

function Labelled({
  label,
  isWide,
  children,
}: {
  label: string
  isWide?: true
  children: ComponentChildren
}) {
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: the control is among the children
    <label class={isWide && 'time'}>
      <small>{label}</small>
      {children}
    </label>
  )
}

type Choices = ReadonlyMap<string, JobFilter>

function queueChoices(queues: readonly Queue[]): Choices {
  const named = queues
    .flatMap(({ application, method }) => [
      { application, method: undefined },
      { application, method },
    ])
    .map((queue) => [queueName(queue), queue] as const)
    .sort(([one], [other]) => one.localeCompare(other))
  return new Map<string, JobFilter>([
    ['All applications', { application: undefined, method: undefined }],
    ...named,
  ])
}

/** The times are absolute, so that a shared URL shows the same jobs tomorrow. */
function periods(nowMs: number): Choices {
  const start = (daysAgo: number): string => String(midnight(nowMs, daysAgo))
  return new Map([
    ['Any time', { sinceMs: undefined, untilMs: undefined }],
    ['Today', { sinceMs: start(0), untilMs: undefined }],
    ['Yesterday', { sinceMs: start(1), untilMs: start(0) }],
    ['Last 7 days', { sinceMs: start(6), untilMs: undefined }],
    ['Over 7 days ago', { sinceMs: undefined, untilMs: start(7) }],
  ])
}

interface ChoiceProps {
  readonly label: string
  readonly choices: Choices
  readonly filter: JobFilter
  readonly set: (change: JobFilter) => void
}

function Choice({ label, choices, filter, set }: ChoiceProps) {
  const names = [...choices.keys()]
  const chosen = names.find(
    (name) => jobsHash({ ...filter, ...choices.get(name) }) === jobsHash(filter),
  )
  return (
    <Labelled label={label}>
      <select
        class="button"
        value={chosen ?? ''}
        onChange={({ currentTarget }) => set(choices.get(currentTarget.value) ?? {})}
      >
        {names.map((name) => (
          <option key={name} value={name}>
            {name}
          </option>
        ))}
        {chosen === undefined && <option value="">Custom</option>}
      </select>
    </Labelled>
  )
}

/** A time in Unix milliseconds. The browser reports a partly typed one as empty, which would mean any time. */
function TimeInput({ value, hashOf }: FilterInputProps) {
  const field = useRef<HTMLInputElement>(null)
  const minute = value && minuteOf(value)
  useLayoutEffect(() => {
    const input = field.current
    if (input === null || value === incomplete) return
    if (input.value !== minute || input.validity.badInput) input.value = minute
  }, [value, minute])
  const apply = ({ currentTarget: input }: { currentTarget: HTMLInputElement }): void => {
    const shown = input.validity.badInput ? incomplete : input.value
    if (shown === (value === incomplete ? value : minute)) return
    const ms = input.value && String(parseFieldTime(input.value))
    navigate(hashOf(shown === incomplete ? shown : ms), input)
  }
  // No input event marks the step between empty and partly typed.
  return (
    <input
      ref={field}
      type="datetime-local"
      max="9999-12-31T23:59"
      onInput={apply}
      onKeyUp={apply}
      onBlur={apply}
    />
  )
}
