/** The cases, goals and tables of nested payloads. */
import type { Case } from '../case.ts'
import type { Goal } from '../goal.ts'
import type { CaseResult } from '../statistics.ts'
import { type Column, caseTable, figureText } from '../table.ts'
import { itemsBySize } from './orders.ts'

const payloads = {
  '64b': { items: itemsBySize['64b'], hasExtra: false, inFlight: 64 },
  '1kb': { items: itemsBySize['1kb'], hasExtra: false, inFlight: 64 },
  '1kb-extra': { items: itemsBySize['1kb'], hasExtra: true, inFlight: 64 },
  '30kb': { items: itemsBySize['30kb'], hasExtra: false, inFlight: 16 },
}
type Payload = keyof typeof payloads

const heads: Readonly<Record<Payload, string>> = {
  '64b': '64 B',
  '1kb': '1 KB',
  '1kb-extra': '1 KB with undeclared fields',
  '30kb': '30 KB',
}
const every = Object.keys(payloads) as Payload[]
const large = every.filter((one) => one !== '64b')

/** By the start of their cases' names. */
const rows: Readonly<Record<string, [title: string, subject: string, payloads: Payload[]]>> = {
  zod: ['**Nodosum**, Zod', 'orders?library=zod', every],
  'nats-zod': ['NATS, Zod', 'nats-orders?library=zod', every],
  valibot: ['**Nodosum**, Valibot', 'orders?library=valibot', large],
  'nats-valibot': ['NATS, Valibot', 'nats-orders?library=valibot', large],
  arktype: ['**Nodosum**, ArkType', 'orders?library=arktype', large],
  'nats-arktype': ['NATS, ArkType', 'nats-orders?library=arktype', large],
  dto: ["**Nodosum**, NestJS's `dto()`", 'orders?library=dto', large],
  ...Object.fromEntries(
    ['undo', 'keep', 'reload'].map((onThrow) => [
      `state-${onThrow}`,
      [
        `**Nodosum**, Zod, state with \`onThrow: '${onThrow}'\``,
        `orders?onThrow=${onThrow}`,
        ['1kb', '30kb'],
      ],
    ]),
  ),
}

export const payloadCases: readonly Case[] = Object.entries(rows).flatMap(
  ([row, [, subject, own]]) =>
    own.map(
      (payload): Case => ({
        name: `${row}-${payload}`,
        subject,
        // The cases with a floor get more rounds, and processes of their own for each size.
        group: row.endsWith('zod') ? `orders-${payload}` : 'other-orders',
        isPeer: row.startsWith('nats'),
        isVariant: `${row}-${payload}` !== 'zod-1kb',
        unit: 'µs',
        work: { kind: 'orders', ms: 500, ...payloads[payload] },
      }),
    ),
)

export const busyCases: readonly Case[] = [30, 49].flatMap((peers) =>
  ['', 'nats-'].map(
    (product): Case => ({
      name: `${product}busy-${peers}`,
      subject: `${product}orders?peers=${peers}`,
      group: `busy-${peers}`,
      isPeer: product !== '',
      isVariant: true,
      unit: 'µs',
      work: { kind: 'busy', ms: 4_000, items: itemsBySize['1kb'], perSecond: 1_200 },
    }),
  ),
)

export const deoptCase: Case = {
  name: 'deopts',
  subject: 'deopts',
  group: 'deopts',
  isPeer: false,
  isVariant: true,
  unit: 'times',
  work: { kind: 'own', count: 2_500 },
}

/** The cases that a floor compares with the baseline. */
export const casesWithFloors: readonly Case[] = [...payloadCases, ...busyCases].filter(({ name }) =>
  /^(zod-|busy-30)/.test(name),
)

const limits = {
  '64b': { atMost: 1, aim: 0.7 },
  '1kb': { atMost: 0.75, aim: 0.4 },
  '1kb-extra': { atMost: 0.9, aim: 0.5 },
  '30kb': { atMost: 0.75, aim: 0.4 },
}

export const payloadGoals: readonly Goal[] = [
  ...every.map((payload) => ({
    title: `CPU time per typed request with Zod, ${heads[payload]} ÷ baseline`,
    of: `zod-${payload}`,
    to: `baseline-zod-${payload}`,
    ...limits[payload],
  })),
  {
    title: 'CPU time per call of a busy node among 30 ÷ baseline',
    of: 'busy-30',
    to: 'baseline-busy-30',
    atMost: 0.95,
    aim: 0.7,
  },
  {
    title: 'CPU time per call of a busy node among 30 ÷ NATS',
    of: 'busy-30',
    to: 'nats-busy-30',
    atMost: Number.POSITIVE_INFINITY,
    aim: 0.75,
  },
  { title: 'the most deoptimisations of one function', of: 'deopts', atMost: 30 },
]

const median = (head: string, work: string): Column => ({
  head,
  work,
  cell: (result) => figureText(result.median),
})

export function payloadsTable(cases: readonly CaseResult[]): string {
  const titles = Object.fromEntries(Object.entries(rows).map(([row, [title]]) => [row, title]))
  return caseTable(
    cases,
    titles,
    every.map((one, at) => median(at === 0 ? `CPU per call, µs: ${heads[one]}` : heads[one], one)),
  )
}

export function busyTable(cases: readonly CaseResult[]): string {
  return caseTable(cases, { busy: '**Nodosum**', 'nats-busy': 'NATS, with half of its server' }, [
    median('CPU per call, µs: 30 peers', '30'),
    median('49 peers', '49'),
  ])
}
