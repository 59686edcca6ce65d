import type { JobOverview } from '@nodosum/admin/internal'
import { AttemptBars } from '../charts/attempt-bars.tsx'
import { plural } from '../format/names.ts'
import { count } from '../format/quantities.ts'
import { sum } from '../summaries/jobs.ts'

const minutes = 15

/** The attempts of all applications, minute by minute. */
export function JobThroughput({ applications }: Pick<JobOverview, 'applications'>) {
  const total = (outcome: 'completed' | 'failed'): number[] =>
    Array.from({ length: minutes }, (_, minute) =>
      sum(applications.map((one) => one[outcome].at(minute - minutes) ?? 0)),
    )
  const [completed, failed] = [total('completed'), total('failed')]
  const isFailing = applications.some(({ verdicts }) => verdicts?.includes('failing'))
  return (
    <div class="throughput">
      <div>
        <AttemptBars {...{ completed, failed, isFailing }} />
        <small class="ends">
          <span>{minutes} min ago</span> <span>now</span>
        </small>
      </div>
      <p>
        <b>{count(completed.at(-1) ?? 0)}</b> completed
        <small>
          and {plural(failed.at(-1) ?? 0, 'attempt')} failed in the last minute, as recorded
        </small>
      </p>
    </div>
  )
}
