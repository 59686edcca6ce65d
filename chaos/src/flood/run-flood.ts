import { constants, setPriority } from 'node:os'
import { join } from 'node:path'
import type { Child } from '../child.ts'
import { issueCredentials } from '../issue-credentials.ts'
import { droppedDatagrams, residentMib, watchPeak } from '../process-facts.ts'
import { ProcessHarness } from '../process-harness.ts'
import { percentile } from '../statistics.ts'
import type { FloodRound } from './flood-checks.ts'
import type {
  Attacked,
  AttackerOrder,
  EchoTimes,
  FloodKind,
  NodeOrder,
  NodeState,
} from './orders.ts'

const echoesPerSecond = 100
/** Enough to compile the hot code and to grow the heap to its working size. */
const warmUpPerSecond = 2_000

/** One flood. */
export interface FloodRun {
  readonly kind: FloodKind
  readonly packetsPerSecond: number
  readonly seconds: number
  /** Duration of the baseline measurement. */
  readonly quietSeconds: number
  /** Duration of the warm-up, which runs at a much higher request rate. */
  readonly warmUpMs: number
}

/**
 * Starts a victim, a measuring node and an attacker, runs the work, and stops them. The kind `retry` uses
 * three separate processes.
 */
export async function withFloodTargets<Result>(
  work: (flood: (run: FloodRun) => Promise<FloodRound>) => Promise<Result>,
): Promise<Result> {
  const program = join(import.meta.dirname, 'flood-node.ts')
  await using harness = new ProcessHarness<NodeOrder | AttackerOrder>(program)
  const { directory } = harness
  const start = (file: string, ...args: readonly string[]) =>
    harness.start(`${file} ${args[0]}`, args, { program: join(import.meta.dirname, file) })
  const startParties = async (
    nodeProgram: string,
    startAttacker: (victimPort: string) => Promise<Child<AttackerOrder>>,
  ): Promise<Parties> => {
    const victim = await start(nodeProgram, 'victim', directory)
    const victimPort = Number(await victim.ready)
    const peer = await start(nodeProgram, 'peer', directory, String(victimPort))
    return { victim, victimPort, peer, attacker: await startAttacker(String(victimPort)) }
  }
  const ofCluster = (): Promise<Parties> =>
    startParties('flood-node.ts', (port) => start('attacker.ts', 'attacker', directory, port))
  const ofTransport = (): Promise<Parties> =>
    startParties('transport-node.ts', (port) => start('stranger.ts', directory, port))
  let cluster: Parties | null = null
  let transport: Parties | null = null
  const partiesOf = async (kind: FloodKind): Promise<Parties> => {
    if (kind === 'retry') transport ??= await ofTransport()
    else cluster ??= await ofCluster()
    const parties = (kind === 'retry' ? transport : cluster) as Parties
    // A real attacker has its own machine, so this one gets only spare CPU time.
    setPriority(parties.attacker.pid, constants.priority.PRIORITY_LOW)
    return parties
  }
  await issueCredentials(directory, ['victim', 'peer', 'stranger'])
  return await work(async (run) => measured(run, await partiesOf(run.kind)))
}

interface Parties {
  readonly victim: Child<NodeOrder>
  readonly victimPort: number
  readonly peer: Child<NodeOrder>
  readonly attacker: Child<AttackerOrder>
}

async function measured(
  run: FloodRun,
  { victim, victimPort, peer, attacker }: Parties,
): Promise<FloodRound> {
  const { kind, packetsPerSecond, seconds, quietSeconds, warmUpMs } = run
  const measure = async (forMs: number, perSecond = echoesPerSecond): Promise<EchoTimes> =>
    (await peer.ask({ order: 'measure', ms: forMs, perSecond })) as EchoTimes
  const send = async (order: AttackerOrder): Promise<Attacked> =>
    (await attacker.ask(order)) as Attacked
  const stateOf = async (): Promise<NodeState> =>
    (await victim.ask({ order: 'state' })) as NodeState
  await measure(warmUpMs, warmUpPerSecond)

  const quietMs = quietSeconds * 1_000
  const quietPeak = watchPeak(() => residentMib(victim.pid))
  const [quiet, resting] = await Promise.all([
    measure(quietMs),
    send({ order: 'rest', ms: quietMs }),
  ])
  const quietRssMib = quietPeak.stop()
  const before = await stateOf()
  const droppedBefore = droppedDatagrams(victimPort)

  const ms = seconds * 1_000
  const floodPeak = watchPeak(() => residentMib(victim.pid))
  const [flooded, attacked] = await Promise.all([
    measure(ms),
    send({ order: 'attack', kind, packetsPerSecond, ms }),
  ])
  const floodRssMib = floodPeak.stop()
  const after = await stateOf()
  // A member receives gossip and acknowledgements without a flood, too.
  const usualToMember = (resting.toMember * (ms + 1_000)) / quietMs
  return {
    kind,
    packetsPerSecond,
    seconds,
    sent: attacked.sent,
    sentBytes: attacked.sentBytes,
    different: attacked.different,
    droppedBySystem: droppedDatagrams(victimPort) - droppedBefore,
    answersToStrangers: attacked.toStrangers,
    bytesToStrangers: attacked.bytesToStrangers,
    answersToMember: Math.max(0, Math.round(attacked.toMember - usualToMember)),
    acceptedMore: after.accepted - before.accepted,
    connectionsMore: after.connections - before.connections,
    members: after.members.length,
    requests: flooded.latenciesMs.length,
    requestsFailed: quiet.failed + flooded.failed,
    quietP99Ms: rounded(percentile(quiet.latenciesMs, 0.99)),
    floodP99Ms: rounded(percentile(flooded.latenciesMs, 0.99)),
    quietP50Ms: rounded(percentile(quiet.latenciesMs, 0.5)),
    floodP50Ms: rounded(percentile(flooded.latenciesMs, 0.5)),
    quietRssMib: rounded(quietRssMib),
    floodRssMib: rounded(floodRssMib),
    counted: difference(before.counters, after.counters),
  }
}

function rounded(value: number): number {
  return Math.round(value * 1_000) / 1_000
}

function difference(
  before: Readonly<Record<string, number>>,
  after: Readonly<Record<string, number>>,
): Record<string, number> {
  const grown = Object.entries(after).map(([name, value]): [string, number] => [
    name,
    value - (before[name] ?? 0),
  ])
  return Object.fromEntries(grown.filter(([, value]) => value !== 0))
}
