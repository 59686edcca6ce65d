import type { ClusterReport } from '@nodosum/admin'
import { useState } from 'preact/hooks'
import { type Group, groupMembers, singleNodesMax } from '../cluster/groups.ts'
import {
  busiestOf,
  busyOf,
  type Member,
  membersOf,
  presentOf,
  processOf,
  statesByWeight,
} from '../cluster/members.ts'
import { capital, plural } from '../format/names.ts'
import { age, bytesOf, duration, rate, share, text } from '../format/quantities.ts'
import { clock } from '../format/times.ts'
import { Amount, Count } from '../parts/amount.tsx'
import { Bar } from '../parts/bar.tsx'
import { FindNode } from '../parts/find-node.tsx'
import { nodeHash, openNode } from '../parts/node-hash.ts'
import { NodeName, Sentence } from '../parts/node-name.tsx'
import { useRowLimit } from '../parts/row-limit.tsx'
import { Section } from '../parts/section.tsx'
import { StateMark } from '../parts/state-mark.tsx'
import { nodesSummary, workOf } from '../summaries/nodes.ts'

type Sorting = 'state' | 'busy' | 'requests' | 'p99' | 'running' | 'memory'

const sortings: Readonly<Record<Exclude<Sorting, 'state'>, (member: Member) => number | null>> = {
  busy: ({ room }) => room?.busy ?? null,
  requests: ({ requestsPerS }) => requestsPerS,
  p99: ({ p99Ms }) => p99Ms,
  running: ({ running }) => running,
  memory: ({ room }) => room?.heldBytes ?? null,
}

interface NodesProps {
  readonly report: ClusterReport
  readonly isStale: boolean
  /** Without requests, their columns are left out. */
  readonly hasRequests: boolean
}

/** The nodes, with their state and load. */
export function Nodes({ report, isStale, hasRequests }: NodesProps) {
  const members = membersOf(report)
  const isLarge = members.length > singleNodesMax
  const single = isLarge ? members.filter(({ state }) => state !== 'alive') : members
  return (
    <Section
      id="nodes"
      title="Nodes"
      summary={<Sentence text={nodesSummary(report)} names={members.map(({ name }) => name)} />}
      note={members.length > 12 && <FindNode report={report} id="find-in-nodes" />}
    >
      {single.length > 0 && <NodeTable members={single} {...{ report, isStale, hasRequests }} />}
      {isLarge && <Groups {...{ members, report, isStale, hasRequests }} />}
    </Section>
  )
}

interface NodeTableProps extends NodesProps {
  readonly members: readonly Member[]
}

function NodeTable({ members, report, isStale, hasRequests }: NodeTableProps) {
  const [sorting, setSorting] = useState<Sorting>('state')
  const { shown, more } = useRowLimit(sorted(members, sorting))
  const tags = tagsOf(members)
  const sort = { sorting, setSorting }
  return (
    <div class="scrolls">
      <table>
        <thead>
          <tr>
            <th>Node</th>
            <th class="wide-only">State</th>
            <SortingHead by="busy" title="Busy" {...sort} />
            {hasRequests && <SortingHead by="requests" title="Requests sent" {...sort} />}
            {hasRequests && <SortingHead by="p99" title="p99" {...sort} />}
            <SortingHead by="running" title="Running" isWideOnly {...sort} />
            <SortingHead by="memory" title="Message memory" isWideOnly {...sort} />
            {tags.map((tag) => (
              <th key={tag} class="wide-only">
                {capital(tag)}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {shown.map((member) => (
            <NodeRow key={member.name} {...{ member, tags, report, isStale, hasRequests }} />
          ))}
        </tbody>
      </table>
      {more}
    </div>
  )
}

interface SortingHeadProps {
  readonly by: Sorting
  readonly title: string
  readonly isWideOnly?: boolean
  readonly sorting: Sorting
  readonly setSorting: (sorting: Sorting) => void
}

/** A column header that sorts descending. A second click restores the sort by state. */
function SortingHead({ by, title, isWideOnly, sorting, setSorting }: SortingHeadProps) {
  const isSorted = sorting === by
  return (
    <th
      class={isWideOnly === true ? 'number wide-only' : 'number'}
      aria-sort={isSorted ? 'descending' : undefined}
    >
      <button type="button" onClick={() => setSorting(isSorted ? 'state' : by)}>
        {title}
      </button>
    </th>
  )
}

interface NodeRowProps extends NodesProps {
  readonly member: Member
  readonly tags: readonly string[]
}

function NodeRow({ member, tags, report, isStale, hasRequests }: NodeRowProps) {
  const nowMs = report.atMs
  const { name, state, sinceMs, room, requestsPerS, p99Ms, running, isAnswering } = member
  const work = workOf(member, report)
  const stateAge = member.drain?.isOver ? 'is over' : `for ${text(age(nowMs - sinceMs))}`
  return (
    // The name in the row is a link, for keyboard and screen reader users.
    <tr class="opens" onClick={() => openNode(name)}>
      <td>
        <NodeName name={name} state={state} />
        {member.isHub === true && <span class="soft">{'\u00a0\u00a0hub'}</span>}
        {work !== '' && <small>{work}</small>}
        {member.process != null && <small>{processOf(member)}</small>}
      </td>
      {isAnswering && state !== 'failed' && state !== 'left' ? (
        <>
          <td class="wide-only">
            <StateWord member={member} /> <span class="soft">{isStale ? '' : stateAge}</span>
          </td>
          <td class="number">
            {room == null ? (
              <NoData />
            ) : (
              <>
                <Amount of={share(room.busy)} /> <Bar share={room.busy} />
              </>
            )}
          </td>
          {hasRequests && (
            <>
              <td class="number">
                {requestsPerS == null ? <NoData /> : <Amount of={rate(requestsPerS)} />}
              </td>
              <td class="number">
                {p99Ms == null ? (
                  <span class="soft">no requests</span>
                ) : (
                  <Amount of={duration(p99Ms)} />
                )}
              </td>
            </>
          )}
          <td class="number wide-only">{running == null ? <NoData /> : <Count of={running} />}</td>
          <td class="number wide-only">
            {room == null ? <NoData /> : <Amount of={bytesOf(room.heldBytes, room.heldBytesMax)} />}
          </td>
        </>
      ) : (
        <>
          <td colSpan={hasRequests ? 4 : 2}>
            <StateWord member={member} />{' '}
            <span class="soft">{absence(member, nowMs, isStale)}</span>
          </td>
          <td class="wide-only" colSpan={2} />
        </>
      )}
      {tags.map((tag) => (
        <td key={tag} class="wide-only">
          {Object.hasOwn(member.tags, tag) && member.tags[tag]}
        </td>
      ))}
    </tr>
  )
}

function NoData() {
  return <span class="soft">no data</span>
}

function StateWord({ member: { state } }: { member: Member }) {
  const tone = state === 'failed' ? 'failed' : state === 'suspect' ? 'doubt' : undefined
  return <span class={tone}>{state}</span>
}

/** Describes how long a node has been unavailable and how old its last stats are. */
function absence(
  { state, sinceMs, figuresAtMs, isDenied, isWithoutAdmin }: Member,
  nowMs: number,
  isStale: boolean,
): string {
  const numbers = figuresAtMs == null ? 'no data' : `no data since ${clock(figuresAtMs)}`
  if (isDenied) return `hidden by an access rule; ${numbers}`
  if (isWithoutAdmin) return `admin is not enabled; ${numbers}`
  if (state !== 'failed' && state !== 'left') return `did not respond in time; ${numbers}`
  return `${isStale ? `at ${clock(sinceMs)}` : `${text(age(nowMs - sinceMs))} ago`}; ${numbers}`
}

/** The nodes of a large cluster: one row per group, one bar per node. */
function Groups({ members, report, isStale, hasRequests }: NodeTableProps) {
  const { by, groups } = groupMembers(members)
  return (
    <div class="scrolls groups">
      <table>
        <thead>
          <tr>
            <th>{capital(by)}</th>
            <th class="wide-only">Nodes</th>
            <th>Busy, per node</th>
            <th class="number">Busiest</th>
            {hasRequests && <th class="number">Requests sent</th>}
            {hasRequests && <th class="number wide-only">Highest p99</th>}
          </tr>
        </thead>
        <tbody>
          {groups.map((group) => (
            <GroupRows key={group.name} {...{ group, report, isStale, hasRequests }} />
          ))}
        </tbody>
      </table>
    </div>
  )
}

function GroupRows({
  group,
  report,
  isStale,
  hasRequests,
}: NodesProps & { readonly group: Group }) {
  const [isOpen, setIsOpen] = useState(false)
  const present = presentOf(group.members)
  const busiest = busiestOf(present)
  const times = present.flatMap(({ p99Ms }) => p99Ms ?? [])
  return (
    <>
      <tr>
        <td>
          <button
            type="button"
            class="unfold"
            aria-expanded={isOpen}
            onClick={() => setIsOpen(!isOpen)}
          >
            {group.name}
          </button>
        </td>
        <td class="wide-only">
          {plural(group.members.length, 'node')}
          <Exceptions members={group.members} />
        </td>
        <td>
          <span class="columns">
            {group.members.map((member) => (
              <Column key={member.name} member={member} />
            ))}
          </span>
        </td>
        <td class="number">
          {busiest === undefined ? <NoData /> : <Amount of={share(busyOf(busiest))} />}
        </td>
        {hasRequests && (
          <>
            <td class="number">
              <Amount
                of={rate(present.reduce((sum, { requestsPerS }) => sum + (requestsPerS ?? 0), 0))}
              />
            </td>
            <td class="number wide-only">
              {times.length === 0 ? (
                <span class="soft">no requests</span>
              ) : (
                <Amount of={duration(Math.max(...times))} />
              )}
            </td>
          </>
        )}
      </tr>
      {isOpen && (
        <tr class="unfolded">
          <td colSpan={hasRequests ? 6 : 4}>
            <NodeTable members={group.members} {...{ report, isStale, hasRequests }} />
          </td>
        </tr>
      )}
    </>
  )
}

function Exceptions({ members }: { members: readonly Member[] }) {
  return statesByWeight
    .filter((state) => state !== 'alive')
    .map((state) => ({ state, some: members.filter((member) => member.state === state) }))
    .filter(({ some }) => some.length > 0)
    .map(({ state, some }) => (
      <span key={state}>
        , {some.length} <StateWord member={some[0] as Member} />
      </span>
    ))
}

function Column({ member }: { member: Member }) {
  const { name, state, room, isAnswering } = member
  const isPresent = isAnswering && room != null && state !== 'failed' && state !== 'left'
  const label = isPresent
    ? `${name}: ${state}, ${text(share(room.busy))} busy`
    : `${name}: ${state}`
  return (
    <a
      class={`column ${state}`}
      href={nodeHash(name)}
      title={label}
      aria-label={label}
      tabIndex={-1}
    >
      {isPresent ? (
        <span style={{ height: `${Math.max(4, room.busy * 100)}%` }} />
      ) : (
        <StateMark state={state} />
      )}
    </a>
  )
}

function sorted(members: readonly Member[], sorting: Sorting): readonly Member[] {
  if (sorting === 'state') {
    return members.toSorted(
      (a, b) => statesByWeight.indexOf(a.state) - statesByWeight.indexOf(b.state),
    )
  }
  const figure = sortings[sorting]
  return members.toSorted((a, b) => (figure(b) ?? -1) - (figure(a) ?? -1))
}

/** Selects the tags to show as columns: the ones that most nodes have. The drawer shows all tags. */
function tagsOf(members: readonly Member[]): readonly string[] {
  const counts = new Map<string, number>()
  for (const { tags } of members) {
    for (const tag of Object.keys(tags)) counts.set(tag, (counts.get(tag) ?? 0) + 1)
  }
  return [...counts]
    .filter(([, number]) => number > members.length / 2)
    .map(([tag]) => tag)
    .slice(0, 2)
}
