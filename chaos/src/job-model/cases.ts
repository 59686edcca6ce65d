/** The situations that the rules are about. A run that never reaches one proves nothing about it. */
import type { Event } from './history.ts'

type Test = (event: Event, past: readonly Event[]) => boolean

const answered = (verb: string, is: RegExp) => (event: Event) =>
  event.type === 'answer' && event.call.verb === verb && is.test(String(event.call.answer?.is))

const endedWithReplacement =
  (how: string): Test =>
  (event, past) =>
    event.type === 'end' &&
    event.how === how &&
    past
      .filter(answered('replace', /added/))
      .some(
        (one) =>
          'call' in one &&
          'job' in one.call &&
          one.call.id === event.id &&
          one.call.job > event.job,
      )

const lastOf = (past: readonly Event[], job: number, type: RegExp) =>
  past.findLast((one) => 'job' in one && one.job === job && type.test(one.type))

export const cases: Readonly<Record<string, Test>> = {
  'a job is kept': answered('enqueue', /kept/),
  'a job is replaced': answered('replace', /replaced/),
  'a replacement is rolled back': answered('replace', /rolled back/),
  'a job is cancelled': answered('cancel', /true/),
  'a waiter gets a result': answered('result', /completed/),
  'a waiter gets an error': answered('result', /cancelled|dead/),
  'a job with a replacement fails': endedWithReplacement('failed'),
  'a job with a replacement backs off': endedWithReplacement('backed off'),
  'a job with a replacement postpones': endedWithReplacement('postponed'),
  'a job with a replacement polls': endedWithReplacement('polled'),
  'the copy of a failure is rethrown': (event) => event.type === 'rethrown',
  'a deploy moves a job with a replacement': endedWithReplacement('interrupted'),
  'a deploy moves a job that has caught a failure': (event, past) =>
    event.type === 'end' && event.how === 'interrupted' && !!lastOf(past, event.job, /caught/),
  'a step outlasts its failed handler': (event, past) =>
    event.type === 'step returned' && lastOf(past, event.job, /start|end/)?.type === 'end',
  'a job restarts after a kill': (event, past) =>
    event.type === 'start' && lastOf(past, event.job, /start|end/)?.type === 'start',
  'cancelAll deletes paused jobs': (event, past) =>
    answered('cancelAll', /^[1-9]/)(event) &&
    past.findLastIndex(answered('pause', /^confirmed/)) >
      past.findLastIndex(answered('resume', /./)),
  'jobs wait for more than a week': (event) => event.type === 'days passed',
  'jobs come back to a crowded queue': (event) => event.type === 'ran in a crowd',
  "an event's id is repeated": (event) => event.type === 'emitted' && event.status === 'kept',
  'a parent outlives a dead child': (event) =>
    event.type === 'parent got' && event.results.includes(null),
  'a parent outlives a kill': (event, past) =>
    event.type === 'parent got' &&
    past.findLastIndex(({ type }) => type === 'kill') >
      past.findIndex((one) => 'family' in one && one.family === event.family),
  'a tenant exhausts its rate': (event, past) =>
    event.type === 'hook delivered' &&
    past.filter((one) => one.type === event.type && one.tenant === event.tenant).length > 2,
  'a tenant is paused': (event) => event.type === 'hook refused',
  'an idempotency key is repeated': (event, past) =>
    answered('repeat a key', /./)(event) && past.some(answered('repeat a key', /./)),
}

export function casesIn(history: readonly Event[]): string[] {
  const reached = new Set<string>()
  const past: Event[] = []
  for (const event of history) {
    for (const [name, test] of Object.entries(cases)) if (test(event, past)) reached.add(name)
    past.push(event)
  }
  return [...reached]
}
