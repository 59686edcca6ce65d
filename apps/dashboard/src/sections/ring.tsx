import type { ClusterReport } from '@nodosum/admin'
import type { SVGAttributes } from 'preact'
import { groupMembers, singleNodesMax } from '../cluster/groups.ts'
import { type Link, linksOf } from '../cluster/links.ts'
import { type Member, membersOf, presentOf, statesByWeight } from '../cluster/members.ts'
import { anglesOf, labelsAt, lineBetween, pointAt, type Ring } from '../cluster/ring-layout.ts'
import { fitName } from '../format/fit-name.ts'
import { age, count, rate, share, text } from '../format/quantities.ts'
import { useMedia } from '../parts/browser-state.ts'
import { openNode } from '../parts/node-hash.ts'
import { StateShape } from '../parts/state-mark.tsx'
import { shortWorkOf } from '../summaries/nodes.ts'

/** Up to this many nodes, every node has a label and line widths show traffic. */
const labelledMax = 12
/** Maximum number of session lines to draw. More would be indistinguishable. */
const linesMax = 300
const lostLinesMax = 6
/** Up to this many nodes, there is room for a name of two lines. */
const wrappedMax = 8
const lineHeight = 15

const ruler = document.createElement('canvas').getContext('2d')

/** SVG text does not wrap, so names are measured in the font of `.ring .name`. */
function widthOf(name: string): number {
  if (ruler === null) return name.length * 8
  ruler.font = '600 13px "Nodosum Sans", system-ui, sans-serif'
  return ruler.measureText(name).width
}

interface NodeRingProps {
  readonly report: ClusterReport
  readonly isStale: boolean
  /** Without requests, a node's label says what it runs instead of its request rate. */
  readonly hasRequests: boolean
}

/** A diagram of the nodes and their sessions. The Nodes and Links sections show the same data as tables. */
export function NodeRing({ report, isStale, hasRequests }: NodeRingProps) {
  // Use a smaller layout on narrow screens, so that the text does not shrink with the diagram.
  const isNarrow = useMedia('(max-width: 1180px)')
  const members = membersOf(report)
  const isSmall = members.length <= labelledMax
  const isGrouped = members.length > singleNodesMax
  const { by, groups } = isGrouped ? groupMembers(members) : { by: '', groups: [] }
  const angles = anglesOf(
    isGrouped
      ? groups.map((group) => group.members.map(({ name }) => name))
      : [members.map(({ name }) => name)],
  )
  const [width, height] = isNarrow ? [358, 270] : [440, 322]
  const canWrap = members.length <= wrappedMax
  // Long names need room at the sides.
  const inset = canWrap && members.some(({ name }) => name.length > 11) ? 18 : 0
  const radius = (isNarrow ? (isSmall ? 84 : 98) : isSmall ? 116 : 120) - inset
  const ring: Ring = { x: width / 2, y: height / 2 - 2, radius }
  const lines = sessionsOf(report)
  const shownLines = lines.slice(0, linesMax)
  const marked = isSmall ? members : membersInTrouble(members)
  const labels = labelsAt(
    ring,
    angles,
    marked.map(({ name }) => name),
    isSmall ? 18 : 15,
  )
  const memberOf = new Map(members.map((member) => [member.name, member]))
  const isLabelled = new Set(labels.map(({ name }) => name))

  return (
    <figure class="ring">
      <svg
        viewBox={`0 0 ${width} ${height}`}
        role="img"
        aria-label="Nodes and their sessions; the Nodes and Links sections show the same data as tables"
      >
        {shownLines.map((session) => (
          <SessionLine
            key={`${session.from} ${session.to}`}
            {...{ session, ring, angles, isSmall }}
          />
        ))}
        <LostSessions {...{ members, ring, angles, isSmall }} />
        {members.map((member) => (
          <Dot
            key={member.name}
            size={isSmall ? 1.5 : isGrouped ? 0.62 : 0.9}
            {...{ member, ring, angles }}
          />
        ))}
        {labels.map(({ name, x, y, anchor }) => {
          const member = memberOf.get(name) as Member
          const room = { start: width - x, middle: canWrap ? width / 2 : radius, end: x }[anchor]
          const fits = (line: string): boolean => widthOf(line) <= room
          const parts = fitName(name, fits, canWrap ? 2 : 1)
          // A worker sends no requests, and a rate of 0 would make it look idle.
          const isCaller = hasRequests && member.requestsPerS !== 0
          const work = isCaller ? null : shortWorkOf(name, report, fits)
          // A second line extends away from the ring.
          const top = y < ring.y ? y - (parts.length - 1) * lineHeight : y
          return (
            <Opens key={name} name={name} text-anchor={anchor} class={toneOf(member)}>
              <title>{name}</title>
              {parts.map((part, line) => (
                <text key={line} class="name" x={x} y={top + line * lineHeight}>
                  {part}
                </text>
              ))}
              <text x={x} y={top + parts.length * lineHeight}>
                {labelOf(member, report.atMs, isNarrow || isStale, work)}
              </text>
            </Opens>
          )
        })}
        {groups.map((group) => {
          if (by === 'names' || group.members.some(({ name }) => isLabelled.has(name))) return null
          const middle = group.members[Math.floor(group.members.length / 2)]
          const { x, y } = pointAt(ring, angles.get(middle?.name ?? '') ?? 0, 14)
          return (
            <text key={group.name} x={x} y={y + 4} text-anchor="middle">
              {group.name}
            </text>
          )
        })}
      </svg>
      <figcaption>{captionOf(lines, isSmall, by)}</figcaption>
    </figure>
  )
}

/** A clickable part of the diagram that opens a node. Keyboard users have the links in the tables. */
function Opens({ name, ...rest }: { name: string } & SVGAttributes<SVGGElement>) {
  // biome-ignore lint/a11y/noStaticElementInteractions: screen readers see the diagram as one image
  return <g {...rest} onClick={() => openNode(name)} />
}

interface Geometry {
  readonly ring: Ring
  readonly angles: ReadonlyMap<string, number>
}

function SessionLine({ session, ring, angles, isSmall }: Geometry & SessionLineProps) {
  const { from, to, messagesPerS, widest } = session
  const [a, b] = [angles.get(from), angles.get(to)]
  if (a === undefined || b === undefined) return null
  const path = lineBetween(ring, a, b, !isSmall)
  if (!session.isPoor) {
    const width = isSmall ? 0.8 + 2.4 * (messagesPerS / Math.max(1, widest)) : 0.5
    return (
      <path class={isSmall ? 'session' : 'session many'} d={path} stroke-width={width.toFixed(1)} />
    )
  }
  const start = pointAt(ring, a)
  const end = pointAt(ring, b)
  // Keep the label away from the centre, where the other lines cross.
  const x = start.x + (end.x - start.x) * 0.66
  const y = start.y + (end.y - start.y) * 0.66
  return (
    <g class="doubt">
      <path class="poor session" d={path} />
      {isSmall && (
        <text class="on-lines" x={x + 6} y={y}>
          {poorText(session)}
        </text>
      )}
    </g>
  )
}

interface SessionLineProps {
  readonly session: Session
  readonly isSmall: boolean
}

/** Draws dotted lines from failed nodes to live ones. Large clusters show only a sample. */
function LostSessions({ members, ring, angles, isSmall }: LostSessionsProps) {
  const step = isSmall ? 1 : Math.ceil(members.length / lostLinesMax)
  const present = presentOf(members).filter((_, index) => index % step === 0)
  return members
    .filter(({ state }) => state === 'failed')
    .flatMap((failed) =>
      present.map(({ name }) => (
        <path
          key={`${failed.name} ${name}`}
          class="lost session"
          d={lineBetween(ring, angles.get(failed.name) ?? 0, angles.get(name) ?? 0, !isSmall)}
        />
      )),
    )
}

interface LostSessionsProps extends Geometry {
  readonly members: readonly Member[]
  readonly isSmall: boolean
}

function Dot({ member, ring, angles, size }: Geometry & { member: Member; size: number }) {
  const { name, state } = member
  const { x, y } = pointAt(ring, angles.get(name) ?? 0)
  const scale = state === 'alive' || state === 'left' ? size : Math.max(1.3, size * 1.3)
  // The halo separates a dot from the lines. Shrink it in large clusters, where dots are close.
  const halo = size > 1 ? 7 : 5.6
  return (
    <Opens name={name} transform={`translate(${x} ${y}) scale(${scale})`}>
      <title>{`${name}: ${state}`}</title>
      <circle r={halo} fill="var(--ground)" />
      <StateShape state={state} />
    </Opens>
  )
}

interface Session extends Link {
  /** The highest message rate of any session. */
  readonly widest: number
}

/** Merges both directions between two nodes into one session, busiest first. */
function sessionsOf(report: ClusterReport): readonly Session[] {
  const pairs = new Map<string, Link>()
  for (const link of linksOf(report)) {
    const key = [link.from, link.to].sort().join(' ')
    const other = pairs.get(key)
    const worse = other?.isPoor ? other : link
    const messagesPerS = link.messagesPerS + (other?.messagesPerS ?? 0)
    pairs.set(key, { ...worse, messagesPerS })
  }
  const isPresent = (name: string): boolean =>
    !['failed', 'left', undefined].includes(report.nodes[name]?.state)
  const sessions = [...pairs.values()].filter(({ from, to }) => isPresent(from) && isPresent(to))
  const widest = Math.max(0, ...sessions.map(({ messagesPerS }) => messagesPerS))
  return sessions
    .map((session) => ({ ...session, widest }))
    .sort((a, b) => Number(b.isPoor) - Number(a.isPoor) || b.messagesPerS - a.messagesPerS)
}

function membersInTrouble(members: readonly Member[]): readonly Member[] {
  return members
    .filter(({ state }) => state !== 'alive' && state !== 'left')
    .sort((a, b) => statesByWeight.indexOf(a.state) - statesByWeight.indexOf(b.state))
}

function toneOf({ state }: Member): string {
  return state === 'failed' ? 'failed' : state === 'suspect' ? 'doubt' : ''
}

function labelOf(member: Member, nowMs: number, isShort: boolean, work: string | null): string {
  const { state, requestsPerS, isAnswering } = member
  if (state === 'failed')
    return isShort ? state : `failed, ${text(age(nowMs - member.sinceMs))} ago`
  if (state !== 'alive') return state
  if (member.isWithoutAdmin) return 'admin not enabled'
  if (!isAnswering) return member.isDenied ? 'access denied' : 'not responding'
  if (work !== null) return work
  return requestsPerS == null
    ? 'no data'
    : `${rate(requestsPerS)[0]} ${isShort ? 'sent' : 'req sent'}/s`
}

function poorText({ problem, lost, rttMs }: Link): string {
  if (problem != null) return 'broken'
  return (lost ?? 0) >= 0.005
    ? `${text(share(lost ?? 0, 1))} loss`
    : `${count(rttMs ?? 0, 1)}\u00a0ms`
}

function captionOf(lines: readonly Session[], isSmall: boolean, by: string): string {
  if (lines.length === 0) return 'No sessions yet.'
  const rates = lines.map(({ messagesPerS }) => Math.round(messagesPerS))
  const [least, most] = [Math.min(...rates), Math.max(...rates)]
  if (isSmall) {
    const range = least === most ? count(most) : `${count(least)} to ${count(most)}`
    return `Lines are sessions; their width shows the message rate, ${range}\u00a0/s.`
  }
  const dots = by === '' || by === 'names' ? 'Dots are nodes' : `Dots are nodes, by ${by}`
  return lines.length > linesMax
    ? `${dots}; lines are the busiest ${linesMax} of ${count(lines.length)} sessions.`
    : `${dots}; lines are sessions.`
}
