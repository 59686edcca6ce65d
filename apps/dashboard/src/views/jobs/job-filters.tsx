import { useLayoutEffect, useState } from 'preact/hooks'
import { hasOnly, type JobFilter, minuteOf, type Tab } from '../../live/job-filter.ts'
import type { Queue } from '../../live/jobs.ts'
import { queueName } from '../../summaries/jobs.ts'
import type { ViewProps } from '../view.tsx'
import { jobsHash } from './jobs-hash.ts'

const dayMs = 86_400_000
const textFields = [
  ['group', 'Group'],
  ['scheduleId', 'Schedule'],
  ['id', 'Own id'],
] as const
const timeFields = [
  ['sinceMs', 'Since, UTC'],
  ['untilMs', 'Before, UTC'],
] as const

interface JobFiltersProps {
  readonly filter: JobFilter
  readonly state: Tab
  readonly queues: readonly Queue[]
  readonly view: ViewProps
}

/** The fields that narrow the list. Each change goes into the URL. */
export function JobFilters({ filter, state, queues, view }: JobFiltersProps) {
  const set = (change: JobFilter): void => {
    location.hash = jobsHash({ ...filter, ...change, state })
  }
  const { application, method } = filter
  const current = application === undefined ? [] : [{ application, method }]
  const hasEnded = ['dead', 'completed', 'cancelled'].includes(state)
  return (
    <div class="job-filters">
      <Choice label="Queue" choices={queueChoices([...queues, ...current])} {...{ filter, set }} />
      {textFields.map(
        ([name, label]) =>
          (view.canViewPayloads || name === 'id' || filter[name]) && (
            <Field
              key={name}
              label={label}
              value={filter[name] ?? ''}
              onCommit={(text) => set({ [name]: text.trim() })}
            />
          ),
      )}
      <Choice
        label={hasEnded ? 'Finished' : 'Enqueued'}
        choices={periods(Date.now())}
        {...{ filter, set }}
      />
      {(filter.sinceMs || filter.untilMs) &&
        timeFields.map(([name, label]) => (
          <Field
            isTime
            key={name}
            label={label}
            value={minuteOf(filter[name])}
            onCommit={(time) => set({ [name]: time && String(Date.parse(`${time}Z`)) })}
          />
        ))}
      {!hasOnly(filter, 'application') && (
        <a href={jobsHash({ application, state })}>Clear filters</a>
      )}
    </div>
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
  const midnight = (daysAgo: number): string =>
    String((Math.floor(nowMs / dayMs) - daysAgo) * dayMs)
  return new Map([
    ['Any time', { sinceMs: undefined, untilMs: undefined }],
    ['Today', { sinceMs: midnight(0), untilMs: undefined }],
    ['Yesterday', { sinceMs: midnight(1), untilMs: midnight(0) }],
    ['Last 7 days', { sinceMs: midnight(6), untilMs: undefined }],
    ['Over 7 days ago', { sinceMs: undefined, untilMs: midnight(7) }],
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
    <label>
      <small>{label}</small>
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
    </label>
  )
}

interface FieldProps {
  readonly label: string
  readonly value: string
  readonly isTime?: true
  readonly onCommit: (text: string) => void
}

/** Commits on Enter or when it loses the focus, because each list is a query of the store. */
function Field({ label, value, isTime, onCommit }: FieldProps) {
  const [typed, setTyped] = useState(value)
  useLayoutEffect(() => setTyped(value), [value])
  const commit = ({ value: text }: HTMLInputElement): void => {
    if (text !== value) onCommit(text)
  }
  return (
    <label class={isTime && 'time'}>
      <small>{label}</small>
      <input
        {...(isTime ? { type: 'datetime-local', max: '9999-12-31T23:59' } : { placeholder: 'Any' })}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        value={typed}
        onInput={({ currentTarget }) => setTyped(currentTarget.value)}
        onBlur={({ currentTarget }) => commit(currentTarget)}
        onKeyDown={({ key, currentTarget }) => key === 'Enter' && commit(currentTarget)}
      />
    </label>
  )
}
