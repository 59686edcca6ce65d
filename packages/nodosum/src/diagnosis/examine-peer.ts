import { X509Certificate } from 'node:crypto'
import {
  type HostPort,
  isNodosumError,
  type NodosumError,
  type Scheduler,
  silentLogger,
  type VerifyPeer,
} from '@nodosum/kernel'
import { checkTcpPort, type PortAnswer } from '@nodosum/membership'
import { createNodeVerifier, type Identity } from '@nodosum/security'
import { ask } from '@nodosum/streams'
import { createH2Transport } from '@nodosum/transport-h2'
import { decodeAnswer, encodeQuestion, type PeerAnswer } from './peer-question.ts'
import { type Echo, type PingDependencies, pingUdp } from './udp-ping.ts'

/** The validity of a certificate according to this machine's clock. */
export type Dates = 'valid' | 'early' | 'expired'

/** The results of probing one address. */
export interface PeerFacts {
  readonly address: HostPort
  readonly port: PortAnswer
  /** The result of the UDP pings, which need the right gossip key. */
  readonly echo: Echo
  /** The result of the TLS connection, and which side rejected it. Null if the TCP port is not open. */
  readonly link: { readonly error: NodosumError | null; readonly isRefusedByPeer: boolean } | null
  readonly nodeId: string | null
  /** The validity of the peer's certificate; null if it presented no readable one. */
  readonly dates: Dates | null
  /** Null if the peer does not support diagnostic requests. */
  readonly answer: PeerAnswer | null
  /** How far the peer's clock is ahead of this machine's. */
  readonly aheadMs: number | null
}

export interface ProbeDependencies extends PingDependencies {
  readonly identity: Identity
  readonly match: 'node' | 'cluster'
  /** The `access.join` option. */
  readonly join: readonly string[] | undefined
  readonly scheduler: Scheduler
  /** The port at which peers reach this node. */
  readonly port: number
}

const connectTimeoutMs = 4_000
/** Timeout of the diagnostic request, including the time the peer spends probing this node. */
const answerTimeoutMs = 6_000

export async function examinePeer(
  address: HostPort,
  dependencies: ProbeDependencies,
): Promise<PeerFacts> {
  const port = await checkTcpPort(address, AbortSignal.timeout(connectTimeoutMs))
  // Query first: our UDP pings could open the firewall for the peer's probe, hiding a blocked port.
  const talk = port === 'open' ? await connectAndQuery(address, dependencies) : null
  const echo = await pingUdp(address, dependencies)
  const none = { link: null, nodeId: null, dates: null, answer: null, aheadMs: null }
  return { address, port, echo, ...(talk ?? none) }
}

async function connectAndQuery(
  address: HostPort,
  dependencies: ProbeDependencies,
): Promise<Omit<PeerFacts, 'address' | 'port' | 'echo'>> {
  const { identity, host, scheduler, port } = dependencies
  let dates: Dates | null = null
  const transport = createH2Transport({
    host,
    port: 0,
    credentials: identity,
    verifyPeer: verifierOf(dependencies, (seen) => {
      dates = seen
    }),
    ignoresDates: true,
    scheduler,
    logger: silentLogger,
    options: { connectTimeoutMs },
  })
  let nodeId: string | null = null
  let answer: PeerAnswer | null = null
  let aheadMs: number | null = null
  let error: NodosumError | null = null
  try {
    const connection = await transport.connect(address)
    nodeId = connection.peer.nodeId
    const question = encodeQuestion({ port })
    const timeoutMs = answerTimeoutMs
    const bytes = await ask(question, { connection, scheduler, timeoutMs })
    if (bytes !== null) {
      answer = decodeAnswer(bytes)
      aheadMs = answer.wallMs - scheduler.wallMs()
    }
  } catch (cause) {
    if (!isNodosumError(cause)) throw cause
    error = cause
  }
  await transport.close()
  const isRefusedByPeer = error?.details.remote === true
  return { link: { error, isRefusedByPeer }, nodeId, dates, answer, aheadMs }
}

/** Creates a verifier that checks everything except the validity dates, which it reports instead. */
function verifierOf(
  { cluster, match, identity, join, scheduler }: ProbeDependencies,
  saw: (dates: Dates) => void,
): VerifyPeer {
  const at = (now: () => number): VerifyPeer =>
    createNodeVerifier({ cluster, match, identity, join, now })
  const verify: VerifyPeer = (chain) => {
    const [leaf] = chain
    if (leaf === undefined) return at(() => scheduler.wallMs())(chain)
    const { validFromDate, validToDate } = new X509Certificate(leaf)
    const [fromMs, toMs] = [validFromDate.getTime(), validToDate.getTime()]
    saw(datesOf(fromMs, toMs, scheduler.wallMs()))
    // Verify at the middle of the validity period: at its start, the issuer might not be valid yet.
    return at(() => (fromMs + toMs) / 2)(chain)
  }
  return Object.assign(verify, { validatesPath: true })
}

export function datesOf(notBeforeMs: number, notAfterMs: number, wallMs: number): Dates {
  if (wallMs < notBeforeMs) return 'early'
  return wallMs > notAfterMs ? 'expired' : 'valid'
}
