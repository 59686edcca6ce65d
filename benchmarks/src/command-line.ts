/** The command line of `npm run bench`. */
import { parseArgs } from 'node:util'
import { everydayCases, everydaySubjects } from './everyday/cases.ts'
import { goalBaseline } from './goals.ts'
import { type Part, parts } from './parts.ts'
import { wholeAppCases, wholeAppSubjects } from './whole-app/cases.ts'

export const help: string = `npm run bench -- [options]

Runs every case except everyday traffic and the whole app by default, each in separate processes on this machine.

  --everyday         Only everyday traffic. --case then takes request-N, message-N or publish-N with 3, 10, 50 or
                     100 processes, or another case of src/everyday/cases.ts, such as hubs-100 or keyed-30.
                     --save adds each run to the saved ones.
  --whole-app        Only the whole app. --case then takes ${[...wholeAppCases.keys()].join(', ')};
                     the last two run only if they are named. --save adds each run to the saved ones.
  --subject NAME     Only this subject. May be repeated. With --everyday: ${everydaySubjects.join(', ')}.
                     With --whole-app: ${wholeAppSubjects.join(', ')}.
  --warm-up SECONDS  With either: the length of the cold phase. Default: the case's own.
  --seconds SECONDS  With either: the length of each warm phase. Default: 10, and 15 for the whole app.
  --render           Measures nothing; writes the pages and the capacity coefficients from the saved results.

  --case NAME        Only this case and what it is compared with. May be repeated.
  --part NAME        Only the cases of one section of benchmarks/RESULTS.md. May be repeated. With --judge, it also
                     measures the baseline. The parts:
                     ${parts.slice(0, 10).join(', ')},
                     ${parts.slice(10).join(', ')}.
  --capacity         Only the cases behind \`nodosum capacity\`; updates its constants. With --case,
                     only that one is replaced.
  --judge            Checks the goals, and fails when a floor is missed. Alone, it runs the cases of all goals.
  --peers none       Omits other products.
  --baseline COMMIT  Also measures the packages of an earlier commit. The goals default to ${goalBaseline}.
  --rounds N         Measured rounds; the median is reported. Default: 5, at most 3 for large clusters, and
                     up to 40 short ones with --judge or --part.
  --brief            Smoke test: only checks that every case runs.
  --built            Uses the existing build of the packages.
  --profile          Adds a round that profiles the Node.js processes, into .nodosum/profiles.
  --json             Prints the results as JSON.
  --save             With --part, --everyday or --whole-app: writes benchmarks/results and the pages that show them.
`

export interface Flags {
  readonly case: readonly string[]
  readonly everyday: boolean
  readonly wholeApp: boolean
  readonly subject: readonly string[]
  readonly warmUpS: number | undefined
  readonly seconds: number | undefined
  readonly render: boolean
  readonly part: readonly Part[]
  readonly capacity: boolean
  readonly judge: boolean
  readonly peers: 'all' | 'none'
  readonly baseline?: string | undefined
  readonly rounds: number | undefined
  readonly brief: boolean
  readonly built: boolean
  readonly profile: boolean
  readonly json: boolean
  readonly save: boolean
  readonly help: boolean
}

/** @throws if an argument is invalid */
export function flagsOf(args: readonly string[]): Flags {
  const { values } = parseArgs({
    args: [...args],
    options: {
      case: { type: 'string', multiple: true, default: [] },
      everyday: { type: 'boolean', default: false },
      'whole-app': { type: 'boolean', default: false },
      subject: { type: 'string', multiple: true, default: [] },
      'warm-up': { type: 'string' },
      seconds: { type: 'string' },
      render: { type: 'boolean', default: false },
      part: { type: 'string', multiple: true, default: [] },
      capacity: { type: 'boolean', default: false },
      judge: { type: 'boolean', default: false },
      peers: { type: 'string', default: 'all' },
      baseline: { type: 'string' },
      rounds: { type: 'string' },
      brief: { type: 'boolean', default: false },
      built: { type: 'boolean', default: false },
      profile: { type: 'boolean', default: false },
      json: { type: 'boolean', default: false },
      save: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  const { peers, 'whole-app': wholeApp } = values
  const rounds = countOf('--rounds', values.rounds)
  const warmUpS = countOf('--warm-up', values['warm-up'])
  const seconds = countOf('--seconds', values.seconds)
  assertKnown('subject', values.subject, wholeApp ? wholeAppSubjects : everydaySubjects)
  if (wholeApp) assertKnown('case', values.case, [...wholeAppCases.keys()])
  if (values.everyday) assertKnown('case', values.case, [...everydayCases.keys()])
  assertKnown('part', values.part, parts)
  const part = values.part as Part[]
  if (part.length > 0 && (values.everyday || values.capacity || values.case.length > 0))
    throw new Error('--part cannot be combined with --everyday, --capacity or --case')
  if (wholeApp && (values.everyday || values.capacity || part.length > 0))
    throw new Error('--whole-app cannot be combined with --everyday, --capacity or --part')
  if (values.save && (values.brief || !(values.everyday || wholeApp || part.length > 0)))
    throw new Error('--save needs --part, --everyday or --whole-app, without --brief')
  if (peers !== 'all' && peers !== 'none') throw new Error('--peers must be all or none')
  return { ...values, part, rounds, warmUpS, seconds, peers, wholeApp }
}

function countOf(flag: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  const count = Number(text)
  if (!Number.isInteger(count) || count < 1) throw new Error(`${flag} must be at least 1`)
  return count
}

function assertKnown(what: string, names: readonly string[], known: readonly string[]): void {
  const unknown = names.find((name) => !known.includes(name))
  if (unknown !== undefined)
    throw new Error(`Unknown ${what}: ${unknown}. Choose from ${known.join(', ')}`)
}
