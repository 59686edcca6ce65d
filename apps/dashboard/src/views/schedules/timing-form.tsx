import { useEffect, useId, useState } from 'preact/hooks'
import { zone } from '../../format/times.ts'
import { call } from '../../live/admin-api.ts'
import type { Action } from '../../parts/action.tsx'
import { type StoredSchedule, units } from '../../summaries/schedules.ts'

type Ticks = { readonly ticks: readonly number[] }

const typingPauseMs = 400

interface TimingFormProps {
  readonly schedule: StoredSchedule
  readonly action: Action
  readonly onSaved: () => void
  readonly onClose: () => void
}

/** Edits when a stored schedule runs. The node checks the timing as it is typed, and returns its next runs. */
export function TimingForm({ schedule, action, onSaved, onClose }: TimingFormProps) {
  const { application, method, id } = schedule
  const [fields, setFields] = useState(() => fieldsOf(schedule))
  const [preview, setPreview] = useState({ text: '', problem: '' })
  const zonesId = useId()
  const isCron = fields.kind === 'cron'
  const timeZone = (isCron && fields.timeZone.trim()) || 'UTC'
  const timing = isCron
    ? { cron: fields.cron, timeZone }
    : { everyMs: Math.round(Number(fields.every) * Number(fields.unitMs)) }
  const describe = ({ ticks }: Ticks): string =>
    `${schedule.isPaused ? 'It stays paused. ' : ''}${nextRuns(ticks, isCron ? timeZone : zone())}`
  const send = (dryRun: boolean) =>
    call<Ticks>('POST', 'stored-schedules/edit', { application, method, id, ...timing, dryRun })
  useEffect(() => {
    let isWanted = true
    const check = async (): Promise<void> => {
      const checked = await send(true).then(
        (ticks) => ({ text: describe(ticks), problem: '' }),
        (error: Error) => ({ text: '', problem: error.message }),
      )
      if (isWanted) setPreview(checked)
    }
    setPreview({ text: 'Checking…', problem: '' })
    const timer = setTimeout(() => void check(), typingPauseMs)
    return () => {
      isWanted = false
      clearTimeout(timer)
    }
  }, [fields])
  const save = (event: Event): void => {
    event.preventDefault()
    void action.run(async () => {
      const ticks = await send(false)
      onSaved()
      return { done: `Saved. ${describe(ticks)}`, failed: '' }
    })
  }
  const bind = (name: keyof typeof fields) => ({
    value: fields[name],
    onInput: ({ currentTarget: { value } }: { currentTarget: { value: string } }) =>
      setFields((old) => ({ ...old, [name]: value })),
  })
  return (
    <form aria-label={`Edit ${id}`} onSubmit={save}>
      <div class="fields">
        <label>
          <small>Repeat by</small>
          <select class="button" {...bind('kind')}>
            <option value="cron">Cron</option>
            <option value="interval">Interval</option>
          </select>
        </label>
        {isCron ? (
          <>
            <label key="cron">
              <small>Cron expression</small>
              <input required spellcheck={false} {...bind('cron')} />
            </label>
            <label key="zone">
              <small>Time zone</small>
              <input list={zonesId} placeholder="UTC" spellcheck={false} {...bind('timeZone')} />
            </label>
            <datalist id={zonesId}>
              {Intl.supportedValuesOf('timeZone').map((name) => (
                <option key={name} value={name} />
              ))}
            </datalist>
          </>
        ) : (
          <>
            <label key="every">
              <small>Every</small>
              <input required type="number" min="0" step="any" {...bind('every')} />
            </label>
            <label key="unit">
              <small>Unit</small>
              <select class="button" {...bind('unitMs')}>
                {units.map(([unit, ms]) => (
                  <option key={unit} value={ms}>
                    {unit}
                  </option>
                ))}
              </select>
            </label>
          </>
        )}
      </div>
      <p role="status">
        {preview.text} <span class="failed">{preview.problem}</span>
      </p>
      <div class="buttons">
        <button type="submit" class="button main" disabled={action.isBusy}>
          Save
        </button>
        <button type="button" class="button" onClick={onClose}>
          Back
        </button>
        <span class="small soft">
          The payload and options stay. If your code sets this schedule again, it replaces the edit.
        </span>
      </div>
    </form>
  )
}

function fieldsOf({ cron, timeZone, everyMs }: StoredSchedule) {
  const intervalMs = everyMs ?? 3_600_000
  const [, unitMs = 1_000] = units.find(([, ms]) => intervalMs % ms === 0) ?? []
  return {
    kind: cron === null ? 'interval' : 'cron',
    cron: cron ?? '0 9 * * *',
    timeZone: timeZone ?? 'UTC',
    every: String(intervalMs / unitMs),
    unitMs: String(unitMs),
  }
}

/** A cron schedule uses its own zone, where the times can be compared with the expression. */
function nextRuns(ticks: readonly number[], timeZone: string): string {
  try {
    const day = new Intl.DateTimeFormat('en-GB', { timeZone, weekday: 'short' })
    const time = new Intl.DateTimeFormat('en-GB', {
      timeZone,
      dateStyle: 'medium',
      timeStyle: 'medium',
    })
    return `Next runs in ${timeZone}: ${ticks.map((ms) => `${day.format(ms)} ${time.format(ms)}`).join('; ')}.`
  } catch {
    // The node may know a zone that the browser does not.
    return timeZone === 'UTC' ? '' : nextRuns(ticks, 'UTC')
  }
}
