import type { NodeId } from '@nodosum/kernel'
import { frameType, noBytes, recordKind } from '../wire/hub-records.ts'
import type { Trunk } from './trunk.ts'

/** Asks members whether they can be reached through hubs. A probe needs neither a circuit nor a session. */
export class Probes {
  /** What to do with the first answer, by the probe's number. The sender of a probe also ends it. */
  readonly #pending = new Map<number, (via: Trunk) => void>()
  #last = 0

  /**
   * Probes through all of these hubs at once, because several may be lost together.
   *
   * @returns a function that ends the wait for an answer
   */
  send(peer: NodeId, trunks: readonly Trunk[], onAnswer: (via: Trunk) => void): () => void {
    const probe = (this.#last + 1) >>> 0
    this.#last = probe
    this.#pending.set(probe, onAnswer)
    const frame = {
      type: frameType.probe,
      circuit: probe,
      sequence: 0,
      stream: 0,
      payload: noBytes,
    }
    for (const trunk of trunks) trunk.send({ kind: recordKind.forward, name: peer, frame })
    return () => void this.#pending.delete(probe)
  }

  answered(probe: number, via: Trunk): void {
    const onAnswer = this.#pending.get(probe)
    this.#pending.delete(probe)
    onAnswer?.(via)
  }
}
