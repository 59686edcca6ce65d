import {
  isNodosumError,
  type Logger,
  type NodeId,
  NodosumError,
  type Scheduler,
} from '@nodosum/kernel'
import { PayloadCodec } from '@nodosum/kernel/codec'
import type { TableSizes } from '@nodosum/kernel/internal'
import { copyExpiresInMs } from '@nodosum/kernel/internal'
import type { QuorumOptions } from '../options.ts'
import type {
  AtomicDependencies,
  AtomicMetadata,
  AtomicMethod,
  AtomicOptions,
  Sender,
} from '../ports.ts'
import type { Registers } from '../voters/registers.ts'
import { AtomicCoordinator, type Committed, type FrozenMember } from './atomic-coordinator.ts'
import {
  type AtomicMessage,
  type AtomicRefusal,
  type AtomicRequest,
  conclusionSchema,
  heldSchema,
  readAtomic,
  refusalSchema,
  requestSchema,
} from './atomic-messages.ts'
import { AtomicParticipant, type HeldMessage } from './atomic-participant.ts'
import { Decisions } from './decisions.ts'

interface LocalNode {
  readonly self: NodeId
  /** The boot id of this process. */
  readonly process: string
  /** The internal application that carries two-phase commit and stores undecided messages. */
  readonly application: string
  readonly registers: Pick<Registers, 'change'>
  readonly options: Pick<QuorumOptions, 'valueBytesMax' | 'pendingMax' | 'attemptMs'>
  readonly messageBytesMax: number
  readonly scheduler: Scheduler
  readonly logger: Logger
}

const deadlineMsDefault = 5_000
const deadlineMsMax = 86_400_000

/** Limits of held messages: their share of the delivery slots, and their total size. */
const heldShare = 0.1
const heldBytesMax = 4_194_304

/** How long a message is held. Decisions are kept longer, so a held message can always find its decision. */
const heldMs = 604_800_000

/** Delivery limit of a held message. It is high because each restart uses up one attempt. */
const heldDeliveriesMax = 1_000_000

/** Has room for the names and values of 32 headers. */
const decodeLimits = { depthMax: 8, itemsMax: 128 }

/**
 * Atomic broadcasts over messaging. A member stores an undecided message in its outbox, addressed to itself.
 * The handler of that message waits for the decision, also after a restart.
 */
export class AtomicBroadcasts {
  readonly #dependencies: AtomicDependencies
  readonly #node: LocalNode
  readonly #decisions: Decisions
  readonly #coordinator: AtomicCoordinator<AtomicMessage>
  readonly #participant: AtomicParticipant<AtomicMessage>
  readonly #codec: PayloadCodec

  constructor(dependencies: AtomicDependencies, node: LocalNode) {
    this.#dependencies = dependencies
    this.#node = node
    const { messaging, options } = dependencies
    const { process, registers, scheduler, logger } = node
    this.#codec = new PayloadCodec({ ...decodeLimits, bytesMax: node.messageBytesMax })
    const decisions = new Decisions(registers, scheduler, node.options.valueBytesMax, node.options)
    this.#decisions = decisions
    const application = messaging.application(this.#node.application)
    const ask = (node: string, request: AtomicRequest, leftMs: number): Promise<unknown> =>
      application.request(node, request, { timeoutMs: Math.max(1, leftMs) })
    this.#coordinator = new AtomicCoordinator<AtomicMessage>({
      decisions,
      process,
      prepare: async (member, { id, leftMs }, message) => {
        const request = { kind: 'prepare', id, bootId: member.bootId, leftMs, message } as const
        const reply = await ask(member.nodeId, request, leftMs).catch((error: unknown) => {
          throw explainNoHandler(error)
        })
        const refusal = readAtomic(refusalSchema, reply)
        if (refusal !== null) throw new NodosumError(refusal.code, refusal.message)
      },
      conclude: async (node, { id, isCommitted, leftMs }) =>
        readAtomic(
          conclusionSchema,
          await ask(node, { kind: 'conclude', id, isCommitted }, leftMs),
        ),
      scheduler,
    })
    const messagesMax = Math.max(1, Math.floor(options.deliveringMax * heldShare))
    this.#participant = new AtomicParticipant<AtomicMessage>({
      decisions,
      hold: (held) => this.#hold(held),
      wasHeld: (id) => this.#wasHeld(id),
      release: (held) => this.#release(held),
      limits: { messagesMax, bytesMax: heldBytesMax },
      scheduler,
      logger,
    })
    application.configure({ handlerConcurrencyMax: messagesMax })
    application.onRequest((payload, { from, identity }) =>
      this.#handle(readAtomic(requestSchema, payload), { from, identity }),
    )
    application.onMessage(async (payload, { from, identity }) => {
      const held = readAtomic(heldSchema, payload)
      // If another node hands over a held message, check that the node is authorized to send it.
      if (from !== node.self) this.#check(held.message, { from, identity })
      await this.#participant.resume(held)
    })
  }

  async broadcast(
    method: AtomicMethod,
    payload: unknown,
    options: AtomicOptions = {},
  ): Promise<Committed> {
    const { messaging } = this.#dependencies
    const deadlineMs = options?.deadlineMs ?? deadlineMsDefault
    return await messaging.runAtomicBroadcast(
      method,
      payload,
      { ...options, deadlineMs },
      (captured) => {
        const { application, name } = method
        const { bytes, cbor } = captured
        const message = { application, method: name, cbor, payload: bytes, ...metadataOf(captured) }
        return this.#coordinator.broadcast(
          this.#members(application, options?.to),
          message,
          deadlineMs,
        )
      },
    )
  }

  async outcomeOf(id: string): Promise<'committed' | 'aborted'> {
    // The deadline has passed, so abort the transaction if it is still open.
    const state = await this.#decisions.stateOf(String(id), true)
    return state === 'committed' ? state : 'aborted'
  }

  countTables(tables: TableSizes): void {
    this.#participant.countTables(tables)
  }

  close(): void {
    this.#participant.close()
  }

  #members(application: string, to: AtomicOptions['to']): readonly FrozenMember[] {
    const members = selectMembers(this.#dependencies.members(application), application, to)
    const { broadcastMax } = this.#dependencies.options
    if (members.length <= broadcastMax) return members
    const text = `${members.length} members run ${application} (layers.messaging.broadcastMax is ${broadcastMax})`
    throw new NodosumError('ERR_NODOSUM_LIMIT_FAN_OUT', text)
  }

  async #handle(request: AtomicRequest, sender: Sender): Promise<unknown> {
    if (request.kind === 'conclude') {
      const { id, isCommitted } = request
      return await this.#participant.conclude(id, isCommitted, sender.from)
    }
    const { id, bootId, leftMs, message } = request
    try {
      if (bootId !== this.#node.process) {
        throw new NodosumError('ERR_NODOSUM_PEER_UNKNOWN', 'the member has restarted')
      }
      this.#check(message, sender)
      const endMs = this.#node.scheduler.wallMs() + Math.min(leftMs, deadlineMsMax)
      const held = { id, coordinator: sender.from, endMs, message }
      await this.#participant.prepare(held, message.payload.length)
      return null
    } catch (error) {
      if (!isNodosumError(error)) throw error
      return { code: error.code, message: error.message } satisfies AtomicRefusal
    }
  }

  /** Throws if this node must not or cannot handle the message. */
  #check({ application, method, payload: bytes, ...rest }: AtomicMessage, sender: Sender): void {
    const { messaging, isDurable } = this.#dependencies
    messaging.checkLeftMessage(application, { method, ...sender, payload: { bytes, ...rest } })
    if (isDurable) return
    const message = 'the member has no durable store: set its option dataDirectory or store'
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
  }

  async #hold(held: HeldMessage<AtomicMessage>): Promise<void> {
    const outbox = await this.#dependencies.openOutbox()
    const { bytes, cbor } = this.#codec.encode(held)
    const call = { ...this.#localCall(cbor, null), deliveriesMax: heldDeliveriesMax }
    const pinned = { application: this.#node.application, isPinned: true }
    await outbox.keys.once({ ...pinned, key: held.id, fingerprint: 'held' }, () =>
      outbox.enqueue({ ...pinned, call, payload: bytes, expiresInMs: heldMs }),
    )
  }

  async #wasHeld(id: string): Promise<boolean> {
    const { keys } = await this.#dependencies.openOutbox()
    if (await keys.has(this.#node.application, id, this.#node.self)) return true
    // Earlier releases have stored the key unpinned.
    return await keys.has(this.#node.application, id)
  }

  async #release({ id, message }: HeldMessage<AtomicMessage>): Promise<void> {
    const { options } = this.#dependencies
    const { application, method, cbor, payload } = message
    const { deliveriesMax, expiresInMs = copyExpiresInMs } = options
    // The key prevents a second delivery if the process crashes before the held message is deleted.
    const call = { ...this.#localCall(cbor, method), deliveriesMax, idempotencyKey: id }
    const outbox = await this.#dependencies.openOutbox()
    await outbox.enqueue({
      application,
      call: { ...call, ...metadataOf(message) },
      payload,
      expiresInMs,
      isPinned: true,
      isReplacement: true,
    })
  }

  #localCall(cbor: boolean, method: string | null) {
    return { to: this.#node.self, lane: 'default', class: 'interactive', method, cbor } as const
  }
}

/** Leaves out what is not set, so that it is neither sent nor stored. */
function metadataOf({ headers = {}, correlationId }: AtomicMetadata): AtomicMetadata {
  return {
    ...(Object.keys(headers).length > 0 && { headers }),
    ...(correlationId !== undefined && { correlationId }),
  }
}

/** @throws `NO_TARGET` */
function selectMembers(
  ready: readonly FrozenMember[],
  application: string,
  to: readonly string[] | undefined,
): readonly FrozenMember[] {
  const missing = to?.find((node) => !ready.some(({ nodeId }) => nodeId === node))
  if (missing !== undefined) {
    const message = `${missing} is not a ready member that runs ${application}`
    throw new NodosumError('ERR_NODOSUM_NO_TARGET', message)
  }
  const members = ready.filter(({ nodeId }) => to?.includes(nodeId) ?? true)
  if (members.length > 0) return members
  throw new NodosumError('ERR_NODOSUM_NO_TARGET', `no ready member runs ${application}`)
}

/** Explains the `NO_HANDLER` of a member that does not support atomic broadcasts. */
function explainNoHandler(error: unknown): unknown {
  if (!isNodosumError(error, 'ERR_NODOSUM_NO_HANDLER')) return error
  const message = 'the member is still starting, or differs in the voters option'
  return new NodosumError('ERR_NODOSUM_NO_HANDLER', message, { cause: error })
}
