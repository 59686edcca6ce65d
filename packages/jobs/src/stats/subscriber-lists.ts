/**
 * Compares the option `subscribers` of this node with those of other processes. It reports a difference that outlasts a
 * deploy, and keeps the list in the store for clients while no member differs.
 */
import type { Clock, HealthCheck, HealthProblem, NodeId, SharedJobs } from '@nodosum/kernel'
import {
  formatAge,
  healthCheck,
  listNames,
  type MemberRecord,
  type MemberSource,
  reservedPrefix,
} from '@nodosum/kernel/internal'

/** The tag in which a member announces the digest of its subscribers. */
export const subscribersTag: string = `${reservedPrefix}subscribers`

const deployMs = 900_000
/** Another list that has stayed away this long, while this node's was in use, seems to have been replaced. */
const replacedMs = 300_000
/** A process that is no member never says that it has ended, so it is reported for this long after its last job. */
const reportedMs = 3_600_000
/** Long enough to recognize a nightly script. */
const rememberedMs = 26 * 3_600_000
const listsMax = 64
const namesMax = 10

/** The jobs that were emitted with one other list. Times are those of the emitters' clocks. */
interface Emitted {
  readonly firstMs: number
  lastMs: number
  /** When the list last came back after it seemed replaced, or else `firstMs`. */
  returnedMs: number
  /** One return is a rollback. More are a script that runs now and then. */
  returns: number
  readonly names: Set<string>
}

/** Compares this node's digest with the tags of members, and with the jobs of other emitters. */
export class SubscriberLists {
  readonly #digest: string
  readonly #clock: Clock
  readonly #startedMs: number
  readonly #members = new Map<NodeId, { readonly digest: string; readonly sinceMs: number }>()
  readonly #emitted = new Map<string, Emitted>()
  #source: MemberSource | null = null
  #agreedMs = 0
  #record: (() => Promise<void>) | null = null

  constructor(digest: string, clock: Clock) {
    this.#digest = digest
    this.#clock = clock
    this.#startedMs = clock.wallMs()
  }

  /** A difference counts from when it begins, even if nobody asks for the health until later. */
  follow(source: MemberSource): void {
    this.#source = source
    source.watch({
      changed: ({ member }) => this.#memberChanged(member),
      departed: ({ nodeId }) => this.#memberChanged(source.get(nodeId) ?? { nodeId }),
    })
  }

  /**
   * Records a server's list now, and again when the last member with another has left. So an aborted rollout leaves no
   * subscriber behind, and the servers do not overwrite each other during a deploy.
   */
  record(list: string, store: SharedJobs): Promise<void> {
    // The store repeats a write that has failed, and its polls report an outage.
    this.#record = () =>
      store.recordSubscribers(this.#members.size === 0 ? list : null).catch(() => undefined)
    return this.#record()
  }

  /** Notes a job that has the digest of its emitter. */
  sawJob(digest: string, from: string, acceptedMs: number): void {
    if (digest === this.#digest) this.#agreedMs = Math.max(this.#agreedMs, acceptedMs)
    // An earlier backlog says nothing about its emitters today, and a member is judged by its tag.
    else if (acceptedMs >= this.#startedMs && this.#source?.get(from as NodeId) === undefined)
      this.#sawOtherList(digest, from, acceptedMs)
  }

  /** @param toleratesDeploys false reports a difference at once */
  health(toleratesDeploys: boolean): HealthCheck[] {
    const toleratedMs = toleratesDeploys ? deployMs : 0
    const problems = [...this.#memberProblems(toleratedMs), ...this.#emitterProblems(toleratedMs)]
    return [healthCheck('events', `list of subscribers ${this.#digest}`, problems)]
  }

  #memberChanged({ nodeId, state, tags }: Partial<MemberRecord> & { nodeId: NodeId }): void {
    // A member without the tag can neither emit nor implement a subscriber.
    const digest = tags?.[subscribersTag] ?? this.#digest
    const agreed = this.#members.size === 0
    if (digest === this.#digest || state === 'failed' || state === 'left') {
      this.#members.delete(nodeId)
    } else {
      // The time belongs to the list, so that it outlasts members that replace each other.
      const same = [...this.#members.values()].find((other) => other.digest === digest)
      this.#members.set(nodeId, same ?? { digest, sinceMs: this.#clock.wallMs() })
    }
    if (agreed !== (this.#members.size === 0)) void this.#record?.()
  }

  #sawOtherList(digest: string, from: string, atMs: number): void {
    for (const [other, { lastMs }] of this.#emitted)
      if (atMs - lastMs > rememberedMs) this.#emitted.delete(other)
    const known = this.#emitted.get(digest)
    if (known === undefined) {
      const first = { firstMs: atMs, lastMs: atMs, returnedMs: atMs, returns: 0 }
      if (this.#emitted.size < listsMax)
        this.#emitted.set(digest, { ...first, names: new Set([from]) })
      return
    }
    if (atMs - known.lastMs > replacedMs && this.#agreedMs > known.lastMs) {
      known.returnedMs = atMs
      known.returns += 1
    }
    known.lastMs = Math.max(known.lastMs, atMs)
    known.names.delete(from)
    known.names.add(from)
    if (known.names.size > namesMax) known.names.delete(known.names.values().next().value as string)
  }

  #memberProblems(toleratedMs: number): HealthProblem[] {
    const lists = Map.groupBy(this.#members.keys(), (nodeId) => this.#members.get(nodeId))
    return [...lists].flatMap(([list, names]) => {
      if (list === undefined || this.#clock.wallMs() - list.sinceMs < toleratedMs) return []
      const who = `the list of ${listNames(names.sort())}`
      return problemOf(who, list.digest, list.sinceMs)
    })
  }

  #emitterProblems(toleratedMs: number): HealthProblem[] {
    return [...this.#emitted].flatMap(([digest, list]) => {
      const sinceMs = list.returns > 1 ? list.firstMs : list.returnedMs
      const ageMs = Math.max(0, this.#clock.wallMs() - list.lastMs)
      if (list.lastMs - sinceMs < toleratedMs || ageMs > reportedMs) return []
      const who = `the list with which ${listNames([...list.names].sort())} emitted ${formatAge(ageMs)} ago`
      return problemOf(who, digest, sinceMs)
    })
  }
}

function problemOf(list: string, digest: string, sinceMs: number): HealthProblem {
  return {
    title: 'Processes disagree about the subscribers of events',
    detail: `${list} (${digest}) differs from that of this node, so a subscriber may miss events`,
    remedy:
      'Give every node, client and job client the same option subscribers, and deploy all of them. Events that a subscriber has missed are not replayed.',
    sinceMs,
  }
}
