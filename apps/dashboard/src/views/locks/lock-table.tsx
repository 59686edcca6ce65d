import type { ClusterReport } from '@nodosum/admin'
import { processOf } from '../../cluster/members.ts'
import { list } from '../../format/names.ts'
import { age, text } from '../../format/quantities.ts'
import { moment } from '../../format/times.ts'
import { Count } from '../../parts/amount.tsx'
import { NodeName, Sentence } from '../../parts/node-name.tsx'
import { useRowLimit } from '../../parts/row-limit.tsx'
import { isSingleton, type Lock, lockTitle } from '../../summaries/locks.ts'

interface Context {
  readonly nodes: ClusterReport['nodes']
  readonly atMs: number
}

interface RowContext extends Context {
  /** Null without the operate scope. */
  readonly onRevoke: ((lock: Lock) => void) | null
}

interface LockTableProps extends RowContext {
  readonly head: readonly [name: string, holder: string, waiters: string]
  readonly locks: readonly Lock[]
}

export function LockTable({ head, locks, ...context }: LockTableProps) {
  const { shown, more } = useRowLimit(locks)
  if (locks.length === 0) return null
  return (
    <>
      <table>
        <thead>
          <tr>
            {head.map((title) => (
              <th key={title}>{title}</th>
            ))}
            <th class="number wide-only">Fencing token</th>
            {context.onRevoke && <th class="lock-action">Action</th>}
          </tr>
        </thead>
        <tbody>
          {shown.map((lock) => (
            <Row key={lock.name} lock={lock} {...context} />
          ))}
        </tbody>
      </table>
      {more}
    </>
  )
}

function Row({ lock, nodes, atMs, onRevoke }: RowContext & { lock: Lock }) {
  const { holder, waiters, waitingNodes, waitingSinceMs, problem } = lock
  const isAcquiring = holder === null && !isSingleton(lock) && atMs - (waitingSinceMs ?? 0) < 1_000
  return (
    <tr>
      <td>
        <b>{lockTitle(lock)}</b>
        {problem !== null && <small class="failed">{problem}</small>}
      </td>
      <td>
        {isAcquiring ? (
          <span class="soft">being acquired</span>
        ) : (
          <Holder {...{ holder, nodes, atMs }} />
        )}
      </td>
      <td>
        <Count of={waiters} />
        {waitingSinceMs !== null && !isSingleton(lock) && (
          <span class="soft">, longest {text(age(atMs - waitingSinceMs))}</span>
        )}
        <small>
          <Sentence text={list(waitingNodes)} names={waitingNodes} />
        </small>
      </td>
      <td class="number soft wide-only">{holder?.token}</td>
      {onRevoke && (
        <td class="lock-action">
          {holder !== null && (
            <button
              type="button"
              class="button"
              aria-label={`Revoke ${lockTitle(lock)}`}
              onClick={() => onRevoke(lock)}
            >
              Revoke…
            </button>
          )}
        </td>
      )}
    </tr>
  )
}

function Holder({ holder, nodes, atMs }: Context & Pick<Lock, 'holder'>) {
  if (holder === null) return <span class="doubt">none known</span>
  const { node, sinceMs } = holder
  const row = Object.hasOwn(nodes, node) ? nodes[node] : undefined
  return (
    <>
      {/* A client can hold a lock without being a member. */}
      {row === undefined ? <b>{node}</b> : <NodeName name={node} state={row.state} />}
      {row?.process != null && <small>{processOf(row)}</small>}
      <small>
        {sinceMs === null
          ? 'as last seen by a waiter'
          : `for ${text(age(atMs - sinceMs))}, since ${moment(sinceMs, atMs)}`}
      </small>
    </>
  )
}
