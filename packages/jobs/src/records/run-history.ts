/** What an envelope records of a job's earlier runs. It is written with a requeue, so a single run costs nothing. */
import { asciiJson } from '@nodosum/kernel/internal'

/** Hashes of how far a run has come. They differ between two runs if the job has made progress. */
interface ProgressMarks {
  /** Of the names of its finished steps. */
  readonly steps?: number | undefined
  /** Of its last progress value. */
  readonly progress?: number | undefined
}

/** What a worker says of a run that has ended in a postponement. It has marks only if the job can be overdue. */
export interface PostponedRun extends ProgressMarks {
  /** The handler has called `postpone`. */
  readonly isRequested?: boolean | undefined
  /** It has done so through `children`. */
  readonly awaitsChildren?: true | undefined
  /** It has passed `wholeGroup`. */
  readonly pausesGroup?: true | undefined
  readonly expectedDurationMs?: number | undefined
}

export interface RunHistory extends ProgressMarks {
  readonly firstStartedMs: number
  /** The last postponement whose marks were new. */
  readonly progressedMs?: number | undefined
  /** Whether the last postponement was that of `children`. */
  readonly awaitsChildren?: true | undefined
}

interface WithHistory {
  readonly runHistory?: RunHistory | undefined
}

/** Notes the start of a run, unless it was not the job's first. */
export function withStart<Call extends WithHistory>(call: Call, startedMs: number): Call {
  return call.runHistory ? call : { ...call, runHistory: { firstStartedMs: startedMs } }
}

/** Returns the same history if the run has only repeated the steps and the progress of the one before. */
export function afterPostponement(
  history: RunHistory,
  { steps = history.steps, progress = history.progress }: PostponedRun,
  nowMs: number,
): RunHistory {
  if (steps === history.steps && progress === history.progress) return history
  return { ...history, steps, progress, progressedMs: nowMs }
}

/** Returns the stored envelope with the history of `call`, or undefined if it has that already. */
export function updatedEnvelope(envelope: string, { runHistory }: WithHistory): string | undefined {
  if (runHistory === undefined || envelope.includes(JSON.stringify(runHistory))) return undefined
  return asciiJson(JSON.stringify(Object.assign(JSON.parse(envelope), { runHistory })))
}
