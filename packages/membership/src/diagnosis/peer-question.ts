/** The diagnostic request that `nodosum doctor` and clients send over an authenticated connection, and its response. */
import type { HostPort, NodeId, Scheduler } from '@nodosum/kernel'
import { TokenBucket } from '@nodosum/kernel/internal'
import { addressOf, isDown, type PortAnswer } from '../core/member.ts'
import type { ClientGreeting, ClientRefusal } from '../driver/client-admission.ts'
import type { MembershipService } from '../driver/membership-service.ts'
import type { CheckPort } from '../ports.ts'
import { type Echo, type PingDependencies, pingUdp } from './udp-ping.ts'

/** Asks the peer to probe this port. The peer always uses the request's source IP as the host. */
interface PeerQuestion {
  readonly port: number
  /** Set if a client asks whether it may open a session. */
  readonly client?: ClientGreeting
}

export interface PeerAnswer {
  readonly nodeId: string
  readonly bootId: string
  /** The node's wall clock. */
  readonly wallMs: number
  /** Key ids, the active one first. They are not secret: every packet starts with one. */
  readonly gossipKeys: readonly string[]
  /** The reason the node has not joined; null once it has. */
  readonly waitsFor: string | null
  /** Up to 64 members, the node itself first. */
  readonly members: readonly { readonly nodeId: string; readonly address: HostPort | null }[]
  /** The source address of the request. */
  readonly asker: string
  /** The result of probing the requester's port. Null if the rate limit prevented the probe. */
  readonly back: { readonly tcp: PortAnswer; readonly udp: Echo } | null
  /** Null if the client is accepted. Absent if none has asked. */
  readonly clientRefusal?: ClientRefusal | null | undefined
}

const membersMax = 64
/** A rate limit shared by all requesters, because each probe costs packets and a connection. */
const attempts = { burst: 8, ratePerSecond: 1 }
const attemptMs = 2_000

export function encodeQuestion(question: PeerQuestion): Uint8Array {
  return Buffer.from(JSON.stringify(question))
}

export function decodeAnswer(bytes: Uint8Array): PeerAnswer {
  return JSON.parse(Buffer.from(bytes).toString()) as PeerAnswer
}

export interface PeerQuestionDependencies extends PingDependencies {
  readonly nodeId: NodeId
  readonly bootId: string
  readonly membership: MembershipService
  readonly checkPort: CheckPort
  /** The ids of this node's gossip keys, the active one first. */
  keyIds(): readonly string[]
  readonly scheduler: Scheduler
  clientRefusal(client: ClientGreeting, remoteHost: string): ClientRefusal | null
}

/** Responds to diagnostic requests from holders of a cluster certificate, and probes them in return. */
export class PeerQuestions {
  readonly #dependencies: PeerQuestionDependencies
  readonly #attempts: TokenBucket

  constructor(dependencies: PeerQuestionDependencies) {
    this.#dependencies = dependencies
    this.#attempts = new TokenBucket({ ...attempts, nowMs: dependencies.scheduler.nowMs() })
  }

  async answer(
    question: Uint8Array,
    { remote }: { readonly remote: HostPort },
  ): Promise<Uint8Array> {
    const { nodeId, bootId, keyIds, membership, scheduler } = this.#dependencies
    const { port, client } = JSON.parse(Buffer.from(question).toString()) as PeerQuestion
    const members = membership.members()
    const answer: PeerAnswer = {
      nodeId,
      bootId,
      wallMs: scheduler.wallMs(),
      gossipKeys: keyIds(),
      waitsFor: membership.waitsFor,
      members: members
        .filter(({ state }) => !isDown(state))
        .slice(0, membersMax)
        .map((member) => ({ nodeId: member.nodeId, address: addressOf(member) ?? null })),
      clientRefusal: client && this.#dependencies.clientRefusal(client, remote.host),
      asker: remote.host,
      back: await this.#reach({ host: remote.host, port }),
    }
    return Buffer.from(JSON.stringify(answer))
  }

  async #reach(asker: HostPort): Promise<PeerAnswer['back']> {
    const { scheduler, checkPort } = this.#dependencies
    const isPort = Number.isInteger(asker.port) && asker.port > 0 && asker.port <= 65_535
    if (!isPort || !this.#attempts.tryTake(scheduler.nowMs())) return null
    const [tcp, udp] = await Promise.all([
      checkPort(asker, AbortSignal.timeout(attemptMs)),
      pingUdp(asker, this.#dependencies),
    ])
    return { tcp, udp }
  }
}
