import { useState } from 'preact/hooks'
import { fieldTime, moment, parseFieldTime, zone } from '../../format/times.ts'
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
  const [time, setTime] = useState(() => fieldTime(job.runAtMs ?? nowMs))
  const submit = (event: Event): void => {
    event.preventDefault()
    onClose()
    void action.run(async () => {
      const notBeforeMs = parseFieldTime(time)
      await call('POST', `${jobPath(job.messageId)}/reschedule`, { notBeforeMs })
      return {
        done:
          notBeforeMs > nowMs
            ? `Rescheduled to ${moment(notBeforeMs, nowMs)} ${zone()}.`
            : 'The job is due now.',
      }
    })
  }
  return (
    <form class="confirmation" onSubmit={submit}>
      <label>
        <small>Next attempt, {zone()}</small>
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
