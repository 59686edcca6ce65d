import { useState } from 'preact/hooks'
import { moment } from '../../format/times.ts'
import { call } from '../../live/admin-api.ts'
import { type Job, jobPath } from '../../live/jobs.ts'
import type { Action } from '../../parts/action.tsx'

interface RescheduleFormProps {
  readonly job: Job
  readonly nowMs: number
  readonly action: Action
  readonly onClose: () => void
}

/** Sets the time of a job's next attempt. */
export function RescheduleForm({ job, nowMs, action, onClose }: RescheduleFormProps) {
  const [time, setTime] = useState(() => new Date(job.runAtMs ?? nowMs).toISOString().slice(0, 16))
  const submit = (event: Event): void => {
    event.preventDefault()
    onClose()
    void action.run(async () => {
      const notBeforeMs = Date.parse(`${time}Z`)
      await call('POST', `${jobPath(job.messageId)}/reschedule`, { notBeforeMs })
      return {
        done:
          notBeforeMs > nowMs
            ? `Rescheduled to ${moment(notBeforeMs, nowMs)} UTC.`
            : 'The job is due now.',
      }
    })
  }
  return (
    <form class="confirmation" onSubmit={submit}>
      <label>
        <small>Next attempt, UTC</small>
        <input
          required
          type="datetime-local"
          max="9999-12-31T23:59"
          value={time}
          onInput={({ currentTarget }) => setTime(currentTarget.value)}
        />
      </label>
      <div class="buttons">
        <button type="submit" class="button main">
          Reschedule
        </button>
        <button type="button" class="button" onClick={onClose}>
          Back
        </button>
      </div>
    </form>
  )
}
