import type { ClusterReport } from '@nodosum/admin'
import type { EndedNode, ResourceUsage } from '@nodosum/admin/internal'
import { useEffect, useRef } from 'preact/hooks'
import { type Member, membersOf, presentOf, processOf } from '../cluster/members.ts'
import type { TimelineEvent } from '../cluster/timeline.ts'
import { list, numeral, plural } from '../format/names.ts'
import { age, bytesOf, count, type Quantity, text } from '../format/quantities.ts'
import { clock, date, moment, zoned } from '../format/times.ts'
import { act, drain, removeMember, type Session, undrain } from '../live/admin-api.ts'
import { usePolled } from '../live/polled.ts'
import { Amount } from '../parts/amount.tsx'
import { Bar } from '../parts/bar.tsx'
import { ConfirmedAction } from '../parts/confirmed-action.tsx'
import { NodeName, Sentence } from '../parts/node-name.tsx'
import { endedSummary, lastWork } from '../summaries/ended-node.ts'
import { eventWords } from '../summaries/events.ts'
import { NodeHubs } from './hubs.tsx'

const eventsMax = 8
const endedIntervalMs = 10_000

interface NodeDrawerProps {
  readonly name: string
  readonly report: ClusterReport
  readonly timeline: readonly TimelineEvent[]
  readonly session: Session | null
  readonly isStale: boolean
  readonly onClose: () => void
}

/** The details of one node, in a non-modal side panel. */
export function NodeDrawer({ name, report, timeline, session, isStale, onClose }: NodeDrawerProps) {
  const dialog = useRef<HTMLDialogElement>(null)
  const close = useRef<HTMLButtonElement>(null)
  useEffect(() => {
    if (dialog.current?.open === false) dialog.current.show()
    close.current?.focus({ preventScroll: true })
  }, [name])
  const member = membersOf(report).find((one) => one.name === name)
  return (
    <dialog class="drawer" ref={dialog} aria-labelledby="drawer-title">
      <div class="top">
        <h2 id="drawer-title">
          {member === undefined ? (
            name
          ) : (
            <NodeName name={name} state={member.state} isLink={false} />
          )}
        </h2>
        <button type="button" class="button" ref={close} onClick={onClose}>
          Close
        </button>
      </div>
      {member === undefined ? (
        <Ended {...{ name, report, timeline }} />
      ) : (
        <Details key={name} {...{ member, report, timeline, session, isStale }} />
      )}
    </dialog>
  )
}

interface DetailsProps extends Omit<NodeDrawerProps, 'name' | 'onClose'> {
  readonly member: Member
}

function Details({ member, report, timeline, session, isStale }: DetailsProps) {
  const { name, state, room, checks, figuresAtMs, isAnswering } = member
  const isPresent = state !== 'failed' && state !== 'left'
  const isNow = isPresent && isAnswering
  const mayOperate = session?.scopes.includes('operate') === true && !isStale
  return (
    <>
      <p>{summaryOf(member, report.atMs, isStale)}</p>
      {room != null && (
        <>
          <h3>{isNow ? 'Resource usage' : `Last report, at ${clock(figuresAtMs ?? 0)}`}</h3>
          <Resources room={room} />
        </>
      )}
      {isNow && checks.length > 0 && (
        <>
          <h3>Health checks</h3>
          <dl class="facts">
            {checks.map((check) => (
              <div key={check.name}>
                <dt>{check.name}</dt>
                <dd>{zoned(check.detail)}</dd>
                <dd class="number">{check.status}</dd>
              </div>
            ))}
          </dl>
        </>
      )}
      <NodeHubs {...{ member, report }} />
      <Past {...{ name, report, timeline }} />
      {state === 'failed' && <Outlook member={member} />}
      {mayOperate && state === 'failed' && (
        <ConfirmedAction
          name={name}
          verb="Remove"
          title={`Remove ${name}`}
          text="The node counts as having left, and jobs on its disk are no longer reported. If its process is still running, it must be restarted to rejoin."
          done="The node was removed."
          act={() => removeMember(name)}
        />
      )}
      {mayOperate && isPresent && state !== 'draining' && <Drain {...{ member, report }} />}
      {mayOperate && state === 'draining' && (
        <ConfirmedAction
          name={member.name}
          verb="Undrain"
          title={`Undrain ${member.name}`}
          text="The node accepts calls and jobs again, and takes its keys back."
          done="The node accepts work."
          act={() => undrain(member.name)}
        />
      )}
      {mayOperate &&
        isPresent &&
        member.actions.map((action) => (
          <ConfirmedAction
            key={action.name}
            name={name}
            verb={action.title.split(' ')[0] ?? action.title}
            title={action.title}
            text={action.text}
            done="The node has started it, and logs an error if it fails."
            act={() => act(name, action.name)}
          />
        ))}
    </>
  )
}

/** The story of a process that is no longer listed. */
function Ended({ name, report, timeline }: Pick<NodeDrawerProps, 'name' | 'report' | 'timeline'>) {
  const path = `ended-nodes/${encodeURIComponent(name.toWellFormed())}`
  const { data, error } = usePolled<{ ended: EndedNode | null }>(path, endedIntervalMs)
  if (data === null) return <p class="soft">{error ?? 'Loading…'}</p>
  const row = data.ended ?? undefined
  const hasEvents = timeline.some(({ node }) => node === name)
  if (row === undefined && !hasEvents) return <p>The cluster has no node with this name.</p>
  return (
    <>
      <p>
        {row ? endedSummary(row, report.atMs) : 'It is no longer a member, and left no report.'}
      </p>
      {row && (
        <>
          <h3>Last report, at {clock(row.figuresAtMs)}</h3>
          <dl class="facts">
            {Object.entries(row.applications).map(([application, work]) => (
              <div key={application}>
                <dt>{application}</dt>
                <dd>{lastWork(work)}</dd>
              </div>
            ))}
          </dl>
          <Resources room={row.room} />
        </>
      )}
      <Past {...{ name, report, timeline }} />
    </>
  )
}

function Outlook({ member: { isGone, hasDataDirectory } }: { member: Member }) {
  return isGone && !hasDataDirectory ? (
    <>
      <h3>Its process counts as ended</h3>
      <p>Any new process with the same applications replaces it, under this name or another.</p>
    </>
  ) : (
    <>
      <h3>After a restart</h3>
      <p>The node rejoins automatically. Under the same name, it takes its keys back.</p>
    </>
  )
}

function summaryOf(member: Member, nowMs: number, isStale: boolean): string {
  const { state, sinceMs, address, tags, version, certificateEndsAtMs } = member
  const isGone = state === 'failed' || state === 'left'
  const since = isStale
    ? `since ${moment(sinceMs, nowMs)}`
    : isGone
      ? `${text(age(nowMs - sinceMs))} ago`
      : `for ${text(age(nowMs - sinceMs))}`
  const facts = [
    processOf(member),
    address,
    ...Object.entries(tags).map(([tag, value]) => `${tag} ${value}`),
    version == null ? '' : `version ${version}`,
    certificateEndsAtMs == null
      ? ''
      : `certificate valid until ${dateOrTime(certificateEndsAtMs, nowMs)}`,
  ].filter((fact) => fact !== '')
  if (state === 'draining' && member.drain?.isOver)
    return `Its drain began at ${moment(sinceMs, nowMs)} and is over. ${facts.join(', ')}`
  const word = `${state.slice(0, 1).toUpperCase()}${state.slice(1)}`
  return `${word} ${since}. ${facts.join(', ')}`
}

function dateOrTime(atMs: number, nowMs: number): string {
  return atMs - nowMs > 86_400_000 ? date(atMs, nowMs) : moment(atMs, nowMs)
}

function Resources({ room }: { room: ResourceUsage }) {
  const rows: readonly (readonly [string, number, Quantity])[] = [
    ['Event loop', room.busy, [count(room.busy * 100), '% busy']],
    ['Heap', room.heapBytes / room.heapBytesMax, bytesOf(room.heapBytes, room.heapBytesMax)],
    [
      'Message memory',
      room.heldBytes / room.heldBytesMax,
      bytesOf(room.heldBytes, room.heldBytesMax),
    ],
    [
      'Send buffers',
      room.bufferedBytes / room.bufferedBytesMax,
      bytesOf(room.bufferedBytes, room.bufferedBytesMax),
    ],
  ]
  return (
    <dl class="facts">
      {rows.map(([what, used, amount]) => (
        <div key={what}>
          <dt>{what}</dt>
          <dd>
            <Bar share={used} />
          </dd>
          <dd class="number">
            <Amount of={amount} />
          </dd>
        </div>
      ))}
    </dl>
  )
}

function Past({ name, report, timeline }: Pick<NodeDrawerProps, 'name' | 'report' | 'timeline'>) {
  const own = timeline.filter(({ node }) => node === name).slice(-eventsMax)
  if (own.length === 0) return null
  return (
    <>
      <h3>Recent events</h3>
      <dl class="facts">
        {own.toReversed().map((event) => (
          <div key={event.id}>
            <dt>{moment(event.atMs, report.atMs)}</dt>
            <dd>
              <Sentence text={eventWords(event, report.atMs)} names={[name]} />
            </dd>
          </div>
        ))}
      </dl>
    </>
  )
}

function Drain({ member, report }: { member: Member; report: ClusterReport }) {
  const { name, running, lastFor } = member
  const others = presentOf(membersOf(report)).filter(
    (one) => one.name !== name && one.state === 'alive',
  )
  const now =
    running == null
      ? ''
      : ` (${running === 1 ? 'one handler' : `${numeral(running)} handlers`} now)`
  const rest =
    others.length === 0
      ? 'No other node is available.'
      : `${plural(others.length, 'node')} ${others.length === 1 ? 'remains' : 'remain'}.`
  const warning =
    lastFor === undefined
      ? undefined
      : `No other node accepts work for ${list(lastFor, lastFor.length)}: after this drain, requests fail with NO_TARGET and jobs wait.`
  return (
    <ConfirmedAction
      name={name}
      warning={warning}
      verb="Drain"
      title={`Drain ${name}`}
      text={`The node rejects new work, finishes in-flight work${now} and hands over its keys. ${rest} The process keeps running until you stop it.`}
      act={() => drain(name)}
    />
  )
}
