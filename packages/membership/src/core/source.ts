import type { NodeId } from '@nodosum/kernel'
import type { Packet } from '../wire/packet.ts'
import type { Update } from '../wire/update.ts'
import type { PacketAddress } from './effects.ts'
import type { Entry } from './entry.ts'

/** Maximum updates in the response to one packet. */
const answersMax = 128

/** The sender of one packet, and the updates collected for the response. */
export class Source {
  readonly nodeId: NodeId
  readonly bootTag: number
  /** The sender's entry. Undefined if its process is unknown. */
  entry: Entry | undefined
  /** Whether the packet belongs to an anti-entropy sync. Updates from a sync are not gossiped. */
  readonly isRepair: boolean
  /** Whether the sender has been sent a refusal. */
  isRefused = false
  readonly answers: Update[] = []

  readonly #from: PacketAddress
  readonly #version: number

  /** @param known the entry of the sender's node, which may belong to another process */
  constructor(from: PacketAddress, { header, body }: Packet, known: Entry | undefined) {
    this.#from = from
    this.#version = header.version
    this.nodeId = header.from
    this.bootTag = header.fromBootTag
    this.entry = known?.bootTag === header.fromBootTag ? known : undefined
    this.isRepair = body.kind === 'repair' || body.kind === 'summary' || body.kind === 'welcome'
  }

  /** The recipient of the response. */
  get address(): PacketAddress & { readonly version: number; readonly isStranger: boolean } {
    const { host, port } = this.#from
    return { host, port, version: this.#version, isStranger: this.entry === undefined }
  }

  /** Whether the sender has this node id and boot tag. */
  isProcess(nodeId: NodeId, bootTag: number): boolean {
    return nodeId === this.nodeId && bootTag === this.bootTag
  }

  answer(update: Update): void {
    if (this.answers.length < answersMax) this.answers.push(update)
  }

  /** Requests a record, or the metadata after a version. */
  ask(nodeId: NodeId, metadataAfter: number | null): void {
    this.answer({ kind: 'need', nodeId, metadataAfter })
  }
}
