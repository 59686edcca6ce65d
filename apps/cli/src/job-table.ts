import type { ClusterReport, KeptJob } from '@nodosum/admin'
import { ago, duration, methodName, shortError } from './format.ts'
import { describeNode, nodeTable } from './node-names.ts'
import { timeOf } from './times.ts'

/** Scripts read these by position, so a list of unfinished jobs always starts with them. */
const fixedColumns = ['ID', 'TARGET', 'STATE', 'DUE', 'ATTEMPTS', 'NODE', 'ERROR']

/** Formats jobs, with the columns that any of them fills. */
export function jobTable(jobs: readonly KeptJob[], nodes: ClusterReport['nodes']): string {
  const hasKept = jobs.some(({ state }) => state === 'completed' || state === 'cancelled')
  const rows = jobs.map((job): Record<string, string | undefined> => {
    const { worker = '', startedMs, firstStartedMs, finishedMs } = job
    const [isRunning, failure] = [job.state === 'running', job.failures.at(-1)]
    return {
      ID: job.messageId,
      TARGET: methodName(job),
      STATE: job.isSuperseded ? stateOf(job) : job.state,
      DUE: job.isWaitingForChildren ? 'after its children' : dueOf(job),
      ATTEMPTS: attemptsOf(job),
      NODE: hasKept ? undefined : job.node,
      ERROR: failure && shortError(failure.message),
      WORKER: isRunning ? describeNode(worker, nodes) : undefined,
      'RUNNING FOR': isRunning ? (startedMs === undefined ? '' : ago(startedMs)) : undefined,
      'FIRST STARTED': !finishedMs && firstStartedMs ? `${ago(firstStartedMs)} ago` : undefined,
      FINISHED: finishedMs ? timeOf(finishedMs) : undefined,
      DURATION: durationOf(job),
      'OWN ID': job.ownId,
      GROUP: job.group,
      SCHEDULE: job.scheduleId,
      CAUSE: causeOf(job),
      PAYLOAD: job.preview,
    }
  })
  const head = Object.keys(rows[0] ?? {}).filter(
    (name) =>
      (!hasKept && fixedColumns.includes(name)) || rows.some((row) => row[name] !== undefined),
  )
  return nodeTable(
    head,
    rows.map((row) => head.map((name) => row[name] ?? '')),
    nodes,
  )
}

export function causeOf({ cause }: KeptJob): string | undefined {
  if (cause === undefined) return undefined
  return 'parent' in cause
    ? `parent ${cause.parent}`
    : `event ${cause.event} ${cause.id ?? ''}`.trimEnd()
}

export function stateOf({ state, isWaitingForChildren, isSuperseded }: KeptJob): string {
  if (isSuperseded) return `${state}, superseded`
  return isWaitingForChildren ? `${state}, waiting for children` : state
}

export function attemptsOf({ attempts, deliveriesMax }: KeptJob): string {
  return deliveriesMax === null ? String(attempts) : `${attempts} of ${deliveriesMax}`
}

/** Formats the time from the start of a job's first run to its end, such as `2 min 5 s`. */
export function durationOf({
  startedMs,
  firstStartedMs = startedMs,
  finishedMs,
}: KeptJob): string | undefined {
  if (!finishedMs || firstStartedMs === undefined) return undefined
  // The two times can come from different clocks.
  const ms = Math.max(0, Math.round(finishedMs - firstStartedMs))
  if (ms < 1_000) return `${ms} ms`
  const unitMs = [86_400_000, 3_600_000, 60_000].find((size) => ms >= size)
  return unitMs === undefined
    ? `${(ms / 1_000).toFixed(1)} s`
    : `${duration(ms)} ${duration(ms % unitMs)}`
}

function dueOf({ runAtMs }: KeptJob): string | undefined {
  if (runAtMs === null) return undefined
  const leftMs = runAtMs - Date.now()
  return leftMs > 0 ? `in ${duration(leftMs)}` : `${duration(-leftMs)} ago`
}
