import {
  type BootId,
  type ClusterName,
  type ErrorCode,
  type NodeId,
  NodosumError,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import { errorCatalog } from '@nodosum/kernel/internal'
import { Attachment } from '../core/attachment.ts'
import type { ByteStream, Connection, ConnectionCloseReason } from '../ports.ts'
import { connectionFrame, frameBytesMax, frameType } from '../wire/frame.ts'
import { FrameDecoder } from '../wire/frame-decoder.ts'
import {
  decodeHello,
  decodeReject,
  encodeHello,
  encodeReject,
  type Hello,
  type MessageLimit,
  protocolVersions,
  type Reject,
  requiredFeatures,
} from '../wire/hello.ts'

/** The identity of this process in every HELLO. */
export interface Self {
  readonly cluster: ClusterName
  readonly nodeId: NodeId
  readonly bootId: BootId
}

/** The session that a dialer proposes in its HELLO. */
export interface Offer {
  readonly expected: NodeId
  readonly attachment: number
  /** The session to resume, or a new one. */
  readonly session: string
  /** Whether the peer has confirmed this session before. */
  readonly resumes: boolean
}

/** A peer's HELLO that has passed the checks of the handshake. */
type PeerHello = Hello & { readonly messageLimit: MessageLimit }

/** A connection after its handshake. */
export interface Established {
  readonly connection: Connection
  readonly peer: Pick<
    PeerHello,
    'nodeId' | 'bootId' | 'windowBytes' | 'messageLimit' | 'keysDigest'
  >
  readonly attachment: Attachment
  /** The session that both ends agreed on. */
  readonly session: string
  readonly controlBytes: ByteStream
  /** Returns the control stream bytes received after the handshake. Call it once. */
  takeEarly(): Uint8Array[]
}

/** The session that the accepting node agrees to in its HELLO. */
export interface Accept {
  readonly session: string
  readonly resumes: boolean
}

/** Accepts or rejects the HELLO of a dialer. */
export type Decide = (hello: Hello) => Reject | Accept

export interface HandshakeOptions {
  readonly connection: Connection
  readonly self: Self
  readonly scheduler: Scheduler
  readonly timeoutMs: number
  /** The receive window of each new lane. */
  readonly windowBytes: number
  readonly messageLimit: MessageLimit
  readonly keysDigest?: (() => Hello['keysDigest']) | null
}

type ExchangeOptions = Pick<HandshakeOptions, 'connection' | 'scheduler' | 'timeoutMs'>

/** Handles a one-off query from a process that does not open a session. */
export type Answer = (question: Uint8Array, connection: Connection) => Promise<Uint8Array>

/** Reject code for a redundant connection: another one between the same two nodes is kept. */
export const duplicateCode = 'DUPLICATE'

/**
 * Runs the dialer's handshake: opens the control stream, sends HELLO, awaits HELLO and sends CONFIRM. Rejects
 * with the acceptor's reason if refused. Resolves with null if another connection between the two nodes wins.
 */
export function dialHandshake(
  options: HandshakeOptions & {
    offer: Offer
    rejected: (reject: Reject) => void
    /** Whether the dialer has got a session in the meantime that the acceptor's would replace. */
    isOvertaken: (session: string) => boolean
  },
): Promise<Established | null> {
  const { connection, self, offer } = options
  return new Promise((resolve, reject) => {
    const bytes = connection.openStream()
    const exchange = new Exchange(options, bytes, reject)
    exchange.write(frameType.hello, buildHello(options, offer))
    exchange.onFrame = (type, body) => {
      if (type === frameType.reject) {
        const refusal = decodeReject(body)
        exchange.close()
        if (refusal !== null) options.rejected(refusal)
        if (refusal?.code === duplicateCode) resolve(null)
        else reject(refusalError(refusal))
        return
      }
      const peer = readHello(type, body, options)
      if (peer instanceof NodosumError) return exchange.fail(peer)
      if (peer.nodeId !== offer.expected) {
        const message = `expected node ${offer.expected} at ${formatRemote(connection)}, found ${peer.nodeId}`
        return exchange.fail(new NodosumError('ERR_NODOSUM_IDENTITY_MISMATCH', message))
      }
      if (options.isOvertaken(peer.session)) {
        exchange.close({ reason: duplicateCode })
        return resolve(null)
      }
      exchange.write(frameType.confirm, new Uint8Array(0))
      resolve(exchange.establish(peer, peer.session, new Attachment(offer.attachment, self.nodeId)))
    }
  })
}

/**
 * Sends a one-off query, then closes the connection. No session is opened, so the caller can use the id of a
 * running node without disturbing that node's sessions.
 *
 * @returns null if the peer answers no queries
 * @throws the error that closed the connection, or `CONNECT_TIMEOUT`
 */
export function ask(question: Uint8Array, options: ExchangeOptions): Promise<Uint8Array | null> {
  return new Promise((resolve, reject) => {
    const exchange = new Exchange(options, options.connection.openStream(), reject)
    exchange.onFrame = (type, body) => {
      exchange.close()
      resolve(type === frameType.answer ? body.slice() : null)
    }
    exchange.write(frameType.question, question)
  })
}

/** Runs the acceptor's handshake. Resolves with null for a rejected dialer or a one-off query. */
export function acceptHandshake(
  options: HandshakeOptions & { decide: Decide; answer: Answer | null },
): Promise<Established | null> {
  const { connection } = options
  return new Promise((resolve, reject) => {
    let peer: PeerHello | null = null
    let session = ''
    const timer = options.scheduler.after(options.timeoutMs, () => {
      connection.onStream = null
      void connection.close({ reason: 'no HELLO in time' })
      reject(timedOut(`no HELLO from ${formatRemote(connection)}`))
    })
    connection.onClosed = (reason) => {
      timer.cancel()
      reject(lost(connection, reason))
    }
    connection.onStream = (bytes) => {
      // The connection buffers any lanes that arrive before CONFIRM.
      connection.onStream = null
      timer.cancel()
      const opened = new Exchange(options, bytes, reject)
      opened.onFrame = (type, body) => {
        if (peer !== null) {
          if (type !== frameType.confirm) return opened.fail(undecodable())
          resolve(opened.establish(peer, session, new Attachment(peer.attachment, peer.nodeId)))
          return
        }
        if (type === frameType.question && options.answer !== null) {
          return resolve(sendAnswer(opened, options.answer(body.slice(), connection)))
        }
        const hello = readHello(type, body, options)
        if (hello instanceof NodosumError) {
          opened.reject(refusalOf(hello))
          return reject(hello)
        }
        const reply = options.decide(hello)
        if ('code' in reply) {
          opened.reject(reply)
          return resolve(null)
        }
        peer = hello
        session = reply.session
        const { nodeId: expected, attachment } = hello
        const keysDigest = options.keysDigest?.()
        opened.write(
          frameType.hello,
          buildHello(options, { expected, attachment, keysDigest, ...reply }),
        )
      }
    }
  })
}

async function sendAnswer(exchange: Exchange, answer: Promise<Uint8Array>): Promise<null> {
  try {
    exchange.write(frameType.answer, await answer)
  } catch (error) {
    exchange.fail(undecodable())
    throw error
  }
  exchange.close()
  return null
}

/** Wraps the control stream during the handshake, and enforces one deadline for all steps. */
class Exchange {
  onFrame: ((type: number, body: Uint8Array) => void) | null = null
  readonly #connection: Connection
  readonly #bytes: ByteStream
  readonly #decoder: FrameDecoder
  readonly #timer: TimerHandle
  readonly #refuse: (problem: NodosumError) => void

  constructor(
    options: ExchangeOptions,
    bytes: ByteStream,
    refuse: (problem: NodosumError) => void,
  ) {
    const { connection, scheduler, timeoutMs } = options
    this.#connection = connection
    this.#bytes = bytes
    this.#refuse = refuse
    this.#decoder = new FrameDecoder({
      frameBytesMax,
      sink: {
        frame: (type, _flags, stream, sequence, chunk, start, end) => {
          if (stream !== 0 || sequence !== 0) this.fail(undecodable())
          else this.onFrame?.(type, chunk.subarray(start, end))
          return true
        },
      },
    })
    bytes.onData = (chunk) => {
      this.#decoder.push(chunk)
      if (this.#decoder.problem !== null) this.fail(undecodable())
    }
    this.#timer = scheduler.after(timeoutMs, () => {
      const remote = formatRemote(connection)
      this.fail(timedOut(`${remote} did not finish the handshake within ${timeoutMs} ms`))
    })
    connection.onClosed = (reason) => {
      this.finish()
      refuse(lost(connection, reason))
    }
  }

  write(type: number, body: Uint8Array): void {
    this.#bytes.write(connectionFrame(type, body))
  }

  reject(refusal: Reject): void {
    this.write(frameType.reject, encodeReject(refusal))
    this.close({ reason: refusal.code })
  }

  close(reason?: { reason: string }): void {
    this.finish()
    void this.#connection.close(reason)
  }

  fail(problem: NodosumError): void {
    this.#decoder.stop()
    this.close({ reason: problem.code })
    this.#refuse(problem)
  }

  finish(): void {
    this.#timer.cancel()
    this.onFrame = null
    this.#connection.onClosed = null
  }

  /** Completes the handshake. Further input is buffered for the session. */
  establish(peer: PeerHello, session: string, attachment: Attachment): Established {
    this.finish()
    this.#decoder.pause()
    return {
      connection: this.#connection,
      peer,
      attachment,
      session,
      controlBytes: this.#bytes,
      takeEarly: () => this.#decoder.takeHeld(),
    }
  }
}

function buildHello(
  { self, windowBytes, messageLimit }: HandshakeOptions,
  offer: Offer & Pick<Hello, 'keysDigest'>,
): Uint8Array {
  return encodeHello({
    versionMin: protocolVersions.min,
    versionMax: protocolVersions.max,
    features: requiredFeatures,
    ...self,
    windowBytes,
    messageLimit,
    ...offer,
  })
}

/** Decodes and validates a peer's HELLO. */
function readHello(
  type: number,
  body: Uint8Array,
  options: HandshakeOptions,
): PeerHello | NodosumError {
  const { self, connection } = options
  const hello = type === frameType.hello ? decodeHello(body) : null
  if (hello === null) return undecodable()
  const from = `${hello.nodeId} at ${formatRemote(connection)}`
  if (hello.cluster !== self.cluster) {
    return new NodosumError(
      'ERR_NODOSUM_CLUSTER_MISMATCH',
      `${from} belongs to cluster ${hello.cluster}, this node to ${self.cluster}`,
    )
  }
  if (hello.versionMin > protocolVersions.max || hello.versionMax < protocolVersions.min) {
    return new NodosumError(
      'ERR_NODOSUM_VERSION_INCOMPATIBLE',
      `${from} speaks session versions ${hello.versionMin} to ${hello.versionMax}, ` +
        `this node ${protocolVersions.min} to ${protocolVersions.max}`,
    )
  }
  const { features, messageLimit } = hello
  // Such a peer would miss topic messages, and lose calls in a drain, without an error.
  if ((features & requiredFeatures) !== requiredFeatures || messageLimit === undefined) {
    return new NodosumError(
      'ERR_NODOSUM_VERSION_INCOMPATIBLE',
      `${from} runs a release of Nodosum that is too old for ${self.nodeId}; stop it, and start it with the release of ${self.nodeId}`,
    )
  }
  const proven = connection.peer.nodeId
  if (proven !== null && proven !== hello.nodeId) {
    return new NodosumError(
      'ERR_NODOSUM_IDENTITY_MISMATCH',
      `${from} presented the certificate of ${proven}`,
    )
  }
  if (hello.expected !== self.nodeId) {
    return new NodosumError(
      'ERR_NODOSUM_IDENTITY_MISMATCH',
      `${from} expected node ${hello.expected || '(none)'}, but this node is ${self.nodeId}`,
    )
  }
  if (hello.nodeId === self.nodeId) {
    return new NodosumError(
      'ERR_NODOSUM_NODE_ID_CONFLICT',
      `another process at ${formatRemote(connection)} uses the node id ${self.nodeId}`,
    )
  }
  return { ...hello, messageLimit }
}

/** Converts an error to a REJECT for the dialer. */
export function refusalOf(problem: NodosumError): Reject {
  return { code: problem.code, message: problem.message, attachment: 0 }
}

function refusalError(refusal: Reject | null): NodosumError {
  if (refusal === null) return undecodable()
  const known = Object.hasOwn(errorCatalog, refusal.code)
  const code = known ? (refusal.code as ErrorCode) : 'ERR_NODOSUM_CONNECTION_LOST'
  const message = `the peer refused the session: ${refusal.message}`
  return new NodosumError(code, message, { details: { remote: true } })
}

function timedOut(message: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_CONNECT_TIMEOUT', message)
}

function undecodable(): NodosumError {
  return new NodosumError(
    'ERR_NODOSUM_DECODE_FAILED',
    'the peer does not speak the session protocol',
  )
}

function lost(connection: Connection, reason: ConnectionCloseReason): NodosumError {
  return (
    reason.error ??
    new NodosumError(
      'ERR_NODOSUM_CONNECTION_LOST',
      `the connection to ${formatRemote(connection)} ended during the handshake: ${reason.reason || reason.code}`,
    )
  )
}

function formatRemote(connection: Connection): string {
  return `${connection.remote.host}:${connection.remote.port}`
}
