/**
 * The only module that uses @matrixai/quic, and only its quiche binding.
 *
 * The library's `QUICServer` and `QUICClient` write each message separately. On one loopback stream our driver,
 * which batches them, carries over 20 times as much (benchmark `transport-quic-oneway`). The price is that we
 * work around the engine's bugs ourselves; DUTIES.md lists them.
 */

import { X509Certificate } from 'node:crypto'
import { isError, NodosumError } from '@nodosum/kernel'
import type { TransportCredentials } from '@nodosum/transport'
import { checkCredentials, leadsToAuthority } from '@nodosum/transport/internal'
import { maxAckDelayMs } from '../core/delayed-ack.ts'
import type {
  Engine,
  EngineAcceptOptions,
  EngineConnection,
  EngineConnectionOptions,
  RetryOptions,
} from '../ports.ts'
import { isModuleNotFound, requireNative } from './require-native.ts'

/** The options that go into the engine's configuration. */
export interface EngineSettings {
  readonly idleTimeoutMs: number
  readonly streamWindowBytes: number
  readonly streamCredits: number
  /** Whether `verifyPeer` validates the whole certification path. */
  readonly isPathValidated?: boolean
}

interface QuicheConfig {
  grease(value: boolean): void
  setMaxIdleTimeout(value: number): void
  setMaxRecvUdpPayloadSize(value: number): void
  setMaxSendUdpPayloadSize(value: number): void
  setInitialMaxData(value: number): void
  setInitialMaxStreamDataBidiLocal(value: number): void
  setInitialMaxStreamDataBidiRemote(value: number): void
  setInitialMaxStreamDataUni(value: number): void
  setInitialMaxStreamsBidi(value: number): void
  setInitialMaxStreamsUni(value: number): void
  setMaxConnectionWindow(value: number): void
  setMaxStreamWindow(value: number): void
  setActiveConnectionIdLimit(value: number): void
  setMaxAckDelay(ms: number): void
  setDisableActiveMigration(value: boolean): void
  setApplicationProtosWireFormat(value: Uint8Array): void
  setCcAlgorithmName(value: string): void
  enablePacing(value: boolean): void
  enableDgram(enabled: boolean, receiveQueue: number, sendQueue: number): void
}

interface Quiche {
  Config: {
    withBoringSslCtx(
      verifyPeer: boolean,
      verifyAllowFail: boolean,
      ca: Uint8Array,
      key: Uint8Array[],
      certificate: Uint8Array[],
      signatureAlgorithms: string,
    ): QuicheConfig
  }
  Connection: {
    connect(
      serverName: null,
      id: Uint8Array,
      local: object,
      remote: object,
      config: QuicheConfig,
    ): EngineConnection
    accept(
      id: Uint8Array,
      originalId: Uint8Array | null,
      local: object,
      remote: object,
      config: QuicheConfig,
    ): EngineConnection
  }
  retry(
    sourceId: Uint8Array,
    destinationId: Uint8Array,
    retryId: Uint8Array,
    token: Uint8Array,
    version: number,
    out: Uint8Array,
  ): number
}

/** Each platform's quiche binding is a separate package with one native file. */
const packageName = `@matrixai/quic-${process.platform}-${process.arch}`
const bindingVersion = '2.0.9'
/**
 * Platforms that have a binding; matches this package's optional dependencies. For macOS and Windows, binding
 * version 1.2.12 is also allowed, because some registries have nothing newer and Yarn would then fail. That
 * version exposes the same functions over the same quiche 0.18 (tested on Linux).
 */
const platforms: ReadonlySet<string> = new Set([
  'darwin-arm64',
  'darwin-x64',
  'linux-x64',
  'win32-x64',
])

/** The ALPN identifier that both ends must offer. */
export const applicationProtocol = 'nodosum/1'

/** Covers every key type that a certificate may use. By default the engine rejects Ed25519 and P-521. */
const signatureAlgorithms = [
  ...['ecdsa_secp256r1_sha256', 'ecdsa_secp384r1_sha384', 'ecdsa_secp521r1_sha512', 'ed25519'],
  ...['rsa_pss_rsae_sha256', 'rsa_pss_rsae_sha384', 'rsa_pss_rsae_sha512'],
].join(':')

/**
 * The connection window is effectively unlimited, because the engine does not resend a lost MAX_DATA frame
 * and stream resets leak credit. Memory is bounded by stream count times stream window instead.
 */
const connectionWindowBytes = 2 ** 40
const udpPayloadBytesMax = 65_527
/** Queue length for path probes and their replies. On overflow the oldest is dropped, like a lost packet. */
const datagramQueue = 16
/** Limit on active connection ids. The RFC's minimum is enough, because ids are never rotated. */
const connectionIdLimit = 2
/** Buffer size for a Retry packet, whose ids, token and integrity tag take less than 200 bytes. */
const retryPacketBytesMax = 512

/**
 * Loads the binding and validates the credentials by building a configuration with them.
 *
 * @throws ERR_NODOSUM_TRANSPORT_UNAVAILABLE when the binding has no build for this platform;
 * ERR_NODOSUM_CONFIG_INVALID when the credentials are unusable
 */
export async function loadEngine(
  credentials: TransportCredentials,
  settings: EngineSettings,
  load: () => unknown = () => requireNative(packageName),
): Promise<Engine> {
  const quiche = await loadBinding(load)
  checkCredentials('QUIC', credentials)
  return new QuicheEngine(quiche, credentials, settings)
}

async function loadBinding(load: () => unknown): Promise<Quiche> {
  const where = `${process.platform} ${process.arch}, Node ${process.version}`
  let quiche: Quiche | undefined
  try {
    quiche = (await load()) as Quiche | undefined
  } catch (cause) {
    throw new NodosumError(
      'ERR_NODOSUM_TRANSPORT_UNAVAILABLE',
      `QUIC is not available: ${reasonOf(cause, where)}, or use transport h2`,
      { cause },
    )
  }
  if (typeof quiche?.Connection?.connect !== 'function') {
    throw new NodosumError(
      'ERR_NODOSUM_TRANSPORT_UNAVAILABLE',
      `QUIC is not available: ${packageName} on ${where} is not a quiche binding; this package needs ` +
        `version ${bindingVersion}`,
    )
  }
  return quiche
}

/** Describes why the binding did not load and how to fix it. */
function reasonOf(cause: unknown, where: string): string {
  if (!isModuleNotFound(cause)) {
    return `${packageName} does not load on ${where} (${firstLine(cause)}); run on glibc 2.34 or newer`
  }
  if (!platforms.has(`${process.platform}-${process.arch}`)) {
    return `there is no native binding for ${where}; run on Linux x64, macOS or Windows x64`
  }
  return (
    `${packageName} is not installed. Bundles do not include it: install it ` +
    `next to your bundle (npm install ${packageName}@${bindingVersion})`
  )
}

function firstLine(error: unknown): string {
  const text = isError(error) ? error.message : String(error)
  return text.split('\n', 1)[0]?.slice(0, 200) ?? ''
}

/**
 * Validates a number before it reaches the binding, which casts it to an unsigned 64-bit integer. A negative
 * value, or one of 2^62 or more, aborts the process.
 */
function checkUint(value: number, name: string): number {
  if (Number.isSafeInteger(value) && value >= 0) return value
  throw new NodosumError(
    'ERR_NODOSUM_CONFIG_INVALID',
    `${name} must be an integer from 0 to 2^53-1, got ${String(value)}`,
  )
}

class QuicheEngine implements Engine {
  readonly #quiche: Quiche
  readonly #credentials: TransportCredentials
  readonly #settings: EngineSettings
  /** Engine configurations, cached by maximum packet size. The `auto` setting needs two of them. */
  readonly #configs = new Map<number, QuicheConfig>()

  constructor(quiche: Quiche, credentials: TransportCredentials, settings: EngineSettings) {
    this.#quiche = quiche
    this.#credentials = credentials
    this.#settings = settings
    this.#configFor(1200)
  }

  dial(options: EngineConnectionOptions): EngineConnection {
    const { id, local, remote } = options
    const config = this.#configFor(options.packetBytes)
    return this.#quiche.Connection.connect(null, id, local, remote, config)
  }

  accept(options: EngineAcceptOptions): EngineConnection {
    const { id, local, remote, originalId = null } = options
    const config = this.#configFor(options.packetBytes)
    return this.#quiche.Connection.accept(id, originalId, local, remote, config)
  }

  retry({ sourceId, destinationId, retryId, token }: RetryOptions): Uint8Array {
    const out = Buffer.allocUnsafe(retryPacketBytesMax)
    const version = 1
    const length = this.#quiche.retry(sourceId, destinationId, retryId, token, version, out)
    return out.subarray(0, length)
  }

  checkChain(chainDer: readonly Uint8Array[]): void {
    // Also check with a root: the handshake may have begun under earlier credentials without one.
    if (this.#settings.isPathValidated || leadsToAuthority(chainDer, this.#credentials.caPem))
      return
    throw new NodosumError(
      'ERR_NODOSUM_CERT_UNTRUSTED',
      'the certificate of the peer was not issued by a configured CA',
    )
  }

  withCredentials(credentials: TransportCredentials): Engine {
    checkCredentials('QUIC', credentials)
    return new QuicheEngine(this.#quiche, credentials, this.#settings)
  }

  #configFor(packetBytes: number): QuicheConfig {
    const known = this.#configs.get(packetBytes)
    if (known !== undefined) return known
    const config = this.#build()
    this.#apply(config, packetBytes)
    this.#configs.set(packetBytes, config)
    return config
  }

  #build(): QuicheConfig {
    const { certificatePem, keyPem, caPem } = this.#credentials
    const bytes = (text: string): Uint8Array => Buffer.from(text, 'utf8')
    try {
      // Never call the config's `verifyPeer`: that would make the peer's certificate optional. The engine
      // rejects valid chains: those without a root, with IP name constraints, or with most forms of RSA-PSS.
      // Where its path validation may fail, `verifyPeer` or `checkChain` decides before the connection opens.
      return this.#quiche.Config.withBoringSslCtx(
        true,
        this.#settings.isPathValidated === true || hasRootlessIntermediate(caPem),
        bytes(caPem),
        [bytes(keyPem)],
        [bytes(certificatePem)],
        signatureAlgorithms,
      )
    } catch (cause) {
      throw new NodosumError(
        'ERR_NODOSUM_CONFIG_INVALID',
        `QUIC cannot use the credentials (${firstLine(cause)}): the key must be PKCS #8`,
        { cause },
      )
    }
  }

  #apply(config: QuicheConfig, packetBytes: number): void {
    const { idleTimeoutMs, streamWindowBytes, streamCredits } = this.#settings
    const window = checkUint(streamWindowBytes, 'streamWindowBytes')
    const protocol = Buffer.from(applicationProtocol, 'latin1')
    config.grease(false)
    config.setApplicationProtosWireFormat(Buffer.concat([Buffer.of(protocol.length), protocol]))
    config.setMaxIdleTimeout(checkUint(idleTimeoutMs, 'idleTimeoutMs'))
    config.setMaxRecvUdpPayloadSize(udpPayloadBytesMax)
    config.setMaxSendUdpPayloadSize(checkUint(packetBytes, 'packetBytes'))
    config.setInitialMaxData(connectionWindowBytes)
    config.setMaxConnectionWindow(connectionWindowBytes)
    config.setInitialMaxStreamDataBidiLocal(window)
    config.setInitialMaxStreamDataBidiRemote(window)
    config.setMaxStreamWindow(window)
    config.setInitialMaxStreamsBidi(checkUint(streamCredits, 'streamCredits'))
    config.setInitialMaxStreamDataUni(0)
    config.setInitialMaxStreamsUni(0)
    config.setActiveConnectionIdLimit(connectionIdLimit)
    config.setMaxAckDelay(maxAckDelayMs)
    config.setDisableActiveMigration(true)
    config.setCcAlgorithmName('cubic')
    config.enablePacing(false)
    config.enableDgram(true, datagramQueue, datagramQueue)
  }
}

const pemCertificate = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g

/**
 * Whether the bundle contains an intermediate CA without its issuer, as cert-manager's `ca.crt` does.
 * BoringSSL only accepts chains that end in a root.
 */
function hasRootlessIntermediate(caPem: string): boolean {
  const authorities = (caPem.match(pemCertificate) ?? []).map((pem) => new X509Certificate(pem))
  return authorities.some(
    (authority) => !authorities.some((issuer) => authority.checkIssued(issuer)),
  )
}
