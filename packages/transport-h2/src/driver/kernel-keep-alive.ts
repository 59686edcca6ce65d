import type { Link } from '../ports.ts'

/**
 * The silence before the kernel's first probe. Node makes it send ten, a second apart, so it gives up on a broken
 * connection 10 s later: as soon as the pool's pings would have.
 */
const probeAfterMs = { dialer: 10_000, acceptor: 15_000 }

/**
 * Agrees with the peer to leave the keep-alives to both kernels, which wake neither process. An end offers that by
 * sending the link's mark in its pings. A proxy would answer the kernel's probes itself and pass none on, but then
 * the two ends see different addresses, and so have different marks.
 */
export class KernelKeepAlive {
  isAgreed = false
  /** The payload for this end's pings, once it has made its offer. */
  offered: Uint8Array | undefined
  readonly #link: Link
  readonly #role: 'dialer' | 'acceptor'
  #peerPayload: Uint8Array | undefined

  constructor(link: Link, role: 'dialer' | 'acceptor') {
    this.#link = link
    this.#role = role
  }

  /** Returns false if the link is not a TCP socket. */
  offer(): boolean {
    this.offered ??= this.#link.mark()
    this.#compare()
    return this.offered !== undefined
  }

  pinged(payload: Uint8Array): void {
    this.#peerPayload = payload
    this.#compare()
  }

  #compare(): void {
    const [own, peers] = [this.offered, this.#peerPayload]
    if (this.isAgreed || own?.every((byte, at) => byte === peers?.[at]) !== true) return
    this.isAgreed = true
    this.#link.probeInKernel(probeAfterMs[this.#role])
  }
}
