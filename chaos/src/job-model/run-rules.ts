/** The rules for steps, attempts and idempotency keys, which need no search. */
import { familyRule } from './families.ts'
import type { Event, RunEvent, Violation } from './history.ts'
import { rateRule } from './rates.ts'

type OfRun = Event & RunEvent
type OfStep = Extract<OfRun, { step: string }>

/** Jobs that become due in the same poll have no order, so one can be last in a round and first in the next. */
const overtakingsMax = 2

/** The job of a line-up that expires during the pause. */
export const staleEntry = -1

export function runViolations(history: readonly Event[]): Violation[] {
  return history.flatMap((event, at) => {
    const past = history.slice(0, at)
    const rule = familyRule(event, past) ?? rateRule(event, past) ?? ruleBrokenBy(event, past)
    return rule === null ? [] : [{ rule, at }]
  })
}

function ruleBrokenBy(event: Event, past: readonly Event[]): string | null {
  const kills = past.filter(({ type }) => type === 'kill')
  if ('attempt' in event) {
    const own = past.filter((one): one is OfRun => 'attempt' in one && one.job === event.job)
    return 'step' in event ? stepRule(event, own, kills) : attemptRule(event, own, kills)
  }
  if (event.type === 'row')
    return past.some((one) => one.type === 'row' && one.job === event.job)
      ? 'a transactional step takes effect once'
      : null
  if (event.type === 'rest')
    return nextInQueue(past) === undefined ? null : 'a job without an expiry waits for any time'
  if (event.type === 'took its turn' && event.entry === staleEntry)
    return 'an expired job does not run'
  if (event.type === 'took its turn')
    return event.entry === nextInQueue(past)
      ? null
      : 'a replacement keeps the place in its queue, with its own priority'
  if (event.type === 'ran in a crowd')
    return overtakingsOf(event.entry, past) > overtakingsMax
      ? 'a ready job is overtaken at most twice by each other job'
      : null
  const results = past.flatMap((one) => (one.type === 'key ran' ? one.result : []))
  if (event.type === 'key ran' && results.length > kills.length)
    return 'an idempotency key runs once'
  if (event.type === 'answer' && event.call.verb === 'repeat a key')
    return results.includes(Number(event.call.answer?.result))
      ? null
      : "a repeated idempotency key leads to the first job's result"
  return null
}

/** The most runs that one job has had since this one's last. */
function overtakingsOf(entry: number, past: readonly Event[]): number {
  const runs = past.flatMap((one) => (one.type === 'ran in a crowd' ? one.entry : []))
  const since = Map.groupBy(runs.slice(runs.lastIndexOf(entry) + 1), (other) => other)
  return Math.max(0, ...[...since.values()].map(({ length }) => length))
}

function nextInQueue(past: readonly Event[]): number | undefined {
  // A map keeps the position of a key whose value is replaced.
  const queue = new Map(past.flatMap((one) => (one.type === 'lined up' ? [[one.name, one]] : [])))
  const turns = past.filter(({ type }) => type === 'took its turn').length
  return [...queue.values()].sort((a, b) => b.priority - a.priority)[turns]?.entry
}

function attemptRule(event: OfRun, own: readonly OfRun[], kills: readonly Event[]): string | null {
  if (event.type === 'end')
    return event.how === 'interrupted' && event.isLastAttempt
      ? 'a deploy does not look like the final failure'
      : null
  // A killed holder may not have stored the ending.
  if (kills.length === 0 && own.some((one) => one.type === 'end' && one.isLastAttempt))
    return 'no run follows a true isLastAttempt'
  const failures = own.filter((one) => one.type === 'end' && /failed|backed off/.test(one.how))
  return kills.length === 0 && event.attempt !== failures.length + 1
    ? 'only a failure or a crash uses an attempt'
    : null
}

function stepRule(event: OfStep, own: readonly OfRun[], kills: readonly Event[]): string | null {
  const all = own.filter((one): one is OfStep => 'step' in one && one.step === event.step)
  const past = all.slice(all.findLastIndex(({ type }) => type === 'rolled back') + 1)
  const got = past.find(({ type }) => type === 'got')
  const has = (type: OfStep['type']) =>
    past.filter((one) => one.type === type && one.value === event.value)
  if (event.type === 'got')
    return has('step returned').length > 0 && (got ?? event).value === event.value
      ? null
      : 'a step has one result'
  if (event.type === 'caught' || event.type === 'rethrown') {
    if (has('step threw').length === 0) return 'a replayed failure has its name, message and code'
    const isOwn = has('step threw').some(({ attempt }) => attempt === event.attempt)
    // A worker may be killed after it has stored that the failure stands, and before the next step.
    return isOwn || stands(event.step, own) || kills.length > 0
      ? null
      : 'the next attempt tries a failed step again'
  }
  const last = past.at(-1)
  if (event.type !== 'step began' || last === undefined) return null
  if (stands(event.step, own)) return 'a failure that another step has followed stands'
  if (got !== undefined) return 'a finished step does not run again'
  if (kills.some((kill) => kill.at > last.at && 'node' in kill && kill.node === last.node))
    return null
  if (last.type === 'step began') return 'a failed attempt waits for its running steps'
  if (last.type === 'step returned') return 'a finished step does not run again'
  const wasMoved = own.findLast((one) => one.type === 'end')?.how === 'interrupted'
  return wasMoved && last.type === 'caught' && last.attempt === event.attempt
    ? 'a deploy replays a caught failure'
    : null
}

/** Whether the handler has caught the step's failure, and has begun another step in the same run. */
function stands(step: string, own: readonly OfRun[]): boolean {
  let isCaught = false
  for (const one of own) {
    if (one.type === 'start') isCaught = false
    else if (one.type === 'caught' && one.step === step) isCaught = true
    else if (one.type === 'step began' && one.step !== step && isCaught) return true
  }
  return false
}
