/** TLS handshake code shared by TCP and byte streams. */
import { connect, type SecureContext, type TLSSocket, type TlsOptions } from 'node:tls'
import { slowHandshakeFactor } from '@nodosum/kernel/internal'
import type { TransportCredentials } from '@nodosum/transport'
import { type TlsCredentials, tlsCredentialsOf } from './credentials.ts'
import type { SessionSettings } from './http2-session.ts'
import { captureChain } from './peer-proof.ts'
import type { LinkSetup, RawSocket, TlsLink } from './tls-link.ts'

export type TlsSettings = SessionSettings & {
  readonly connectTimeoutMs: number
  /** See `VerifyPeer.validatesPath`. */
  readonly validatesPath?: boolean | undefined
}

/** The standard ALPN value, which proxies recognise. The Nodosum version is in the request path. */
const protocols = ['h2']

/**
 * TLS must not reject a bad certificate itself: Node would just disconnect, and the peer would never learn
 * why. The driver checks the verification result before any other use of the connection. Nothing bypasses
 * that check, not even NODE_TLS_REJECT_UNAUTHORIZED.
 */
const deferredVerification = { requestCert: true, rejectUnauthorized: false } as const

/** Credentials and the TLS state derived from them. */
export interface TlsContext extends TlsCredentials {
  readonly setup: LinkSetup & { readonly settings: TlsSettings }
}

/** @throws ERR_NODOSUM_CONFIG_INVALID when the credentials cannot be used */
export function createTlsContext(
  credentials: TransportCredentials,
  settings: TlsSettings,
): TlsContext {
  const made = tlsCredentialsOf(credentials, settings.validatesPath === true)
  return { ...made, setup: { settings, caPem: made.caPem } }
}

/** Starts TLS on a connected socket. */
export function secureAsDialer(raw: RawSocket, link: TlsLink, secureContext: SecureContext): void {
  const socket = connect({
    ...deferredVerification,
    socket: raw,
    secureContext,
    ALPNProtocols: protocols,
    // Nodes have no DNS names; the driver checks the name in the certificate.
    checkServerIdentity: () => undefined,
  })
  socket.on('error', link.failed)
  socket.once('secureConnect', () => link.secured(socket))
}

export function serverOptionsOf({ options, setup }: TlsContext): TlsOptions {
  return {
    ...deferredVerification,
    ...options,
    // A callback instead of a list, because it is the only access to the socket during the handshake.
    ALPNCallback(this: TLSSocket, offer) {
      captureChain(this)
      return protocols.find((protocol) => offer.protocols.includes(protocol))
    },
    // Only a backstop for orphaned sockets: the driver's connect timeout fires first.
    handshakeTimeout: setup.settings.connectTimeoutMs * (slowHandshakeFactor + 1),
  }
}
