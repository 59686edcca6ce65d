import { type Clock, type ControlChannel, isNodosumError, NodosumError } from '@nodosum/kernel'
import { driftFactor } from '../core/lease-timing.ts'
import type { QuorumOptions } from '../options.ts'

/** Finds the members that keep their locks elsewhere. */
export interface ConflictDetection {
  /** The channel that such members have passed to `openQuorum`. */
  readonly channel: Pick<ControlChannel, 'request'>
  /** The other live members. One that is not known to use the store is asked once. */
  members(): readonly {
    readonly nodeId: string
    readonly bootId: string
    readonly usesStore: boolean
    /** Whether it has a shared database that this node does not have. */
    readonly hasOtherStore: boolean
  }[]
}

interface BackendGuardDependencies extends ConflictDetection {
  readonly options: QuorumOptions
  readonly scheduler: Clock
  onConflict(): void
}

/** Stops a node from using the store while a member uses voters or another store: both would grant the same lock. */
export class BackendGuard {
  readonly #dependencies: BackendGuardDependencies
  /** Whether each current member uses voters, by boot id. */
  #usesVoters = new Map<string, boolean>()
  /** Null until the first check, so that a node without locks sends nothing. */
  #survey: Promise<void> | null = null
  #isSurveying = false
  #isOutdated = true
  #voterUser: string | undefined
  #otherStoreUser: string | undefined
  #blockedUntilMs = Number.NEGATIVE_INFINITY

  constructor(dependencies: BackendGuardDependencies) {
    this.#dependencies = dependencies
  }

  /** Also repeats a survey that has failed. */
  get hasFoundConflict(): boolean {
    this.#refresh()
    return this.#hasRival
  }

  /** @throws `NO_QUORUM` unless it is certain that no member holds a lock elsewhere */
  async check(): Promise<void> {
    this.#refresh()
    await this.#survey
    if (this.#voterUser !== undefined) {
      throw blocked(
        `member ${this.#voterUser} has the voters option; set it on all nodes or on none`,
      )
    }
    if (this.#otherStoreUser !== undefined) {
      throw blocked(
        `member ${this.#otherStoreUser} has a PostgreSQL store that this node does not share; give both the same store, or use voters`,
      )
    }
    if (this.#dependencies.scheduler.nowMs() < this.#blockedUntilMs) {
      throw blocked('the leases of the previous voters or store have not expired yet')
    }
  }

  membersChanged(): void {
    this.#isOutdated = true
    if (this.#survey !== null) this.#refresh()
  }

  get #hasRival(): boolean {
    return (this.#voterUser ?? this.#otherStoreUser) !== undefined
  }

  #refresh(): void {
    if (this.#isSurveying || !this.#isOutdated) return
    this.#isSurveying = true
    this.#survey = this.#surveyUntilCurrent()
    this.#survey.catch(() => undefined)
  }

  async #surveyUntilCurrent(): Promise<void> {
    try {
      while (this.#isOutdated) await this.#surveyOnce()
    } finally {
      this.#isSurveying = false
    }
  }

  async #surveyOnce(): Promise<void> {
    const { scheduler, options, onConflict } = this.#dependencies
    this.#isOutdated = false
    const members = this.#dependencies.members()
    const found = new Map<string, boolean>()
    await Promise.allSettled(
      members.map(async ({ nodeId, bootId, usesStore }) => {
        found.set(bootId, !usesStore && (this.#usesVoters.get(bootId) ?? (await this.#ask(nodeId))))
      }),
    )
    this.#usesVoters = found
    // The last such member may have been partitioned, and still count on its leases.
    if (this.#hasRival) {
      this.#blockedUntilMs = scheduler.nowMs() + options.leaseMs * driftFactor
    }
    this.#voterUser = members.find(({ bootId }) => found.get(bootId))?.nodeId
    this.#otherStoreUser = members.find(({ hasOtherStore }) => hasOtherStore)?.nodeId
    if (this.#hasRival) onConflict()
    const silent = members.find(({ bootId }) => !found.has(bootId))
    if (silent === undefined) return
    this.#isOutdated = true
    throw blocked(`member ${silent.nodeId} may use voters, and does not respond`)
  }

  /** Every node with voters answers an empty batch of votes. */
  async #ask(nodeId: string): Promise<boolean> {
    const { channel, options } = this.#dependencies
    try {
      await channel.request(nodeId, [], { timeoutMs: options.timeoutMs })
      return true
    } catch (error) {
      if (isNodosumError(error, 'ERR_NODOSUM_NO_HANDLER')) return false
      throw error
    }
  }
}

function blocked(message: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_NO_QUORUM', message)
}
