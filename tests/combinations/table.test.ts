/** Checks that the table of expectations is complete, and that the manual's table agrees with it. */
import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { type EventName, events } from './events.ts'
import { expectations, type Outcome } from './expectations.ts'
import { type PlaceName, places } from './places.ts'

describe('the expectations', () => {
  const cells = Object.values(expectations).flatMap((row) => Object.values(row))

  it('give an outcome or a reason for every event in every place', () => {
    expect(Object.keys(expectations)).toEqual(Object.keys(events))
    for (const row of Object.values(expectations))
      expect(Object.keys(row).toSorted()).toEqual(Object.keys(places).toSorted())
    expect(cells).not.toContain('')
  })

  it('accept no loss that nobody is told of', () => {
    const silent = cells.filter((cell) => {
      if (typeof cell === 'string' || cell.reports.length > 0) return false
      // A tick has no caller to tell, but the operator who stops it knows.
      const isTold = cell.caller !== 'ok' || cell.cause === 'JOB_CANCELLED'
      return cell.hasLostData || !(isTold || cell.runs.includes('done'))
    })
    expect(silent).toEqual([])
  })
})

const requests: PlaceName[] = ['request', 'idempotent request', 'request with a key']
const jobs: PlaceName[] = ['job', 'step', 'fallback step', "lock's holder", "event's subscriber"]
const errors: EventName[] = ['undeclared error', 'permanent error', 'rejecting middleware']

/** The cells that each row of the manual's table describes. */
const cellsOfRows: Record<string, [EventName[], PlaceName[]]> = {
  "The caller's `signal` cancels a request or stream.": [
    ['cancellation', 'nested cancellation'],
    [...requests, 'stream'],
  ],
  'A request times out.': [['timeout option', 'timeout signal'], requests],
  'A stream times out.': [['timeout option', 'timeout signal'], ['stream']],
  'The sender of a message stops waiting for `confirm`.': [
    ['cancellation', 'timeout option', 'timeout signal'],
    ['confirmed message'],
  ],
  "The caller's `signal` aborts during `state.use`.": [
    ['cancellation', 'timeout signal'],
    ['state.use'],
  ],
  'The other attempt of a hedged request wins.': [['silent node'], ['idempotent request']],
  'It throws a declared error.': [['declared error'], [...requests, 'stream', 'state.use']],
  'It or its middleware throws another error.': [
    errors,
    [...requests, 'stream', 'message', 'confirmed message', 'subscriber', 'state.use'],
  ],
  'A job or its middleware throws.': [errors, [...jobs, 'tick']],
  'A job reaches `handlerTimeoutMs`.': [['timeout option'], [...jobs, 'tick']],
  'A job is stopped.': [['cancellation'], [...jobs, 'tick']],
  'Its node drains, and it finishes in time.': [['drain'], Object.keys(places) as PlaceName[]],
  'Its node closes during a request or message.': [
    ['close'],
    [...requests, 'message', 'confirmed message', 'subscriber'],
  ],
  'Its node closes during a stream.': [['close'], ['stream']],
  'Its node closes during a job.': [
    ['close'],
    ['job', 'step', 'fallback step', "event's subscriber"],
  ],
}

describe("the manual's table of how a handler ends", () => {
  const page = readFileSync(new URL('../../docs/reference/delivery.md', import.meta.url), 'utf8')
  const section = page.split('\n## ').find((text) => text.startsWith('How a handler ends')) ?? ''
  const rows = section
    .split('\n')
    .filter((line) => line.startsWith('| '))
    .slice(2)
    .map((line) => line.slice(2, -2).split(' | ') as [string, string, string, string])
  const codesIn = (text: string) => new Set(text.match(/(?<=`)[A-Z_]+(?=`)/g))

  it('has exactly the rows that are checked', () => {
    expect(rows.map(([what]) => what)).toEqual(Object.keys(cellsOfRows))
  })

  it.each(rows)('is right about this: %s', (what, signal, caller, reported) => {
    const [eventNames = [], placeNames = []] = cellsOfRows[what] ?? []
    const cells = eventNames.flatMap((event) =>
      placeNames.map((place) => expectations[event][place] as Outcome),
    )
    const all = <Value>(read: (cell: Outcome) => Value | Value[]) => new Set(cells.flatMap(read))

    expect(all(({ runs }) => runs[0] === 'aborted')).toEqual(new Set([signal.startsWith('aborts')]))
    expect(all(({ cause }) => cause ?? [])).toEqual(codesIn(signal))
    const ownWords = ['ok', 'SOLD_OUT']
    expect(all((cell) => (ownWords.includes(cell.caller) ? [] : cell.caller))).toEqual(
      codesIn(caller),
    )
    const isReported = reported.startsWith('yes')
    for (const report of ['onError', 'handler.failed'])
      expect(all(({ reports }) => reports.includes(report))).toEqual(new Set([isReported]))
  })
})
