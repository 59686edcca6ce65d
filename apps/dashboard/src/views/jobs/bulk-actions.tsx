import type { JobPage } from '@nodosum/admin'
import type { LetterCount } from '@nodosum/admin/internal'
import { plural } from '../../format/names.ts'
import { call } from '../../live/admin-api.ts'
import { countDeadLetters, purgeDeadLetters, purgedOf } from '../../live/dead-letters.ts'
import { describeFilter, hasOnly, type JobFilter, type Tab } from '../../live/job-filter.ts'
import { type Counted, changeQueue, countGroup } from '../../live/jobs.ts'
import { type Action, failureText, type Outcome, type Proposal } from '../../parts/action.tsx'
import { withQuery } from '../../parts/url-query.ts'
import { unreadStores } from '../../summaries/dead-letters.ts'
import { keptNote } from './job-actions.tsx'

const changes = {
  Run: { text: 'Their delays end now.', done: 'Queued' },
  Retry: {
    text: 'They are due at once. Pauses and limits still apply.',
    done: 'Queued',
  },
  Cancel: {
    text: `This cannot be undone. Running jobs and schedules continue. ${keptNote}`,
    done: 'Cancelled',
  },
  Delete: {
    text: 'They are deleted permanently, including those that a newer job with the same id has superseded.',
    done: 'Deleted',
  },
  Purge: { text: 'They are deleted permanently, with their results.', done: 'Purged' },
}
type Verb = keyof typeof changes

const verbsOf: Record<Tab, readonly Verb[]> = {
  unfinished: ['Cancel'],
  waiting: ['Cancel'],
  delayed: ['Run', 'Cancel'],
  running: [],
  retrying: ['Retry', 'Cancel'],
  dead: ['Retry', 'Delete'],
  completed: ['Purge'],
  cancelled: ['Purge'],
}

interface Target {
  readonly filter: JobFilter
  readonly state: Tab
}

/** The buttons that change all jobs that match the filter, on every page. */
export function BulkActions({ action, ...target }: Target & { readonly action: Action }) {
  const { filter, state } = target
  const verbs = verbsOf[state].filter((verb) => honours(verb, filter))
  const [first] = verbsOf[state]
  return (
    <span class="buttons at-end">
      {verbs.map((verb) =>
        action.button(`${verb} all…`, () => action.propose(proposalFor(verb, target))),
      )}
      {first !== undefined && verbs.length === 0 && (
        <small>
          {first === 'Purge'
            ? 'To purge these jobs, choose a queue.'
            : 'To change all jobs at once, filter by queue or group only.'}
        </small>
      )}
    </span>
  )
}

/** Whether the verb's route takes every filter that is set. Otherwise it would change jobs that are not listed. */
function honours(verb: Verb, filter: JobFilter): boolean {
  const hasQueue = filter.application !== undefined
  if (verb === 'Purge') return hasQueue
  if (verb === 'Delete') return hasQueue || filter.group !== undefined
  return (
    (hasQueue || filter.group !== undefined) && hasOnly(filter, 'application', 'method', 'group')
  )
}

async function proposalFor(verb: Verb, target: Target): Promise<Proposal | Outcome> {
  const { filter, state } = target
  const jobs = (count: number): string =>
    `${plural(count, `${state} job`)} ${describeFilter(filter)}`
  const counted = await applyToAll(verb, target, true)
  if (counted.error !== undefined) throw counted.error
  const skipped =
    verb === 'Retry' && state === 'dead' ? ' A job is skipped if a newer one has its id.' : ''
  if (counted.count === 0) {
    const running = state === 'unfinished' ? ' Running jobs are stopped in their own tab.' : ''
    return { done: `No job matches now.${skipped}${running}`, failed: counted.unread }
  }
  return {
    title: `${verb} ${jobs(counted.count)}?`,
    text: `${changes[verb].text}${skipped} This applies to all that match when you confirm.${counted.unread}`,
    verb: `${verb} all`,
    name:
      verb === 'Run' || verb === 'Retry' ? undefined : filter.group?.trim() || filter.application,
    act: async () => {
      const { count, unread, error } = await applyToAll(verb, target, false)
      if (error !== undefined && count === 0) throw error
      const rest = error === undefined ? '' : `Others remain. ${failureText(error)}`
      const left = verb === 'Cancel' && error === undefined ? await describeRemaining(target) : ''
      return { done: `${changes[verb].done} ${jobs(count)}.${left}`, failed: rest + unread }
    },
  }
}

/** Running jobs are not cancelled, and return to the queue if they fail or postpone themselves. */
async function describeRemaining(target: Target): Promise<string> {
  const path = withQuery('jobs', { ...target.filter, state: 'running', limit: '1000' })
  // The running jobs are read first, so that one that returns in between is not missed.
  const running = await call<JobPage>('GET', path).catch(() => null)
  const queued = await applyToAll('Cancel', target, true).catch(() => null)
  if (running === null || queued === null || queued.error || queued.unread)
    return ' The remaining jobs could not be counted.'
  const atLeast = running.next === null ? '' : 'at least '
  return ` Still running: ${atLeast}${plural(running.jobs.length, 'job')}. Back in the queue or new: ${plural(queued.count, 'job')}.`
}

/** A route changes one application, but a group can have jobs in several. An error ends the series. */
async function applyToAll(
  verb: Verb,
  target: Target,
  dryRun: boolean,
): Promise<{ count: number; unread: string; error?: Error }> {
  const { application, group } = target.filter
  const { applications, missing } =
    application === undefined
      ? await countGroup(group)
      : { applications: [{ application }], missing: [] }
  const silent = reasonsOf(missing)
  let count = 0
  try {
    for (const one of applications) {
      const result = await apply(verb, one.application, target, dryRun)
      count += result.count
      Object.assign(silent, result.silent)
    }
    return { count, unread: unreadStores(silent) }
  } catch (error) {
    return { count, unread: unreadStores(silent), error: error as Error }
  }
}

async function apply(
  verb: Verb,
  application: string,
  { filter, state }: Target,
  dryRun: boolean,
): Promise<Pick<LetterCount, 'count' | 'silent'>> {
  const { method, group, scheduleId, id, sinceMs, untilMs } = filter
  const queue = { application, method }
  if (verb === 'Delete' && hasOnly(filter, 'application', 'method'))
    return dryRun ? purgedOf(await countDeadLetters(queue)) : await purgeDeadLetters(queue)
  const terms = { state: state === 'unfinished' ? undefined : state, group, scheduleId, id, dryRun }
  const times = { sinceMs: sinceMs && Number(sinceMs), untilMs: untilMs && Number(untilMs) }
  const route =
    verb === 'Purge' || verb === 'Delete' ? 'purge' : verb === 'Cancel' ? 'cancel-all' : 'retry-all'
  const { count, missing } = await changeQueue<Counted>(queue, route, { ...terms, ...times })
  return { count, silent: reasonsOf(missing) }
}

function reasonsOf(missing: JobPage['missing'] = []): Record<string, string> {
  return Object.fromEntries(missing.map(({ node, reason }) => [node, reason]))
}
