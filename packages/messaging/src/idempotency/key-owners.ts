import { hash as hashOf } from 'node:crypto'
import type { ApplicationId, ControlChannel, NodeId } from '@nodosum/kernel'
import type { NodeContext } from '../base/node-context.ts'
import { ownerInGroup } from '../routing/rendezvous.ts'
import type { Ask, Copy, KeyRoute } from '../wire/key-messages.ts'

const requestTimeoutMs = 3_000

/** After this long as an owner, a node has been given its keys, even by peers that were slow to hear of it. */
const settleMs = 30_000

/** The owners of an application's keys. A change of them makes a new object, also if they change back. */
export interface KeyView {
  readonly hash: string
  readonly owners: readonly NodeId[]
}

interface KeyOwnersDependencies extends Pick<NodeContext, 'self' | 'directory' | 'scheduler'> {
  readonly channel: ControlChannel
  /** How often this node has had to deny that it has failed. */
  refutations(): number
}

/** Knows which members own idempotency keys, and sends requests to them. */
export class KeyOwners {
  readonly #deps: KeyOwnersDependencies
  /** Bounded by `applicationsMax`. */
  readonly #views = new Map<ApplicationId, { view: KeyView; candidates: readonly NodeId[] }>()
  #sinceMs: number
  #refutations = 0

  constructor(deps: KeyOwnersDependencies) {
    this.#deps = deps
    this.#sinceMs = deps.scheduler.nowMs()
  }

  /** Call this when other nodes may have served this node's keys. */
  unsettle(): void {
    this.#sinceMs = this.#deps.scheduler.nowMs()
    this.#views.clear()
  }

  isSettled(): boolean {
    // Peers that had declared this node failed call it again before membership reports the absence.
    const refutations = this.#deps.refutations()
    if (refutations !== this.#refutations) this.unsettle()
    this.#refutations = refutations
    return this.#deps.scheduler.nowMs() - this.#sinceMs >= settleMs
  }

  viewOf(application: ApplicationId): KeyView {
    const { directory } = this.#deps
    const candidates = directory.candidates(application)
    const known = this.#views.get(application)
    if (known?.candidates === candidates) return known.view
    const boots = candidates.map((node) => this.bootOf(node)).join()
    const hash = hashOf('sha256', boots, 'base64url')
    const view = known?.view.hash === hash ? known.view : { hash, owners: candidates }
    this.#views.set(application, { view, candidates })
    return view
  }

  /** The nodes that may hold keys, including draining ones. Access rules leave out those that may not run it. */
  holders(application: ApplicationId): readonly NodeId[] {
    return this.#deps.directory.members?.(application) ?? []
  }

  ownerOf({ application, key, group }: KeyRoute, among?: readonly NodeId[]): NodeId | undefined {
    const { directory } = this.#deps
    return ownerInGroup(key, group, among ?? directory.candidates(application), directory)
  }

  /** Returns the key's owner if that is another node. */
  otherOwner(route: KeyRoute): NodeId | undefined {
    const owner = this.ownerOf(route)
    return owner === this.#deps.self ? undefined : owner
  }

  bootOf(node: NodeId): string {
    return this.#deps.directory.bootId?.(node) ?? ''
  }

  async request(peer: NodeId, message: Copy | Ask): Promise<unknown> {
    return await this.#deps.channel.request(peer, message, { timeoutMs: requestTimeoutMs })
  }
}
