/** What the manual promises for Ada's call in each cell. When a cell fails, suspect the product first. */
import type { EventName } from './events.ts'
import type { PlaceName } from './places.ts'
import type { Run } from './scene.ts'

export interface Outcome {
  /** How each run of the code ends, in the order of their starts. */
  readonly runs: readonly Run['end'][]
  /** `ok`, or the code of the caller's error without its prefix. */
  readonly caller: string
  /** Every report of the whole cluster, in any order. */
  readonly reports: readonly string[]
  readonly hasLostData: boolean
  /** For a job: the code that its aborted signal gives as the cause. */
  readonly cause?: string
  /** What each repeat of Ada's idempotency key gets. */
  readonly repeats?: readonly string[]
  /** Whether Bob's call fails like Ada's. */
  readonly failsBob?: boolean
}

/** A string is the reason why the cell does not apply. */
export type Cell = Outcome | string

const outcome = (runs: Outcome['runs'], caller = 'ok', ...reports: string[][]): Outcome => ({
  runs,
  caller,
  reports: reports.flat(),
  hasLostData: false,
})

const because = (cause: string, cell: Outcome): Outcome => ({ ...cell, cause })

const each = <Name extends PlaceName>(names: readonly Name[], cell: Cell) =>
  Object.fromEntries(names.map((name) => [name, cell])) as Record<Name, Cell>

const requests = ['request', 'idempotent request', 'request with a key'] as const
const enqueued = ['job', 'step', 'fallback step', "lock's holder"] as const
const jobs = [...enqueued, "event's subscriber"] as const
const unlockedJobs = ['job', 'step', 'fallback step', "event's subscriber"] as const
const adapters = ['Socket.IO', 'GraphQL', 'rate limit'] as const
const oneWay = ['message', 'subscriber', ...adapters] as const
const replying = [...requests, 'stream', 'state.use'] as const
const everywhere = [...replying, 'confirmed message', ...oneWay, ...jobs, 'tick'] as const

/** One failure of a handler. */
const failure = ['onError', 'handler.failed']
const deadLetter = ['dead-letter', 'message.dead']
const deadTick = [...deadLetter, 'schedule.failing']
const adapterFailure = ["adapter's onError"]
const unfinished = ['close.unfinished']
/** Each of the other two nodes logs it. */
const died = ['member.failed', 'member.failed']
const undisturbed = outcome(['done'])
const movedOn = outcome(['aborted', 'done'], 'ok', failure, unfinished)

const timedOut = (caller: string, dead: string[]): Outcome =>
  because('JOB_TIMEOUT', outcome(['aborted', 'aborted'], caller, failure, failure, dead))

/** Ada's and Bob's hits share a request that has no tenant. */
const uncounted = (...reports: string[][]): Outcome => ({
  ...outcome([], 'CONFIG_INVALID', ...reports),
  failsBob: true,
})

const noWait = 'the caller does not wait for the code, so it has nothing to cancel or time out'
const ownRoute = "the code is the caller's own route, whose errors never reach Nodosum"
const asyncListener = 'Socket.IO ignores the promise of a listener, which must catch its own errors'

const cancellation: Record<PlaceName, Cell> = {
  ...each([...requests, 'stream'], outcome(['aborted'], 'CANCELLED')),
  ...each(['confirmed message', 'state.use'], outcome(['done'], 'CANCELLED')),
  ...each(jobs, because('JOB_CANCELLED', outcome(['aborted'], 'JOB_CANCELLED'))),
  tick: because('JOB_CANCELLED', outcome(['aborted'])),
  ...each(oneWay, noWait),
}

const undeclaredError: Record<PlaceName, Cell> = {
  ...each(
    [...requests, 'stream', 'confirmed message'],
    outcome(['threw'], 'REMOTE_ERROR', failure),
  ),
  'state.use': outcome(['threw'], 'REMOTE_ERROR', failure),
  ...each(['message', 'subscriber'], outcome(['threw'], 'ok', failure)),
  ...each(jobs, outcome(['threw', 'threw'], 'JOB_FAILED', failure, failure, deadLetter)),
  tick: outcome(['threw', 'threw'], 'ok', failure, failure, deadTick),
  GraphQL: outcome(['threw'], 'ok', adapterFailure),
  'Socket.IO': asyncListener,
  'rate limit': ownRoute,
}

const declaredError = each(replying, outcome(['threw'], 'SOLD_OUT'))

/** The code runs once, and both repeats get `answer`. */
const repeated = (answer: string): Record<PlaceName, Cell> => ({
  ...each(everywhere, 'the call takes no idempotency key'),
  ...each([...requests, 'state.use', 'message', 'confirmed message', ...enqueued], {
    ...undisturbed,
    repeats: [answer, answer],
  }),
})

export const expectations: Record<EventName, Record<PlaceName, Cell>> = {
  cancellation,
  'timeout option': {
    ...each(requests, outcome(['aborted'], 'REQUEST_TIMEOUT', failure)),
    'state.use': outcome(['aborted'], 'REQUEST_TIMEOUT', failure),
    stream: outcome(['aborted'], 'REQUEST_TIMEOUT'),
    'confirmed message': outcome(['done'], 'DELIVERY_UNKNOWN'),
    ...each(jobs, timedOut('JOB_FAILED', deadLetter)),
    tick: timedOut('ok', deadTick),
    ...each(oneWay, noWait),
  },
  'timeout signal': {
    ...each(requests, outcome(['aborted'], 'CANCELLED', failure)),
    stream: outcome(['aborted'], 'CANCELLED'),
    // The signal ends only the caller's wait.
    ...each(['confirmed message', 'state.use', ...jobs], outcome(['done'], 'CANCELLED')),
    ...each([...oneWay, 'tick'], noWait),
  },
  'ignored timeout': {
    ...each(replying, outcome(['done'], 'REQUEST_TIMEOUT')),
    'confirmed message': outcome(['done'], 'DELIVERY_UNKNOWN'),
    ...each([...unlockedJobs, 'tick'], outcome(['done', 'done'], 'ok', failure)),
    // The second attempt times out while it waits for the lock of the first.
    "lock's holder": outcome(['done'], 'JOB_FAILED', failure, failure, deadLetter, [
      'health names the lock',
    ]),
    ...each(oneWay, noWait),
  },
  'slow code': each(everywhere, undisturbed),
  'silent node': {
    ...each(everywhere, undisturbed),
    'idempotent request': outcome(['aborted', 'done']),
  },
  retry: {
    ...undeclaredError,
    ...each(
      ['idempotent request', 'request with a key', ...jobs, 'tick'],
      outcome(['threw', 'done'], 'ok', failure),
    ),
    'state.use': outcome(['threw', 'done'], 'ok', failure),
  },
  'timeout of a retry': {
    ...each(everywhere, 'the code is never retried'),
    // Only the first error is reported: a receiver cannot tell a retry from a hedge, whose timeout would count twice.
    ...each(
      ['idempotent request', 'request with a key'],
      outcome(['threw', 'aborted'], 'REQUEST_TIMEOUT', failure),
    ),
    'state.use': outcome(['threw', 'aborted'], 'REQUEST_TIMEOUT', failure),
    ...each(jobs, outcome(['threw', 'aborted'], 'JOB_FAILED', failure, failure, deadLetter)),
    tick: outcome(['threw', 'aborted'], 'ok', failure, failure, deadTick),
  },
  'declared error': {
    ...each(everywhere, 'only requests and streams declare errors'),
    ...declaredError,
  },
  'undeclared error': undeclaredError,
  'synchronous error': {
    ...undeclaredError,
    'Socket.IO': outcome(['threw'], 'ok', adapterFailure),
  },
  'permanent error': {
    ...undeclaredError,
    ...each(jobs, outcome(['threw'], 'JOB_FAILED', failure, deadLetter)),
    tick: outcome(['threw'], 'ok', failure, deadTick),
  },
  'nested call': each(everywhere, undisturbed),
  'nested declared error': {
    ...undeclaredError,
    ...declaredError,
    // The callback may have changed its entry before the other module refused.
    'state.use': outcome(['threw'], 'SOLD_OUT'),
  },
  'nested cancellation': cancellation,
  'rejecting middleware': {
    ...each([...replying, 'confirmed message'], outcome([], 'REMOTE_ERROR', failure)),
    ...each(['message', 'subscriber'], outcome([], 'ok', failure)),
    ...each(enqueued, outcome([], 'JOB_FAILED', failure, deadLetter)),
    // It rejects the job of each subscriber.
    "event's subscriber": outcome([], 'JOB_FAILED', failure, failure, deadLetter, deadLetter),
    tick: outcome([], 'ok', failure, deadTick),
    'Socket.IO': outcome([], 'ok', failure, adapterFailure),
    // The publisher's node receives the event too, and rejects it too.
    GraphQL: outcome([], 'ok', failure, failure, adapterFailure, adapterFailure),
    'rate limit': uncounted(failure),
  },
  'rejecting outgoing middleware': {
    ...each(everywhere, outcome([], 'SUSPENDED')),
    'Socket.IO': outcome([], 'ok', adapterFailure),
    'rate limit': uncounted(),
    tick: 'ticks bypass outgoing middleware',
  },
  'context middleware': each(everywhere, undisturbed),
  drain: each(everywhere, undisturbed),
  close: {
    request: outcome(['aborted'], 'DELIVERY_UNKNOWN', failure, unfinished),
    message: outcome(['aborted'], 'ok', failure, unfinished),
    'confirmed message': outcome(['aborted'], 'DELIVERY_UNKNOWN', failure, unfinished, [
      'undelivered',
      'message.dropped',
    ]),
    stream: outcome(['aborted'], 'DELIVERY_UNKNOWN'),
    subscriber: outcome(['aborted'], 'ok', failure, ['message.dropped']),
    ...each(['idempotent request', 'request with a key'], movedOn),
    ...each(unlockedJobs, because('SHUT_DOWN', movedOn)),
    tick: outcome(['aborted', 'done'], 'ok', unfinished),
    // A closing node waits up to 5 s for its keys and locks.
    ...each(['state.use', "lock's holder"], undisturbed),
    // These have no signal, and Nodosum does not wait for them.
    ...each(adapters, undisturbed),
  },
  kill: {
    ...each(['request', 'stream'], outcome(['aborted'], 'DELIVERY_UNKNOWN', died)),
    message: outcome(['aborted'], 'ok', died),
    'confirmed message': outcome(['aborted'], 'DELIVERY_UNKNOWN', died, [
      'undelivered',
      'message.dropped',
    ]),
    subscriber: outcome(['aborted'], 'ok', died, ['message.dropped']),
    ...each(
      ['idempotent request', 'request with a key', ...jobs, 'tick'],
      outcome(['aborted', 'done'], 'ok', died),
    ),
    // The entry had no other copy.
    'state.use': { ...outcome(['aborted', 'done'], 'ok', died), hasLostData: true },
    // These have no signal. The publisher's node subscribes too, and may have missed events of the dead one.
    ...each(
      ['Socket.IO', 'GraphQL'],
      outcome(['done'], 'ok', died, ['message.dropped', 'onGap', 'topic.gap']),
    ),
    'rate limit': outcome(['done'], 'ok', died),
  },
  'scale-up': each(everywhere, undisturbed),
  'repeated key': repeated('ok'),
  'repeated key after a scale-up': repeated('ok'),
  'repeated key after a drain': repeated('ok'),
  'key repeated by another tenant': {
    ...repeated('IDEMPOTENCY_KEY_REUSED'),
    // The sender has not waited for the receiver, which logs each repeat.
    message: {
      ...outcome(['done'], 'ok', ['message.dropped', 'message.dropped']),
      repeats: ['ok', 'ok'],
    },
    // `enqueue` only stores a job. The worker that takes it finds the key in use.
    ...each(enqueued, {
      ...outcome(['done'], 'ok', deadLetter, deadLetter),
      repeats: ['JOB_FAILED', 'JOB_FAILED'],
    }),
  },
  'wider schema': {
    ...each(['request', 'idempotent request', 'message', 'confirmed message'], undisturbed),
    stream: undisturbed,
    ...each(['request with a key', 'state.use'], outcome([], 'PAYLOAD_INVALID')),
    subscriber: outcome([], 'ok', ['onGap', 'topic.gap', 'message.dropped']),
    ...each(jobs, outcome(['done'], 'ok', ['onError', 'job.unusable'])),
    ...each(['tick', ...adapters], 'the code has no input with a schema'),
  },
  reconfigure: each(everywhere, undisturbed),
}
