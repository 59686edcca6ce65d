import type { LetterCount, LetterError, LetterQuery, OpenedLetter } from '@nodosum/admin/internal'
import { useEffect, useState } from 'preact/hooks'
import { plural } from '../format/names.ts'
import { moment } from '../format/times.ts'
import {
  countDeadLetters,
  exportDeadLetters,
  exportedMax,
  type Letter,
  openLetter,
  purgeDeadLetters,
  purgedOf,
  readDeadLetters,
  replayDeadLetters,
} from '../live/dead-letters.ts'
import { ConfirmedAction } from '../parts/confirmed-action.tsx'
import { useRowLimit } from '../parts/row-limit.tsx'
import { unreadStores } from '../summaries/dead-letters.ts'
import { queueName } from '../summaries/jobs.ts'

const lettersAtOnce = 5
const loading = 'Loading…'

/** The user's permissions for dead letters. */
export interface LetterPermissions {
  readonly mayManageJobs: boolean
  readonly canViewPayloads: boolean
}

interface LetterActionsProps extends LetterPermissions {
  readonly group: LetterError
  readonly atMs: number
  /** Called after a replay or a deletion, with a sentence that says what it did. */
  readonly onChange: (outcome: string) => void
}

/** The dead letters of one group, with bulk actions. */
export function LetterActions({
  group: current,
  atMs,
  mayManageJobs,
  canViewPayloads,
  onChange,
}: LetterActionsProps) {
  // What the user confirms must not grow while they type.
  const [group, setGroup] = useState(current)
  const { application, reason, errorId, latestMs } = group
  const query = { application, reason, errorId, beforeMs: Math.floor(latestMs) + 1 }
  const [letters, setLetters] = useState<readonly Letter[] | string>(loading)
  useEffect(() => {
    void readDeadLetters(query)
      .then((page) => page.letters, errorText)
      .then(setLetters)
  }, [group])
  const { shown, more } = useRowLimit(typeof letters === 'string' ? [] : letters, lettersAtOnce)
  const what = queueName(group)
  return (
    <div class="letter-desk">
      <ul>
        {shown.map((letter) => (
          <li key={letter.messageId}>
            <LetterRow {...{ letter, atMs, canViewPayloads }} />
          </li>
        ))}
      </ul>
      {more}
      {typeof letters === 'string' ? (
        <p class="soft">{letters}</p>
      ) : (
        letters.length < group.count && (
          <p class="soft">{`This list has only ${letters.length} of them.`}</p>
        )
      )}
      <Export name={what} {...{ query, canViewPayloads }} />
      {mayManageJobs && letters !== loading && (
        <Decision key={`${group.count} ${latestMs}`} {...{ what, query, onChange }} />
      )}
      {/* It comes last, so that it does not move the buttons. */}
      {(current.count !== group.count || current.latestMs !== latestMs) && (
        <p>
          This row has changed. Jobs that died after you opened it are left alone.{' '}
          <button type="button" class="button" onClick={() => setGroup(current)}>
            Update
          </button>
        </p>
      )}
    </div>
  )
}

interface LetterRowProps extends Pick<LetterActionsProps, 'atMs' | 'canViewPayloads'> {
  readonly letter: Letter
}

function LetterRow({ letter, atMs, canViewPayloads }: LetterRowProps) {
  const { messageId, attempts, diedMs } = letter
  const [opened, setOpened] = useState<Letter | OpenedLetter | string>('')
  const open = async (isOpen: boolean): Promise<void> => {
    if (!isOpen || opened !== '') return
    const found = await openLetter(messageId, canViewPayloads).catch(errorText)
    setOpened(found ?? 'This job is no longer a dead letter.')
  }
  return (
    <details onToggle={({ currentTarget }) => void open(currentTarget.open)}>
      <summary>
        {messageId}
        <span class="soft">{` after ${plural(attempts, 'attempt')}, ${moment(diedMs, atMs)}`}</span>
      </summary>
      {typeof opened === 'string' ? (
        <p class="soft">{opened}</p>
      ) : (
        <LetterDetails {...{ opened, atMs }} />
      )}
    </details>
  )
}

function LetterDetails({ opened, atMs }: { opened: Letter | OpenedLetter; atMs: number }) {
  const { failures, headers, payloadBytes } = opened
  return (
    <>
      <ul class="small">
        {failures.map((failure, index) => (
          <li key={index}>
            <span class="soft">{moment(failure.atMs, atMs)}</span> {failure.message}
          </li>
        ))}
        {Object.entries(headers).map(([name, value]) => (
          <li key={name}>
            <span class="soft">{name}</span> {value}
          </li>
        ))}
      </ul>
      {'payload' in opened ? (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: scrollable content must be keyboard-accessible
        <pre tabIndex={0}>{JSON.stringify(opened.payload, null, 2)}</pre>
      ) : (
        <p class="soft">{`${plural(payloadBytes, 'byte')}. Viewing payloads requires the payloads scope.`}</p>
      )}
    </>
  )
}

interface ExportProps {
  readonly name: string
  readonly query: LetterQuery
  readonly canViewPayloads: boolean
}

function Export({ name, query, canViewPayloads }: ExportProps) {
  const [words, setWords] = useState('')
  const save = async (): Promise<void> => {
    setWords('Exporting…')
    try {
      const { file, silent, isCut } = await exportDeadLetters(query, canViewPayloads)
      const href = URL.createObjectURL(file)
      const download = `dead-letters-${name.replace(/\W+/g, '-')}.ndjson`
      Object.assign(document.createElement('a'), { href, download }).click()
      URL.revokeObjectURL(href)
      setWords(
        `Saved as ${download}.${isCut ? ` It stops at ${most} jobs.` : ''}${unreadStores(silent)}`,
      )
    } catch (error) {
      setWords(errorText(error))
    }
  }
  const most = exportedMax.toLocaleString('en-US')
  return (
    <p>
      <button type="button" class="button" onClick={() => void save()}>
        Export
      </button>{' '}
      <span role="status" class="soft">
        {words ||
          `One JSON line per job${canViewPayloads ? '' : ', without payloads'}; at most ${most}.`}
      </span>
    </p>
  )
}

interface DecisionProps {
  readonly what: string
  readonly query: LetterQuery
  readonly onChange: LetterActionsProps['onChange']
}

/** The replay and delete actions. Counts the matches in the whole cluster first. */
function Decision({ what, query, onChange }: DecisionProps) {
  const [counted, setCounted] = useState<LetterCount | string>('Counting…')
  useEffect(() => {
    void countDeadLetters(query).catch(errorText).then(setCounted)
  }, [])
  if (typeof counted === 'string') return <p class="soft">{counted}</p>
  const { silent, skipped } = counted
  const skips = skipped
    ? ` The replay skips ${plural(skipped.count, 'job')}. ${skipped.reason}.`
    : ''
  const jobs = `${plural(counted.count, 'job')} for ${what}`
  const application = query.application ?? ''
  const change = async (verb: string, work: Promise<LetterCount>): Promise<void> => {
    const done = await work
    const unread = unreadStores(done.silent)
    onChange(`${verb} ${plural(done.count, 'job')} for ${what}.${unread}`)
    if (unread !== '')
      throw new Error(`Incomplete: applied to ${plural(done.count, 'job')}.${unread}`)
    if (done.count === 0) throw new Error('No job was changed.')
  }
  return (
    <>
      <ConfirmedAction
        name={application}
        verb="Replay"
        title={`Replay ${jobs}`}
        text={`Each node replays 100 per second, even after you close this page.${unreadStores(silent)}${skips}`}
        done="Replay started."
        act={() => change('Started to replay', replayDeadLetters(query))}
      />
      <ConfirmedAction
        name={application}
        verb="Delete"
        title={`Delete ${plural(purgedOf(counted).count, 'job')} for ${what}`}
        text="Only the jobs with this row's error are deleted. This cannot be undone. Export them first to keep a copy."
        done="Deleted."
        act={() => change('Deleted', purgeDeadLetters(query))}
      />
    </>
  )
}

function errorText(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
