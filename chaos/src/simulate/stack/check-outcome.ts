import { neverRan } from '../../delivery/outcome-codes.ts'
import { type Call, describe, type OutcomeChecker, startsOf } from './stack-records.ts'

/** Allowed delay past a deadline; simulated timers are exact. */
const marginMs = 5
/** A node whose queue is full must reject a request within this time. */
const overloadMs = 100

const code = (name: string): string => `ERR_NODOSUM_${name}`

/** Capacity errors that a caller with a long timeout may get when limits are small. */
const full: ReadonlySet<string> = new Set(
  ['OVERLOAD', 'LIMIT_PENDING', 'BACKPRESSURE', 'LIMIT_STREAMS', 'CIRCUIT_OPEN'].map(code),
)

/** Checks that the outcome reported to a caller is correct, timely and permitted. */
export function checkOutcome(checker: OutcomeChecker, call: Call): void {
  const { answer, process, askedMs, timeoutMs, way } = call
  if (answer === null) return
  const nowMs = checker.log.nowMs()
  const tookMs = nowMs - askedMs
  const words = describe(call, `${answer} after ${Math.round(tookMs)} ms of ${timeoutMs}`)
  const stoodStill = process.isPaused || process.resumedMs >= askedMs
  if (way !== 'stream' && tookMs > timeoutMs + marginMs && !stoodStill) {
    checker.violated('every call settles in time', words)
  }
  checkTruth(checker, call, words)
  // An idempotent call times out early when too little time is left for another attempt.
  if (answer === code('REQUEST_TIMEOUT') && tookMs < timeoutMs - 1 && !call.isIdempotent) {
    checker.violated('no call times out early', words)
  }
  const isLate = tookMs >= timeoutMs - 1
  // An earlier attempt may have timed out within its share of the deadline.
  const mayBeUnknown = call.isIdempotent || checker.mayBeUnknown(process, call.to)
  if (answer === code('DELIVERY_UNKNOWN') && !isLate && !mayBeUnknown) {
    checker.violated('only a crash or a lost session makes an outcome unknown', words)
  }
  if (answer === code('CANCELLED') && call.cancelledMs === null) {
    checker.violated('no phantom messages', words)
  }
  // A call with several candidate nodes has tried all of them.
  const isFirst = !call.isIdempotent && call.to?.length === 1
  const isQueueFull = answer === code('OVERLOAD') && call.isShed !== true
  if (isQueueFull && checker.terms.isCalm && isFirst && tookMs > overloadMs) {
    checker.violated('an overloaded node rejects immediately', words)
  }
  checkProgress(checker, call, words)
}

function checkTruth(checker: OutcomeChecker, call: Call, words: string): void {
  const { answer, way, to } = call
  const starts = startsOf(call)
  const many = to?.length ?? 1
  switch (answer) {
    case 'received':
      if (starts.length < many)
        checker.violated('a message reported as delivered has started', words)
      break
    case 'handled': {
      const done = starts.filter(({ ended }) => ended === 'done')
      if (done.length < many) checker.violated('a message reported as handled has finished', words)
      break
    }
    case code('REMOTE_ERROR'):
      if (!starts.some(({ ended }) => ended === 'threw'))
        checker.violated('no phantom messages', words)
      break
    default:
      if (answer === null || !neverRan.has(answer) || starts.length === 0) return
      // For several targets, only the first failure is reported.
      if (many > 1 && way !== 'request') return
      checker.violated('a message reported as rejected never ran', words)
  }
}

/** Without faults, a call with a long timeout either succeeds or gets a capacity error. */
function checkProgress(checker: OutcomeChecker, call: Call, words: string): void {
  const { isCalm, isAmple } = checker.terms
  const { answer } = call
  if (!isCalm || !call.isPatient || call.cancelledMs !== null || answer === null) return
  if (!answer.startsWith('ERR_') || answer === code('REMOTE_ERROR')) return
  // `trySend` does not wait for a new session; it only starts opening one.
  if (call.way === 'try' && answer === code('NOT_CONNECTED')) return
  // A message's wait for its handler depends on all earlier messages.
  if (!isAmple && call.way !== 'request') return
  if (isAmple || !full.has(answer)) checker.violated('no stall without a fault', words)
}

/** Checks that a reply belongs to this request and comes from a completed handler. */
export function checkReply(checker: OutcomeChecker, call: Call, reply: unknown): void {
  const { id, messageId } = (reply ?? {}) as { id?: unknown; messageId?: unknown }
  const words = describe(call, `the reply is ${JSON.stringify(reply)}`)
  if (id !== call.job.id) return checker.violated('a reply answers its own request', words)
  const start = startsOf(call).find((each) => each.messageId === messageId)
  if (start?.ended !== 'done') checker.violated('a message reported as handled has finished', words)
}
