import type { JobChildren } from '@nodosum/admin'
import { count } from '../format/quantities.ts'

const otherStates = [
  'running',
  'waiting',
  'delayed',
  'retrying',
  'dead',
  'cancelled',
  'unknown',
] as const

/** Says how far the children of one call have come. */
export function childrenSummary({
  count: all,
  states,
  dead,
}: JobChildren['calls'][number]): string {
  const others = otherStates.flatMap((state) => {
    const some = states[state]
    return some ? `, ${count(some)} ${state === 'unknown' ? 'without an outcome' : state}` : []
  })
  const rest =
    dead.length < (states.dead ?? 0) ? ` The first ${dead.length} dead ones are listed.` : ''
  return `${count(states.completed ?? 0)} of ${count(all)} completed${others.join('')}.${rest}`
}
