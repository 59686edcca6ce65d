/** What `npm run bench` takes. */
import { parseArgs } from 'node:util'
import { firstRelease } from '../../chaos/src/releases.ts'

export const help: string = `npm run bench -- [options]

Measures every case, unless told otherwise. Each runs in processes of its own on this machine.

  --case NAME        Only this case and what it is compared with. May be repeated.
  --table            Only the cases of the table in benchmarks/README.md.
  --capacity         Only the cases that \`nodosum capacity\` calculates with, and writes them there. With --case
                     only that one is replaced.
  --judge            Only the cases with a goal. Fails when a goal is missed.
  --peers none       Leaves out other products.
  --baseline COMMIT  Also measures the packages of an earlier commit. --judge takes ${firstRelease} by itself.
  --rounds N         Rounds that count. The median is reported. Default: 5. Large clusters take at most 3.
  --brief            Only shows that every case runs.
  --profile          Adds a round that profiles both processes, into .nodosum/profiles.
  --json             Prints the results as JSON.
  --save             Writes the results to benchmarks/results, and the chart and the table.
`

export interface Flags {
  readonly case: readonly string[]
  readonly table: boolean
  readonly capacity: boolean
  readonly judge: boolean
  readonly peers: 'all' | 'none'
  readonly baseline?: string | undefined
  readonly rounds: number
  readonly brief: boolean
  readonly profile: boolean
  readonly json: boolean
  readonly save: boolean
  readonly help: boolean
}

/** @throws what is wrong with them */
export function flagsOf(args: readonly string[]): Flags {
  const { values } = parseArgs({
    args: [...args],
    options: {
      case: { type: 'string', multiple: true, default: [] },
      table: { type: 'boolean', default: false },
      capacity: { type: 'boolean', default: false },
      judge: { type: 'boolean', default: false },
      peers: { type: 'string', default: 'all' },
      baseline: { type: 'string' },
      rounds: { type: 'string', default: '5' },
      brief: { type: 'boolean', default: false },
      profile: { type: 'boolean', default: false },
      json: { type: 'boolean', default: false },
      save: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  const { peers } = values
  const rounds = Number(values.rounds)
  if (!Number.isInteger(rounds) || rounds < 1)
    throw new Error('--rounds takes a number of at least 1')
  if (peers !== 'all' && peers !== 'none') throw new Error('--peers takes all or none')
  return { ...values, rounds, peers }
}
