import {
  type ByteStream,
  type NodeId,
  NodosumError,
  type PeerIdentity,
  type Scheduler,
} from '@nodosum/kernel'
import type { Tunnel } from '../ports.ts'
import {
  encodeRecord,
  frameType,
  type HubRecord,
  joinBytes,
  RecordDecoder,
} from '../wire/hub-records.ts'
import type { HubSession, SessionConnection } from './ports.ts'

/** Above this backlog, this node's own sessions wait before they write more. */
const pauseBytes = 262_144

/** Small records are joined into writes of up to this size. */
const chunkBytesMax = 65_536

export interface TrunkDependencies {
  readonly scheduler: Scheduler
  /** The backlog of all trunks of the node. */
  readonly backlog: { bytes: number }
  /** A trunk with a larger backlog is given up. */
  readonly backlogBytesMax: number
  onRecord(trunk: Trunk, record: HubRecord): void
  onInvalid(trunk: Trunk, problem: string): void
  onAwaited(trunk: Trunk): void
  onLost(trunk: Trunk): void
}

/** Carries all records between this node and one member: a tunnel in each direction on their ordinary connection. */
export class Trunk {
  readonly peer: NodeId
  /** `opening` queues records until the link to the member is there. */
  state: 'opening' | 'open' | 'lost' = 'opening'
  /** Null while the trunk is opening. */
  connection: SessionConnection | null = null
  /** The bytes that wait for the tunnel. */
  backlogBytes = 0
  /** When a record last arrived. */
  heardMs: number = Number.NEGATIVE_INFINITY
  /** When a session's data last passed. */
  usedMs: number = Number.NEGATIVE_INFINITY
  /** Whether the member has been silent since a session had to leave it. */
  isStalled = false
  /** Whether nothing has arrived since a ping passed, in which case the connection pool tests the link. */
  isAwaited = false
  readonly #deps: TrunkDependencies
  readonly #paused = new Set<Pick<ByteStream, 'onWritable'>>()
  #queue: Uint8Array[] = []
  #out: ByteStream | null = null
  #in: ByteStream | null = null
  #uriPrefix = ''
  #isBlocked = false
  #isFlushDue = false

  constructor(peer: NodeId, deps: TrunkDependencies) {
    this.peer = peer
    this.#deps = deps
  }

  /** Whether the member has opened its own tunnel. */
  get isAnswered(): boolean {
    return this.#in !== null
  }

  /**
   * Returns the identity of a member behind this hub, whose URI differs from the hub's only in the name. The hub checks
   * the certificate, and loses the member when that expires.
   */
  identityOf(nodeId: NodeId): PeerIdentity {
    return {
      nodeId,
      uri: this.#uriPrefix + nodeId,
      fingerprint: '',
      notAfterMs: Number.POSITIVE_INFINITY,
    }
  }

  /** @throws if the session has no connection, or its certificate is shared by several nodes */
  open(session: HubSession, head: Uint8Array): void {
    if (this.state !== 'opening') return
    const out = session.openTunnel(head)
    this.#out = out
    this.connection = session.attached?.connection as SessionConnection
    const { nodeId, uri } = this.connection.peer
    if (nodeId !== this.peer || !uri.endsWith(`/${nodeId}`)) {
      const message = `hubs need a certificate that names each node, but ${this.peer} presented ${uri}`
      throw new NodosumError('ERR_NODOSUM_IDENTITY_MISMATCH', message)
    }
    this.#uriPrefix = uri.slice(0, -nodeId.length)
    this.state = 'open'
    out.onWritable = () => {
      this.#isBlocked = false
      this.#flush()
    }
    out.onReset = () => this.lose()
    this.#flush()
  }

  /** Reads the tunnel that the member has opened. */
  read({ bytes, early }: Tunnel): void {
    const { scheduler, onRecord, onInvalid } = this.#deps
    const decoder = new RecordDecoder()
    const onData = (chunk: Uint8Array): void => {
      this.heardMs = scheduler.nowMs()
      this.isStalled = false
      this.isAwaited = false
      for (const record of decoder.push(chunk)) {
        if (this.state === 'lost') return
        this.#note(record)
        onRecord(this, record)
      }
      if (decoder.problem === null || this.state === 'lost') return
      onInvalid(this, decoder.problem)
      this.lose()
    }
    this.#in = bytes
    bytes.onData = onData
    bytes.onEnd = () => this.lose()
    for (const chunk of early) onData(chunk)
    bytes.onReset = () => this.lose()
  }

  send(record: HubRecord): void {
    if (this.state === 'lost') return
    const bytes = encodeRecord(record)
    this.#queue.push(bytes)
    this.#addBacklog(bytes.length)
    this.#note(record)
    if (record.frame?.type === frameType.ping) this.#await()
    if (this.#isFlushDue) return
    this.#isFlushDue = true
    // The sender has already batched its turn, so another turn of the event loop would only add latency.
    void Promise.resolve().then(() => {
      this.#isFlushDue = false
      this.#flush()
      if (this.backlogBytes > this.#deps.backlogBytesMax) this.lose()
    })
  }

  /** Returns whether a stream may write more. If not, its `onWritable` is called later. */
  hasRoom(stream: Pick<ByteStream, 'onWritable'>): boolean {
    if (this.backlogBytes <= pauseBytes) return true
    this.#paused.add(stream)
    return false
  }

  lose(): void {
    if (this.state === 'lost') return
    this.state = 'lost'
    this.#addBacklog(-this.backlogBytes)
    this.#queue = []
    this.#paused.clear()
    this.#out?.reset(0)
    this.#in?.reset(0)
    this.#deps.onLost(this)
  }

  #note({ frame }: HubRecord): void {
    if (frame !== null && frame.type <= frameType.data) this.usedMs = this.#deps.scheduler.nowMs()
  }

  #await(): void {
    this.isAwaited = true
    this.#deps.onAwaited(this)
  }

  #addBacklog(bytes: number): void {
    this.backlogBytes += bytes
    this.#deps.backlog.bytes += bytes
  }

  #flush(): void {
    let taken = 0
    const queue = this.#queue
    while (this.state === 'open' && !this.#isBlocked && taken < queue.length) {
      const first = taken
      for (let bytes = 0; taken < queue.length && bytes < chunkBytesMax; taken++)
        bytes += (queue[taken] as Uint8Array).length
      const chunk = joinBytes(queue.slice(first, taken))
      this.#addBacklog(-chunk.length)
      this.#isBlocked = this.#out?.write(chunk) !== true
    }
    queue.splice(0, taken)
    if (this.#paused.size === 0 || this.backlogBytes > pauseBytes / 2) return
    const paused = [...this.#paused]
    this.#paused.clear()
    for (const stream of paused) stream.onWritable?.()
  }
}
