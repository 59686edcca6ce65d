import type { JobPage } from '@nodosum/admin'
import { plural } from '../../format/names.ts'
import { countDeadLetters, purgeDeadLetters } from '../../live/dead-letters.ts'
import { changeQueue, type Job, type Queue } from '../../live/jobs.ts'
import type { Action, Outcome, Proposal } from '../../parts/action.tsx'
import { unreadStores } from '../../summaries/dead-letters.ts'
import { queueName } from '../../summaries/jobs.ts'

const changes = {
  Run: { text: 'Their delays end now.', done: 'Queued' },
  Retry: {
    text: 'They start as soon as workers have free slots, unless the queue is paused.',
    done: 'Queued',
  },
  Cancel: { text: 'They are deleted permanently. Running jobs continue.', done: 'Cancelled' },
  Delete: {
    text: 'They are deleted permanently, and so are dead jobs that a newer job with the same id has superseded.',
    done: 'Deleted',
  },
}
type Verb = keyof typeof changes

const verbsOf: Partial<Record<Job['state'], readonly Verb[]>> = {
  waiting: ['Cancel'],
  delayed: ['Run', 'Cancel'],
  retrying: ['Retry', 'Cancel'],
  dead: ['Retry', 'Delete'],
}

interface Filter {
  readonly queue: Queue
  readonly state: Job['state']
}

/** The buttons that change all jobs that match the filter, on every page. */
export function BulkActions({ action, ...filter }: Filter & { readonly action: Action }) {
  return (
    <span class="buttons at-end">
      {verbsOf[filter.state]?.map((verb) =>
        action.button(`${verb} all…`, () => action.propose(proposalFor(verb, filter))),
      )}
    </span>
  )
}

async function proposalFor(verb: Verb, filter: Filter): Promise<Proposal | Outcome> {
  const { queue, state } = filter
  const jobs = (count: number): string => `${plural(count, `${state} job`)} of ${queueName(queue)}`
  const counted = await apply(verb, filter, true)
  const skipped =
    verb === 'Retry' && state === 'dead' ? ' A job is skipped if a newer one has its id.' : ''
  if (counted.count === 0 && verb !== 'Delete')
    return { done: `No job matches now.${skipped}`, failed: counted.unread }
  return {
    title: `${verb} ${jobs(counted.count)}?`,
    text: `${changes[verb].text}${skipped} This applies to all that match when you confirm.${counted.unread}`,
    verb: `${verb} all`,
    name: verb === 'Cancel' || verb === 'Delete' ? queue.application : undefined,
    act: async () => {
      const { count, unread } = await apply(verb, filter, false)
      return { done: `${changes[verb].done} ${jobs(count)}.`, failed: unread }
    },
  }
}

async function apply(
  verb: Verb,
  { queue, state }: Filter,
  dryRun: boolean,
): Promise<{ count: number; unread: string }> {
  if (verb === 'Delete') {
    const { count, silent } = await (dryRun ? countDeadLetters : purgeDeadLetters)(queue)
    return { count, unread: unreadStores(silent) }
  }
  type Counted = Pick<JobPage, 'missing'> & { count: number }
  const route = verb === 'Cancel' ? 'cancel-all' : 'retry-all'
  const { count, missing = [] } = await changeQueue<Counted>(queue, route, { state, dryRun })
  const reasons = Object.fromEntries(missing.map(({ node, reason }) => [node, reason]))
  return { count, unread: unreadStores(reasons) }
}
