import type { NodeId } from '@nodosum/kernel'
import { BoundedMap } from '@nodosum/kernel/internal'
import { inRootContext } from '@nodosum/kernel/node/internal'
import type { NodeContext } from '../base/node-context.ts'
import type { Waits } from '../base/waits.ts'
import { type Answer, isKeyRecord, type KeyRoute } from '../wire/key-messages.ts'
import { idOf } from './idempotency-cache.ts'
import type { KeyCopies } from './key-copies.ts'
import type { KeyOwners, KeyView } from './key-owners.ts'

/** How many ready members are asked for one key, so that no call needs a session with every peer. */
const askedMax = 10
const lookupsMax = 10_000
const retryMs = 25
/** A member that gives no answer for this long is treated like one that has crashed. */
const patienceMs = 10_000

interface KeyLookupsDependencies extends Pick<NodeContext, 'self' | 'scheduler'> {
  readonly waits: Waits
  readonly owners: KeyOwners
  readonly copies: KeyCopies
}

/** What the peers have answered in one view. */
interface Answers {
  /** The peers that have nothing left to give, and whether they are settled. */
  readonly done: Map<NodeId, boolean>
  readonly silentSinceMs: Map<NodeId, number>
  /** Null once a lookup has ended. The sender of a returned message then sends it again. */
  readonly lookups: BoundedMap<string, Promise<void> | null>
}

/**
 * Asks the earlier owners for a key that may not have been copied yet. With rendezvous hashing, they are the
 * draining members that rank above this node, and, if this node is new, those that rank next below it.
 */
export class KeyLookups {
  readonly #deps: KeyLookupsDependencies
  readonly #answers = new WeakMap<KeyView, Answers>()

  constructor(deps: KeyLookupsDependencies) {
    this.#deps = deps
  }

  /** Returns null if the call need not wait. Call it again when the promise has resolved. */
  lookUp(route: KeyRoute, idempotencyKey: string): Promise<void> | null {
    const { owners, copies } = this.#deps
    const { application } = route
    const isSettled = owners.isSettled()
    const view = owners.viewOf(application)
    if (isSettled && owners.holders(application).length === view.owners.length) return null
    const id = idOf({ application, key: idempotencyKey })
    if (copies.find(id) !== undefined) return null
    const answers = this.#answersIn(view)
    const known = answers.lookups.get(id)
    if (known !== undefined) return known
    if (this.#nextToAsk(route, answers.done, 1).length === 0) return null
    const lookup = inRootContext(() => this.#walk(route, idempotencyKey, view)).then(() => {
      answers.lookups.setNewest(id, null)
    })
    // It rejects when the node closes, and nobody awaits it for a returned message.
    lookup.catch(() => {})
    answers.lookups.setNewest(id, lookup)
    return lookup
  }

  #answersIn(view: KeyView): Answers {
    let answers = this.#answers.get(view)
    if (answers === undefined) {
      answers = { done: new Map(), silentSinceMs: new Map(), lookups: new BoundedMap(lookupsMax) }
      this.#answers.set(view, answers)
    }
    return answers
  }

  /** @param answered the peers that do not know the key, and whether they are settled */
  #nextToAsk(route: KeyRoute, answered: ReadonlyMap<NodeId, boolean>, readyMax: number): NodeId[] {
    const { owners, self } = this.#deps
    const ready = owners.viewOf(route.application).owners
    // An earlier owner answers only once it has given up the key, which it does not for a draining node.
    if (owners.ownerOf(route) !== self) return []
    const rest = [...owners.holders(route.application)]
    const peers: NodeId[] = []
    for (let [rank, unasked] = [0, 0]; rank < askedMax && unasked < readyMax;) {
      const node = owners.ownerOf(route, rest)
      if (node === undefined) break
      rest.splice(rest.indexOf(node), 1)
      if (node === self ? owners.isSettled() : answered.get(node)) break
      if (node === self) continue
      if (!answered.has(node)) peers.push(node)
      if (!ready.includes(node)) continue
      rank += 1
      if (!answered.has(node)) unasked += 1
    }
    return peers
  }

  /** One ready member is usually enough. In a deploy the next few may be new too, and in a new cluster all are. */
  async #walk(route: KeyRoute, idempotencyKey: string, view: KeyView): Promise<void> {
    const answered = new Map(this.#answersIn(view).done)
    for (const readyMax of [1, 2, askedMax]) {
      const peers = this.#nextToAsk(route, answered, readyMax)
      const found = Promise.withResolvers<void>()
      const asked = peers.map(async (peer) => {
        const isSettled = await this.#ask(peer, route, idempotencyKey, view)
        if (isSettled === null) found.resolve()
        else answered.set(peer, isSettled)
      })
      await Promise.race([found.promise, Promise.all(asked)])
    }
  }

  /** Resolves with whether the peer is settled, or with null if the key is here or the view has changed. */
  async #ask(
    peer: NodeId,
    route: KeyRoute,
    idempotencyKey: string,
    view: KeyView,
  ): Promise<boolean | null> {
    const { owners, copies, scheduler, waits } = this.#deps
    const { application } = route
    const { done, silentSinceMs } = this.#answersIn(view)
    const id = idOf({ application, key: idempotencyKey })
    while (copies.find(id) === undefined && owners.viewOf(application) === view) {
      if (done.has(peer) || !owners.holders(application).includes(peer))
        return done.get(peer) ?? false
      const sentMs = scheduler.nowMs()
      const answer = (await owners
        .request(peer, { type: 'ask', ...route, idempotencyKey, view: view.hash })
        .catch(() => 'early')) as Answer
      if (answer === 'early') {
        const sinceMs = silentSinceMs.getOrInsert(peer, sentMs)
        if (scheduler.nowMs() - sinceMs >= patienceMs) done.set(peer, false)
      } else silentSinceMs.delete(peer)
      if (typeof answer === 'string') await waits.pause(retryMs, undefined)
      else {
        if (answer.isDone) done.set(peer, answer.isSettled)
        if (!isKeyRecord(answer.record)) return answer.isSettled
        copies.adopt(application, answer.record)
        return copies.find(id) === undefined ? answer.isSettled : null
      }
    }
    return null
  }
}
