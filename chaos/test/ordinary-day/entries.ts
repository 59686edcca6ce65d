/** Builds the records of a made-up day. */
import { type Finding, Judge } from '../../src/ordinary-day/judge.ts'
import type { CallKind, DayRecord, Fact, Policy } from '../../src/ordinary-day/records.ts'

export type Entry = Fact & Partial<Pick<DayRecord, 'by' | 'atMs'>>

export const id = 'a/1'
export const effect: Entry = { type: 'effect', id }
export const called = (kind: CallKind): Entry => ({
  type: 'call',
  id,
  kind,
  origin: 'outside',
  to: 'b',
})
export const made = (kind: CallKind, reply: unknown = id): Entry[] => [
  called(kind),
  { type: 'resolved', id, reply },
]
export const step = (name: string): Entry => ({ type: 'effect', id, step: name })
export const killed: Entry = { type: 'killed', by: 'b' }
export const ticks = (policy: Policy, ...seconds: number[]): Entry[] =>
  seconds.map((second) => ({ type: 'tick', policy, plannedMs: second * 1_000 }))

/** Judges the entries, after two replicas have started and handled a message. */
export function judge(entries: readonly Entry[], endMs = 10_000): Finding[] {
  const judge = new Judge()
  const start: Entry[] = [
    { type: 'serving', atMs: 0 },
    { type: 'serving', by: 'b', atMs: 0 },
    ...[...made('message'), effect].map((one) => ({ ...one, id: 'a/0' })),
  ]
  for (const entry of [...start, ...entries]) judge.add({ by: 'a', atMs: 5_000, ...entry })
  return judge.verdict(endMs)
}
