/** What the callers and the handlers have seen. The rules read nothing else. */

/** Each enqueue has its own `job` number, which is in its payload. */
export interface Enqueue {
  verb: 'enqueue' | 'replace'
  id: string
  job: number
  delayMs: number
  attempts: number
}

export type Request =
  | Enqueue
  | { verb: 'get' | 'result' | 'cancel' | 'runNow'; id: string }
  | { verb: 'pause' | 'resume' | 'cancelAll' | 'repeat a key' }

export interface Answer {
  /** A status, a state, a boolean or an error code. */
  is: string
  messageId?: string
  /** The number of the job that has returned the result. */
  result?: number | undefined
}

/** A call takes effect between two positions of the history. Its transaction counts as part of it. */
export type Call = Request & {
  from: number
  to: number
  atMs: number
  tookMs: number
  answer?: Answer
}

/** A job that has `polled` has postponed itself without any step. One that has `rethrown` has not recognised the copy of a step's error. */
export type Ending =
  'done' | 'failed' | 'backed off' | 'died' | 'postponed' | 'polled' | 'rethrown' | 'interrupted'

export type RunFact =
  | { type: 'start' }
  | { type: 'end'; how: Ending; isLastAttempt: boolean }
  /** The first three are seen inside a step's function, and the others by its caller. */
  | {
      type:
        | 'step began'
        | 'step returned'
        | 'step threw'
        | 'got'
        | 'caught'
        | 'rethrown'
        | 'rolled back'
      step: string
      value?: string
    }

export type RunEvent = RunFact & { id: string; job: number; node: string; attempt: number }

/** A relative is a child, or a subscriber's job. Each call has its own `list`. */
export type FamilyFact =
  | { type: 'emitted'; family: string; list: number; status: string }
  | { type: 'parent enqueued' | 'parent cancelled'; family: string }
  | { type: 'relative ended'; family: string; list: number; index: number; result: number | null }
  | { type: 'parent got'; family: string; size: number; results: (number | null)[] }

export interface RateFact {
  type: 'hook enqueued' | 'hook delivered' | 'hook refused'
  tenant: string
  hook: number
}

export type Fact =
  | RunEvent
  | FamilyFact
  | RateFact
  | { type: 'call' | 'answer'; call: Call }
  | { type: 'deploy' | 'kill'; node: string }
  | { type: 'lined up'; entry: number; name: string; priority: number }
  | { type: 'days passed'; days: number }
  | { type: 'took its turn'; entry: number }
  | { type: 'ran in a crowd'; entry: number }
  | { type: 'key ran'; result: number }
  /** A row that a transactional step has committed. */
  | { type: 'row'; job: number }
  /** The cluster has had ample time to run what it can. */
  | { type: 'rest' }

export type Event = Fact & { at: number; atMs: number }

export interface Violation {
  readonly rule: string
  readonly at: number
}

export function formatEvent({ at, atMs, ...fact }: Event): string {
  const words = (fields: object): string[] =>
    Object.entries(fields)
      .filter(
        ([name, value]) => value !== undefined && !/^(from|to|atMs|tookMs|answer)$/.test(name),
      )
      .map(([name, value]) => (/^(type|verb|is|how|node)$/.test(name) ? value : `${name}=${value}`))
  const head = `${String(at).padStart(4)} ${atMs.toFixed(0).padStart(6)} ms`
  if (!('call' in fact)) return [head, ...words(fact)].join(' ')
  const { call, type } = fact
  const answer = type === 'answer' ? [`(${call.from}) ->`, ...words(call.answer ?? {})] : []
  return [head, type, ...words(call), ...answer].join(' ')
}
