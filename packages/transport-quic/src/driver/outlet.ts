import type { HostPort, UdpPort } from '@nodosum/transport'
import { packetBytesSafe } from '../core/packet-size.ts'
import type { SealedHandshakes } from '../ports.ts'
import { hasLongHeader } from '../wire/long-header.ts'

export interface OutletOptions {
  readonly udp: UdpPort
  /** Null when handshakes are not sealed. */
  readonly handshakes: SealedHandshakes | null
  readonly remote: HostPort
  /** The process that packets are sealed for. If null, each send looks up the member at `remote`. */
  readonly recipient: string | null
}

/**
 * Sends datagrams to one peer. Long-header packets are sealed again on every send, because the receiver
 * rejects replays. All other packets are sent unchanged.
 *
 * Handshakes are sealed because QUIC answers everybody before a handshake is complete, and this engine stores
 * what strangers send without a limit. The seal names one boot id, or a recorded handshake would open at another
 * node or after a restart. So a restarted node can be dialed only once membership has heard of it.
 */
export class Outlet {
  readonly remote: HostPort
  /**
   * True once the peer has sent a short-header packet. The peer has then finished the handshake and needs no
   * more long-header packets.
   */
  isPastHandshake = false
  readonly #udp: UdpPort
  readonly #handshakes: SealedHandshakes | null
  readonly #recipient: string | null

  constructor({ udp, handshakes, remote, recipient }: OutletOptions) {
    this.remote = remote
    this.#udp = udp
    this.#handshakes = handshakes
    this.#recipient = recipient
  }

  /**
   * Returns how many bytes the engine may put in a datagram of `packetBytes`. During the handshake this is at
   * most the safe size minus the seal, because no probe has validated the path yet.
   *
   * With the seal on top of QUIC's 1,200 bytes, the smallest IPv6 path would need two fragments, which many
   * firewalls drop.
   */
  payloadBytesFor(packetBytes: number): number {
    if (this.isPastHandshake) return packetBytes
    return Math.min(packetBytes, packetBytesSafe) - (this.#handshakes?.overheadBytes ?? 0)
  }

  send(bytes: Uint8Array): void {
    const handshakes = this.#handshakes
    if (handshakes === null || !hasLongHeader(bytes[0] as number)) {
      this.#udp.send(bytes, this.remote)
      return
    }
    const recipient = this.#recipient ?? handshakes.processAt(this.remote)
    // No member is known at this address any more, so treat the packet as lost.
    if (recipient === undefined) return
    this.#udp.send(handshakes.seal.seal(bytes, recipient), this.remote)
  }
}
