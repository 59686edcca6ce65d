/** Checks that some order of the concurrent calls explains a history, by following every state that the model allows. */
import type { Call, Event, Violation } from './history.ts'
import { afterCall, afterEvent, isOpen, type Line, type Queue, unseenChanges } from './model.ts'
import { orderingKeys } from './plan.ts'

interface Candidate {
  readonly line: Line
  /** The calls in flight that have not taken effect yet. */
  readonly pending: readonly (Call & { id: string })[]
}

/** Returns the first violation of each line. Lines are independent, which keeps the search small. */
export function lineViolations(history: readonly Event[]): Violation[] {
  const events = history.filter(
    (event) => !('step' in event || 'family' in event || 'tenant' in event),
  )
  const names = new Set(events.flatMap((event) => lineOf(event) ?? []))
  return [...names].flatMap(
    (name) => firstViolation(events.filter((event) => (lineOf(event) ?? name) === name)) ?? [],
  )
}

function unsettled({ line, pending }: Candidate): number {
  return (
    4 * pending.length +
    line.filter(isOpen).length +
    line.filter(({ state }) => state === 'ending').length
  )
}

function lineOf(event: Event): string | undefined {
  const subject = 'call' in event ? event.call : event
  return 'id' in subject ? (orderingKeys[subject.id] ?? subject.id) : undefined
}

function firstViolation(events: readonly Event[]): Violation | null {
  const queue: Queue = { isPaused: false, isCancellingAll: false, hasSeenKill: false }
  let candidates: Candidate[] = [{ line: [], pending: [] }]
  for (const event of events) {
    if ('call' in event && event.call.answer?.is === 'rolled back') continue
    const outcomes = reachable(candidates, queue)
      .sort((a, b) => unsettled(b) - unsettled(a))
      .map((one) => advance(one, event, queue))
    candidates = outcomes.flatMap((outcome) => (typeof outcome === 'string' ? [] : outcome))
    // The last candidate is the most settled, so it has the fewest incidental objections.
    if (candidates.length === 0)
      return { rule: String(outcomes.findLast((one) => typeof one === 'string')), at: event.at }
    if (event.type === 'kill') queue.hasSeenKill = true
    if (!('call' in event)) continue
    const { verb, answer } = event.call
    if (verb === 'cancelAll') queue.isCancellingAll = event.type === 'call'
    if (verb === 'pause') queue.isPaused = event.type === 'answer' && answer?.is === 'confirmed'
    if (verb === 'resume') queue.isPaused = false
  }
  return null
}

function advance({ line, pending }: Candidate, event: Event, queue: Queue): Candidate[] | string {
  if ('call' in event && 'id' in event.call && event.call.answer !== undefined) {
    if (event.type === 'call') return [{ line, pending: [...pending, event.call] }]
    if (pending.includes(event.call)) {
      const objection = afterCall(line, event.call, event.call.answer, queue)
      return typeof objection === 'string' ? objection : []
    }
  }
  const next = afterEvent(line, event, queue)
  return typeof next === 'string' ? next : next.map((one) => ({ line: one, pending }))
}

function reachable(start: readonly Candidate[], queue: Queue): Candidate[] {
  const found = new Map<string, Candidate>()
  const visit = ({ line, pending }: Candidate): void => {
    const effects = pending
      .map((call) => {
        const next = call.answer ? afterCall(line, call, call.answer, queue) : []
        return { call, lines: typeof next === 'string' ? [] : next }
      })
      // Nothing is gained by deferring a call that changes nothing.
      .filter(({ lines }) => lines[0] !== line)
    const left = effects.map(({ call }) => call)
    const jobs = line
      .toSorted((a, b) => a.id.localeCompare(b.id))
      .map((one) =>
        isOpen(one)
          ? `${one.job}${one.state}${one.place[0]},${one.dueMs},${one.attemptsLeft}${one.hasSeenKill}${one.yieldsTo}`
          : one.job + one.state,
      )
    const key = `${jobs.join(' ')} ${left.map(({ from }) => from).join()}`
    if (found.has(key)) return
    found.set(key, { line, pending: left })
    for (const next of unseenChanges(line, queue)) visit({ line: next, pending: left })
    for (const { call, lines } of effects)
      for (const next of lines) visit({ line: next, pending: left.filter((one) => one !== call) })
  }
  for (const candidate of start) visit(candidate)
  return [...found.values()]
}
