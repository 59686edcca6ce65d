import type { JobMethods } from '@nodosum/admin'
import type { JobOverview } from '@nodosum/admin/internal'
import type { ComponentChildren } from 'preact'
import { AttemptBars } from '../../charts/attempt-bars.tsx'
import { capital, list, plural } from '../../format/names.ts'
import { age, count } from '../../format/quantities.ts'
import { type ApplicationJobs, jobStates, type Queue } from '../../live/jobs.ts'
import { Amount, Count } from '../../parts/amount.tsx'
import { useRowLimit } from '../../parts/row-limit.tsx'
import { Section } from '../../parts/section.tsx'
import { countsSummary, type JobProblem } from '../../summaries/jobs.ts'
import { jobsHash } from './jobs-hash.ts'
import { PauseMark, pausesOf } from './queue-pause.tsx'

interface QueuesProps {
  readonly overview: JobOverview
  readonly problems: readonly JobProblem[]
  readonly countedMs: number
  /** Whether the last poll failed. */
  readonly isStale: boolean
  readonly methods: JobMethods['methods']
  readonly search: ComponentChildren
  readonly children: ComponentChildren
}

/** One row per application, those with a problem first. Each count links to its jobs. */
export function Queues({
  overview,
  problems,
  countedMs,
  isStale,
  methods,
  search,
  children,
}: QueuesProps) {
  const byApplication = Map.groupBy(problems, ({ application }) => application)
  const rank = ({ application }: ApplicationJobs): number => Number(!byApplication.has(application))
  const { shown, more } = useRowLimit(overview.applications.toSorted((a, b) => rank(a) - rank(b)))
  const isOld = overview.stores.some(({ problem }) => problem !== null)
  const known = [...methods.filter(({ isJob }) => isJob), ...(overview.paused ?? [])]
  const others = [...new Set(known.map(({ application }) => application))].filter(
    (name) => !overview.applications.some(({ application }) => application === name),
  )
  return (
    <Section
      id="queues"
      title="Queues"
      summary={isStale ? 'The last known counts.' : countsSummary(overview)}
      note={
        <>
          <p class="small soft">
            Each process records its attempts in its job store. A kill loses its last seconds, and a
            store that no running node has is left out.
          </p>
          <p class="small soft">
            Oldest ready leaves out the time that a job waits for its group's limit.
          </p>
          {search}
          <a href={jobsHash({ state: 'unfinished' })}>Browse all jobs</a>
        </>
      }
    >
      {shown.length > 0 && (
        <div class={isOld ? 'scrolls is-old' : 'scrolls'}>
          <table>
            <thead>
              <tr>
                <th>Application</th>
                {jobStates.map((state) => (
                  <th key={state} class="number">
                    {capital(state)}
                  </th>
                ))}
                <th class="number wide-only">Oldest ready</th>
                <th class="number wide-only">Completed, 1 min</th>
                <th class="number wide-only">Failed, 1 min</th>
                <th class="number wide-only">Attempts, 15 min</th>
              </tr>
            </thead>
            <tbody>
              {shown.map((jobs) => (
                <Row
                  key={jobs.application}
                  problems={byApplication.get(jobs.application) ?? []}
                  pauses={pausesOf(jobs, overview.paused)}
                  {...{ jobs, countedMs }}
                />
              ))}
            </tbody>
          </table>
          {more}
        </div>
      )}
      {children}
      {others.length > 0 && (
        <p class="buttons user-text">
          <span class="soft">Other queues:</span>
          {others.map((application) => (
            <a key={application} href={jobsHash({ application })}>
              {application}
            </a>
          ))}
        </p>
      )}
    </Section>
  )
}

interface RowProps extends Pick<QueuesProps, 'problems' | 'countedMs'> {
  readonly jobs: ApplicationJobs
  readonly pauses: readonly Queue[]
}

function Row({ jobs, pauses, problems, countedMs }: RowProps) {
  const { application, workers, counts, completed, failed } = jobs
  const has = (kind: JobProblem['kind']): boolean => problems.some((one) => one.kind === kind)
  const colours: Record<string, string> = {
    waiting: has('backlog') || has('no worker') ? 'doubt' : '',
    running: has('stuck') || has('interrupted') ? 'failed' : '',
    dead: has('dead') ? 'failed' : '',
  }
  const oldest = counts?.oldestDueMs != null && <Amount of={age(countedMs - counts.oldestDueMs)} />
  return (
    <tr>
      <td class="user-text">
        <a href={jobsHash({ application })}>
          <b>{application}</b>
        </a>
        {pauses.length > 0 && (
          <span class="paused">
            <PauseMark />
            {pauses.every(({ method }) => method) &&
              `${list(pauses.flatMap(({ method }) => method ?? []))} `}
            paused
          </span>
        )}
        <small>
          {workers === null ? 'internal' : plural(workers, 'worker')}
          <span class="narrow-only">
            , {count(completed.at(-1) ?? 0)} completed in 1 min
            {oldest && <>, oldest ready {oldest}</>}
          </span>
        </small>
      </td>
      {jobStates.map((state) => (
        <td key={state} class={`number ${colours[state] ?? ''}`}>
          {counts === null && <span class="soft">unknown</span>}
          {counts?.[state] === 0 && <Count of={0} />}
          {counts !== null && counts[state] > 0 && (
            <a
              href={jobsHash({ application, state })}
              aria-label={`${count(counts[state])} ${state} of ${application}`}
            >
              {count(counts[state])}
            </a>
          )}
        </td>
      ))}
      <td class="number wide-only">{oldest}</td>
      <td class="number wide-only">
        <a
          href={jobsHash({ application, state: 'completed' })}
          title={`Completed jobs of ${application}`}
        >
          <Count of={completed.at(-1) ?? 0} />
        </a>
      </td>
      <td class={`number wide-only ${has('failing') ? 'failed' : ''}`}>
        <Count of={failed.at(-1) ?? 0} />
      </td>
      <td class="number wide-only">
        <AttemptBars {...{ completed, failed }} isFailing={has('failing')} />
      </td>
    </tr>
  )
}
