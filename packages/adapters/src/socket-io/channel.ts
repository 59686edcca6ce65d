import { type Node, NodosumError } from 'nodosum'
import type { WantedLabels } from '../own-traffic.ts'
import type { Reporter } from '../reporter.ts'
import { type TravelsAlone, travelsAloneOn } from './caller-headers.ts'
import { announcesMore, maySkipServers, Reassembler } from './fragments.ts'
import {
  addressedRooms,
  type Command,
  commandLabels,
  eventsTopic,
  isForAbsentRoom,
  type Labels,
  labelsOfFragment,
  type Message,
  roomLabel,
} from './messages.ts'
import { decodeRecords, encodeRecord } from './records.ts'
import { everyServer, SendQueue } from './send-queue.ts'

/** Well above the 100 nodes that topics are designed for. */
const unfinishedMax = 256

interface Receiver {
  readonly receive: (message: Message, from: string) => void
  readonly hasRoom: (nsp: string, room: string) => boolean
  readonly rooms: () => Iterable<readonly [nsp: string, room: string]>
}

interface SendOptions {
  readonly to?: string
  readonly onFailure?: (error: unknown) => void
  /** Whether the message is a `serverSideEmit` or its acknowledgement. Default: true for the former. */
  readonly isServerEvent?: boolean
}

/**
 * Carries messages between the servers of one name, on one topic. Replies use it too: they then stay in order
 * with events, and reach a draining node, which rejects direct messages.
 */
export class Channel {
  readonly ready: Promise<void>
  /** Lists the other nodes with a server of this name. */
  readonly peers: () => readonly string[]
  readonly #reporter: Reporter
  readonly #receiver: Receiver
  readonly #travelsAlone: TravelsAlone
  readonly #queue: SendQueue
  readonly #reassembler = new Reassembler()
  /** The nodes whose latest fragment announced more, from the longest silent one. */
  readonly #unfinished = new Set<string>()
  readonly #report = (error: unknown): void => this.#reporter.error(error)
  /** Null until the subscription opens. */
  #wanted: WantedLabels | null = null
  /** Set until the subscription is ready, once the node has closed, and always on a client. */
  #fixedRecipients: Promise<readonly string[]> | null

  constructor(node: Node, name: string, reporter: Reporter, receiver: Receiver) {
    this.#reporter = reporter
    this.#receiver = receiver
    this.#travelsAlone = travelsAloneOn(node, name)
    const isForThisNode = (to: string): boolean => to === everyServer || to === node.id
    const events = eventsTopic(name, {
      labelsOf: labelsOfFragment,
      narrow: (wanted) => {
        this.#wanted = wanted
        wanted.add(node.id)
        for (const [nsp, room] of receiver.rooms()) this.roomCreated(nsp, room)
      },
      onIncomingRefusal: (cause, { from, payload, key }) => {
        // Otherwise the sender's exit would look like a gap.
        this.#noteArrival(payload, from)
        if (isForThisNode((key as { to: string }).to)) reporter.incomingRefusal(cause)
      },
      onOutgoingRefusal: (cause) => reporter.outgoingRefusal(cause),
    })
    this.peers = () => node.subscribers(events)
    const subscribing = node.subscribe(
      events,
      {},
      (fragment, { key, from }) => {
        const followsMore = this.#unfinished.has(from)
        this.#noteArrival(fragment, from)
        const isNeeded = isForThisNode(key.to) && this.#receive(fragment, from)
        if (!isNeeded && maySkipServers(fragment, followsMore)) this.#wanted?.unwanted(from)
      },
      { onGap: (gap) => reporter.gap(gap) },
    )
    this.#fixedRecipients = subscribing.then(() => {
      // A client is not among the members.
      if (!node.members().some(({ nodeId }) => nodeId === node.id)) {
        const message = 'a client node receives no Socket.IO replies; make this call on a server'
        throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
      }
      this.#fixedRecipients = null
      return this.peers()
    })
    this.#fixedRecipients.catch(() => {})
    this.ready = subscribing.then(() => {})
    this.#queue = new SendQueue(this.ready.catch(this.#report), (to, fragment) =>
      // `emit` cannot wait, so waiting for one slow server would make this queue overflow for all.
      node.publish(events, { to }, fragment, { includeSelf: false, pace: 'fastest' }),
    )
    node.on('member', ({ member: { nodeId, state } }) => {
      if (state !== 'failed' && state !== 'left') return
      this.#reassembler.forget(nodeId)
      // The topic reports a failure itself, but cannot know of the events that a closing node never published.
      if (this.#unfinished.delete(nodeId) && state === 'left')
        reporter.gap({ reason: 'missed', nodes: [nodeId] })
    })
    void node.closed.then(() => {
      this.#fixedRecipients = Promise.reject(
        new NodosumError('ERR_NODOSUM_SHUT_DOWN', 'this node is closed'),
      )
      this.#fixedRecipients.catch(() => {})
    })
  }

  /** The nodes that receive a message sent now. Calls in the same synchronous run get the same result. */
  recipients(): Promise<readonly string[]> {
    return this.#fixedRecipients ?? Promise.resolve(this.peers())
  }

  roomCreated(nsp: string, room: string): void {
    const label = roomLabel(nsp, room)
    if (label !== null) this.#wanted?.add(label)
  }

  roomDeleted(nsp: string, room: string): void {
    const label = roomLabel(nsp, room)
    if (label !== null) this.#wanted?.delete(label)
  }

  /** Throws only if the message cannot be encoded. */
  send(message: Message, options?: SendOptions): void {
    this.#queue.add(
      options?.to ?? everyServer,
      encodeRecord(message),
      options?.to === undefined ? commandLabels(message) : [options.to],
      options?.onFailure ?? this.#report,
      this.#travelsAlone(options?.isServerEvent ?? message.kind === 'server-event'),
    )
  }

  /** Sends the records of an emitter on this node, whose id is `self`. Resolves when they are published. */
  async sendIncludingSelf(
    batch: Buffer,
    labels: Labels,
    self: string,
    isServerEvent: boolean,
  ): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    this.#queue.add(everyServer, batch, labels, reject, this.#travelsAlone(isServerEvent))
    // Deferred, so that a listener that emits cannot overtake the rest of the batch.
    Promise.resolve()
      .then(() => this.#deliver(batch, self))
      .catch(reject)
    void this.flushed().then(resolve)
    await promise
  }

  flushed(): Promise<void> {
    return this.#queue.flushed()
  }

  #noteArrival(fragment: unknown, from: string): void {
    this.#unfinished.delete(from)
    if (announcesMore(fragment)) this.#expectMore(from)
  }

  /** No event reports the end of a client node, so one that exits within a batch is forgotten only here. */
  #expectMore(from: string): void {
    if (this.#unfinished.add(from).size <= unfinishedMax) return
    const [silent = from] = this.#unfinished
    this.#unfinished.delete(silent)
    this.#reassembler.forget(silent)
    this.#reporter.gap({ reason: 'missed', nodes: [silent] })
  }

  /** Returns whether this server needed any of the batch. */
  #deliver(batch: Buffer, from: string): boolean {
    const { receive, hasRoom } = this.#receiver
    const messages = decodeRecords(batch, (json) => isForAbsentRoom(json, hasRoom))
    let isNeeded = false
    for (const message of messages as Iterable<Message | { kind: 'gap' }>) {
      isNeeded ||= message.kind === 'gap' || message.kind === 'reply' || this.#needs(message)
      if (message.kind === 'gap') this.#reporter.gap({ reason: 'missed', nodes: [from] })
      else receive(message, from)
    }
    return isNeeded
  }

  #needs(command: Command): boolean {
    const rooms = addressedRooms(command)
    return rooms.length === 0 || rooms.some((room) => this.#receiver.hasRoom(command.nsp, room))
  }

  /** Returns false if this server did not need the fragment. */
  #receive(fragment: unknown, from: string): boolean {
    try {
      const batch = this.#reassembler.add(from, fragment)
      return batch === null || this.#deliver(batch, from)
    } catch (error) {
      this.#reporter.error(error)
      this.#reporter.gap({ reason: 'invalid', nodes: [from] })
      return true
    }
  }
}
