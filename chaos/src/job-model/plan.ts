/** What a history will do. fast-check shrinks towards the first of each list of choices. */
import * as fc from 'fast-check'

/** A delay or backoff that outlasts every history, so that only `runNow` ends it. */
export const hourMs = 3_600_000

/** The own ids, with their ordering keys. There are few, so that the callers collide. */
export const orderingKeys: Readonly<Record<string, string | undefined>> = {
  a: undefined,
  b: 'key',
  c: 'key',
}

export const scripts = [
  'returns',
  'has steps',
  'fails once',
  'backs off for an hour',
  'fails beside a step',
  'catches a failed step',
  'rolls back a step',
  'postpones',
  'polls',
  'tests a failure with instanceof',
  'reads isLastAttempt first',
  'dies',
] as const

/** These meet their rule only together with a replacement or a deploy, so they are drawn twice as often. */
const rarelyDecisive = [
  'catches a failed step',
  'tests a failure with instanceof',
  'postpones',
  'polls',
  'backs off for an hour',
] as const

const oneOf = fc.constantFrom
const caller = { afterMs: oneOf(0, 1, 5, 30, 100, 200), via: fc.nat(2) }
const target = {
  ...caller,
  id: oneOf(...Object.keys(orderingKeys)),
  transaction: oneOf('none', 'none', 'none', 'commit', 'rollback'),
}
const enqueue = fc.record({
  verb: oneOf('enqueue', 'replace', 'replace'),
  ...target,
  script: oneOf(...scripts, ...rarelyDecisive),
  workMs: oneOf(0, 20, 120, 120),
  delayMs: oneOf(0, 0, 0, 0, 0, 150, hourMs),
  priority: oneOf(0, 0, 5),
  attempts: oneOf(10, 10, 10, 1),
})
const lookup = fc.record({ verb: oneOf('get', 'cancel', 'result', 'runNow'), ...target })
const repeat = fc.record({ verb: oneOf('repeat a key'), ...caller })
const action = fc.oneof({ arbitrary: enqueue, weight: 7 }, { arbitrary: lookup, weight: 6 }, repeat)

/** Enqueues a backlog of jobs without own ids, and then interferes with it. */
const intervention = fc.record({
  ...caller,
  backlog: oneOf(0, 4, 4, 24),
  workMs: oneOf(0, 20, 20),
  scope: oneOf('method', 'contract'),
  leadMs: oneOf(0, 2, 5, 10, 30),
  verb: oneOf('pause', 'pause and cancelAll', 'pause and cancelAll', 'cancelAll', 'cancel each'),
})
const restart = fc.record({
  verb: oneOf('deploy', 'deploy', 'deploy', 'kill'),
  afterMs: oneOf(0, 0, 30, 150),
  /** It then waits a little for such an event, and hits the worker that has had it. */
  upon: oneOf('start', 'step began', 'step threw', 'step threw', 'end'),
})

const familyCall = fc.record({
  verb: oneOf('emit', 'start a parent', 'start a parent', 'cancel a parent'),
  afterMs: caller.afterMs,
  id: oneOf('first order', 'second order'),
  /** For each child, whether it dies. */
  deaths: fc.array(oneOf(false, false, false, true), { maxLength: 4, size: 'max' }),
})

const ratedCall = fc.record({
  afterMs: caller.afterMs,
  tenant: oneOf('north', 'north', 'south'),
  refusals: fc.array(oneOf(false, false, false, false, true), { maxLength: 4, size: 'max' }),
})

const upTo = <Item>(maxLength: number, item: fc.Arbitrary<Item>) =>
  fc.array(item, { maxLength, size: 'max' })

/** Each list runs in order, and all lists run at once. */
export const plans = fc.record({
  restarts: upTo(3, restart),
  interventions: upTo(2, intervention),
  callers: fc.tuple(upTo(14, action), upTo(14, action), upTo(14, action)),
  /** Jobs that replace each other in a paused queue with one slot. */
  lineUp: upTo(6, fc.record({ id: oneOf('x', 'y', 'z'), priority: oneOf(0, 0, 0, 5) })),
  slots: oneOf(4, 1),
  /** Jobs in a queue with one slot, each of which comes back several times. */
  crowd: upTo(5, fc.record({ how: oneOf('postpones', 'fails'), hasOwnId: fc.boolean() })),
  /** How long the line-up stays paused, on virtual time. */
  pausedDays: oneOf(0, 8),
  families: fc.tuple(upTo(4, familyCall), upTo(4, familyCall)),
  rated: upTo(3, ratedCall),
})

type ValueOf<Source> = Source extends fc.Arbitrary<infer Value> ? Value : never
export type Plan = ValueOf<typeof plans>
export type Action = ValueOf<typeof action>
export type Intervention = ValueOf<typeof intervention>
