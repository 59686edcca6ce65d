import type { ClusterEvent, LetterError, LetterErrors } from '@nodosum/admin/internal'
import { useEffect, useRef, useState } from 'preact/hooks'
import { count } from '../format/quantities.ts'
import { moment } from '../format/times.ts'
import { readLetterErrors } from '../live/dead-letters.ts'
import { useRowLimit } from '../parts/row-limit.tsx'
import { Section } from '../parts/section.tsx'
import { deadLettersSummary, letterErrorText } from '../summaries/dead-letters.ts'
import { queueName } from '../summaries/jobs.ts'
import { LetterActions, type LetterPermissions } from './letter-actions.tsx'

/** Throttles refreshes: scanning all stores is costly, and dead letters may arrive every second. */
const pauseMs = 5_000
const followMs = 1_000
/** Keeps the stores busy for at most about a tenth of the time. */
const pauseFactor = 10

/** As long as a request may take, because a reload discards the response to the previous one. */
const retryMs = 60_000

interface DeadLettersProps extends LetterPermissions {
  readonly events: readonly ClusterEvent[]
  readonly atMs: number
  readonly isShown: boolean
  /** Called when there are dead letters, or when that cannot be ruled out. */
  readonly onFound: () => void
}

/** The last replay or deletion. Its outcome takes the place of the row once that is gone. */
interface Change {
  readonly errorId: string
  readonly at: number
  readonly outcome: string
}

/** The dead letters, grouped by method and error. */
export function DeadLetters({ events, isShown, onFound, ...shown }: DeadLettersProps) {
  const { page, error, reload } = useDeadLetters(events)
  const { groups, onToggle } = useSteadyOrder(page?.errors ?? [])
  const { shown: rows, more } = useRowLimit(groups)
  const [change, setChange] = useState<Change | null>(null)
  const isFound = error !== null || (page !== null && !isCertainlyEmpty(page))
  useEffect(() => {
    if (isFound) onFound()
  }, [isFound])
  if (!isShown) return null
  const summary = page === null ? 'Loading…' : deadLettersSummary(page)
  const answer = error === null ? summary : `The dead letters cannot be read: ${error}`
  const body = rows.map((group, at) => {
    const onChange = (outcome: string): void => {
      setChange({ errorId: group.errorId, at, outcome })
      reload()
    }
    return <Row key={group.errorId} {...{ group, onChange, onToggle, ...shown }} />
  })
  if (change !== null && !groups.some(({ errorId }) => errorId === change.errorId)) {
    const outcome = (
      <tr key="outcome">
        <td />
        <td colSpan={2}>
          <span role="status">{change.outcome}</span>
        </td>
      </tr>
    )
    body.splice(change.at, 0, outcome)
  }
  return (
    <Section id="dead" title="Dead letters" summary={answer}>
      {body.length > 0 && (
        <div class="scrolls">
          <table>
            <thead>
              <tr>
                <th class="number">Jobs</th>
                <th>Target and error</th>
                <th class="number wide-only">Latest</th>
              </tr>
            </thead>
            <tbody>{body}</tbody>
          </table>
          {more}
        </div>
      )}
    </Section>
  )
}

/** Keeps the order of the rows while one is open, because a row that moves loses its focus and its clicks. */
function useSteadyOrder(largestFirst: readonly LetterError[]) {
  const [openIds, setOpenIds] = useState<readonly string[]>([])
  const order = useRef<readonly string[]>([])
  const rank = ({ errorId }: LetterError): number =>
    order.current.includes(errorId) ? order.current.indexOf(errorId) : order.current.length
  const groups = largestFirst.some(({ errorId }) => openIds.includes(errorId))
    ? largestFirst.toSorted((one, other) => rank(one) - rank(other))
    : largestFirst
  order.current = groups.map(({ errorId }) => errorId)
  const onToggle = (errorId: string, isOpen: boolean): void =>
    setOpenIds((ids) => (isOpen ? [...ids, errorId] : ids.filter((id) => id !== errorId)))
  return { groups, onToggle }
}

function isCertainlyEmpty({ count, silent, isRestricted }: LetterErrors): boolean {
  return count === 0 && Object.keys(silent).length === 0 && !isRestricted
}

interface RowProps extends Omit<DeadLettersProps, 'events' | 'isShown' | 'onFound'> {
  readonly group: LetterError
  readonly onChange: (outcome: string) => void
  readonly onToggle: (errorId: string, isOpen: boolean) => void
}

function Row({ group, onToggle, ...shown }: RowProps) {
  const [isOpen, setIsOpen] = useState(false)
  useEffect(() => {
    onToggle(group.errorId, isOpen)
    return () => onToggle(group.errorId, false)
  }, [isOpen])
  return (
    <tr>
      <td class="number">
        <b>
          {count(group.count)}
          {group.isAtLeast && '+'}
        </b>
      </td>
      <td>
        <b>{queueName(group)}</b>
        <small>{letterErrorText(group)}</small>
        <details onToggle={({ currentTarget }) => setIsOpen(currentTarget.open)}>
          <summary>{shown.mayManageJobs ? 'Inspect, replay or delete' : 'Inspect'}</summary>
          {isOpen && <LetterActions {...{ group, ...shown }} />}
        </details>
      </td>
      <td class="number soft wide-only">{moment(group.latestMs, shown.atMs)}</td>
    </tr>
  )
}

/** Loads the rows and reloads them every `retryMs`, and after message events at most once per `pauseMs`. */
function useDeadLetters(events: readonly ClusterEvent[]) {
  const [page, setPage] = useState<LetterErrors | null>(null)
  const [error, setError] = useState<string | null>(null)
  const [asked, setAsked] = useState(0)
  /** A replay continues in the background, so a change is followed for as long as the count falls. */
  const countToFollow = useRef<number | null>(null)
  const last = events
    .filter(({ event }) => event.startsWith('message.'))
    .map(({ id, count: repeats }) => `${id} ${repeats}`)
    .join()
  const latest = useRef(last)
  latest.current = last
  // A reload that the user triggered restarts the loop, and so skips the pause.
  useEffect(() => {
    let isWanted = true
    let timer: ReturnType<typeof setTimeout> | undefined
    let seen: string | null = null
    const poll = async (): Promise<void> => {
      const startedMs = performance.now()
      if (seen !== latest.current || countToFollow.current !== null) {
        seen = latest.current
        await readLetterErrors().then(
          (answer) => {
            if (!isWanted) return
            const isFalling = answer.count > 0 && answer.count < (countToFollow.current ?? 0)
            countToFollow.current = isFalling ? answer.count : null
            setPage(answer)
            setError(null)
          },
          ({ message }: Error) => isWanted && setError(message),
        )
      }
      const leastMs = countToFollow.current === null ? pauseMs : followMs
      const waitMs = Math.max(leastMs, (performance.now() - startedMs) * pauseFactor)
      if (isWanted) timer = setTimeout(() => void poll(), Math.min(retryMs, waitMs))
    }
    void poll()
    return () => {
      isWanted = false
      clearTimeout(timer)
    }
  }, [asked])
  // No event announces a replay, or that a store can be read again.
  useEffect(() => {
    const timer = setInterval(() => setAsked((count) => count + 1), retryMs)
    return () => clearInterval(timer)
  }, [asked])
  const reload = (): void => {
    countToFollow.current = Number.POSITIVE_INFINITY
    setAsked((count) => count + 1)
  }
  return { page, error, reload }
}
