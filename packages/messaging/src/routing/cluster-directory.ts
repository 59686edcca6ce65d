import type { ApplicationId, NodeId, NodosumError } from '@nodosum/kernel'
import {
  cohortTag,
  firstContactDelayMs,
  type MemberRecord,
  reservedPrefix,
} from '@nodosum/kernel/internal'
import type { Directory, Membership } from '../ports.ts'
import { stateChannelPrefix } from './state-port.ts'

/** Placeholder round-trip time for unmeasured members, so that they rank after measured ones. */
const unmeasuredMs = 1e6

/** Maximum number of members listed in an error. */
const absencesMax = 3

const generatedName = /^node-[0-9a-f]{12}$/

interface DirectoryDependencies extends Pick<Directory, 'self' | 'servers' | 'seesStrangers'> {
  readonly membership: Membership
  /** Knows the members whose certificates this node rejects, so that it cannot send to them. */
  readonly trust?: { refuses(node: NodeId): boolean; errorOf(node: NodeId): NodosumError | null }
  /** Selects the applications that this node may announce. Default: all. */
  readonly offer?: (applications: readonly ApplicationId[]) => readonly string[]
}

/** Adapts the membership view for messaging, and caches it until it changes. */
export class ClusterDirectory implements Directory {
  readonly self: NodeId
  readonly servers: Directory['servers']
  readonly seesStrangers: boolean
  client: Directory['client']
  isJoining = true
  hasOutsiders: () => boolean = () => false
  readonly #cluster: DirectoryDependencies
  readonly #membership: Membership
  #candidates = new Map<string, readonly NodeId[]>()
  #members = new Map<string, readonly NodeId[]>()
  #unreachable = new Map<string, readonly NodeId[]>()
  #bootIds: Map<string, string> | null = null
  #present: Set<string> | null = null
  #tags: Map<string, Readonly<Record<string, string>>> | null = null
  #isDraining: (node: NodeId) => boolean = () => false
  readonly #treatedAsPresent = new Map<NodeId, number>()

  constructor(cluster: DirectoryDependencies) {
    this.#cluster = cluster
    this.#membership = cluster.membership
    this.self = cluster.self
    this.servers = cluster.servers
    this.seesStrangers = cluster.seesStrangers === true
    cluster.membership.watch({ stale: () => this.changed() })
  }

  readonly absence = (node: NodeId): NodosumError | null =>
    this.#membership.heldBackError(node) ?? this.#cluster.trust?.errorOf(node) ?? null

  readonly isGone = (node: NodeId): boolean => {
    const member = this.#membership.get(node)
    return member?.state === 'failed' && member.isGone === true
  }

  readonly isDisposable = (node: NodeId): boolean => !this.#membership.hasDisk(node)

  readonly lost: Membership['lost'] = () => this.#membership.lost()

  joined(): void {
    this.isJoining = false
  }

  /** Invalidates the caches after a change in membership or trust. */
  changed(): void {
    this.#candidates = new Map()
    this.#members = new Map()
    this.#unreachable = new Map()
    this.#bootIds = null
    this.#present = null
    this.#tags = null
  }

  candidates(application: ApplicationId): readonly NodeId[] {
    return (
      this.#candidates.get(application) ??
      this.#find(this.#candidates, application, ['alive', 'suspect'])
    )
  }

  excludeDraining(isDraining: (node: NodeId) => boolean): void {
    this.#isDraining = isDraining
    this.#candidates = new Map()
  }

  members(application: ApplicationId): readonly NodeId[] {
    return (
      this.#members.get(application) ??
      this.#find(this.#members, application, ['alive', 'suspect', 'draining'])
    )
  }

  #find(
    cache: Map<string, readonly NodeId[]>,
    application: ApplicationId,
    states: readonly MemberRecord['state'][],
  ): readonly NodeId[] {
    const found = this.processes()
      .filter(
        ({ state, applications }) => states.includes(state) && applications.includes(application),
      )
      .map(({ nodeId }) => nodeId)
      .filter((nodeId) => this.#cluster.trust?.refuses(nodeId) !== true)
      .filter((nodeId) => states.includes('draining') || !this.#isDraining(nodeId))
      .sort()
    // Bounded, because messaging limits the number of applications.
    cache.set(application, found)
    return found
  }

  processes(): readonly MemberRecord[] {
    const { servers } = this
    const members = this.#membership.members()
    if (servers === undefined) return members
    return members.map((member) => ({
      ...member,
      applications: member.applications.filter((id) => servers.allows(id, member.nodeId)),
    }))
  }

  isCutOff(): boolean {
    const states = this.#membership.members().map(({ state }) => state)
    const responsive = states.filter((state) => state === 'alive' || state === 'draining').length
    return (
      states.filter((state) => state === 'suspect').length + this.#membership.missing().length >=
      responsive
    )
  }

  unreachable(application: ApplicationId): readonly NodeId[] {
    return this.#unreachable.getOrInsertComputed(application, this.#findFailed)
  }

  readonly #findFailed = (application: string): NodeId[] =>
    this.processes()
      .filter(({ state, applications }) => state === 'failed' && applications.includes(application))
      .map(({ nodeId }) => nodeId)

  recentlyFailed(application: ApplicationId): readonly NodeId[] {
    const failed = this.unreachable(application)
    const silent = this.#membership
      .silent()
      .filter(({ applications }) => applications.includes(application))
      .map(({ nodeId }) => nodeId)
      .filter((node) => this.servers?.allows(application, node) !== false)
    if (failed.length === 0) return silent
    const missing = new Set(this.#membership.missing().map(({ nodeId }) => nodeId))
    // A process with a given name is followed by another of that name.
    for (const { nodeId, isGone, hasDataDirectory } of this.#membership.members())
      if (isGone && !hasDataDirectory && !generatedName.test(nodeId)) missing.add(nodeId)
    // Also include quarantined members, because they are still running.
    const expected = failed.filter((node) => missing.has(node) || this.absence(node) !== null)
    return [...new Set([...expected, ...silent])]
  }

  bootId(node: NodeId): string | undefined {
    this.#bootIds ??= new Map(
      this.#membership.members().map(({ nodeId, bootId }) => [nodeId, bootId]),
    )
    return this.#bootIds.get(node)
  }

  firstContactDelayMs(node: NodeId): number {
    const membership = this.#membership
    return (
      firstContactDelayMs(membership.get(this.self), membership.get(node), membership.size) ?? 0
    )
  }

  absences(application: ApplicationId): readonly NodosumError[] {
    return this.processes()
      .filter(({ heldBack }) => heldBack !== undefined)
      .filter(({ applications }) => applications.includes(application))
      .slice(0, absencesMax)
      .flatMap(({ nodeId }) => this.absence(nodeId) ?? [])
  }

  isPresent(node: NodeId): boolean {
    this.#present ??= new Set(
      this.#membership
        .members()
        .filter(({ state }) => state !== 'failed' && state !== 'left')
        .map(({ nodeId }) => nodeId),
    )
    return node === this.self || this.#present.has(node) || this.#treatedAsPresent.has(node)
  }

  tags(node: NodeId): Readonly<Record<string, string>> | undefined {
    this.#tags ??= new Map(
      this.#membership.members().map(({ nodeId, tags }) => [nodeId, routingTags(tags)]),
    )
    return this.#tags.get(node)
  }

  /** Treats the peer as present regardless of membership, until the returned function is called. */
  treatAsPresent(peer: NodeId): () => void {
    this.#treatedAsPresent.set(peer, (this.#treatedAsPresent.get(peer) ?? 0) + 1)
    return () => {
      const left = (this.#treatedAsPresent.get(peer) ?? 1) - 1
      if (left > 0) this.#treatedAsPresent.set(peer, left)
      else this.#treatedAsPresent.delete(peer)
    }
  }

  /** Returns the round-trip time used for ranking. Members of other cohorts rank last. */
  rttMs(node: NodeId): number | undefined {
    if (node === this.self) return 0
    const [own, other] = [this.self, node].map((one) => this.tags(one)?.[cohortTag])
    const ms = this.#membership.rttMs(node)
    if (own === undefined) return ms
    const isFar = other !== undefined && other !== own
    return isFar ? 2 * unmeasuredMs + (ms ?? unmeasuredMs) : (ms ?? unmeasuredMs)
  }

  sharesCohort(node: NodeId): boolean {
    const own = this.tags(this.self)?.[cohortTag]
    return own !== undefined && own === this.tags(node)?.[cohortTag]
  }

  announce(applications: readonly ApplicationId[]): void {
    const announced = applications.filter(isAnnounced)
    this.#membership.setApplications(this.#cluster.offer?.(announced) ?? announced)
    this.changed()
  }
}

/** Of the library's own tags, only the cohort can be the target of a call. */
function routingTags(tags: MemberRecord['tags']): MemberRecord['tags'] {
  const isShown = (name: string): boolean => name === cohortTag || !name.startsWith(reservedPrefix)
  return Object.fromEntries(Object.entries(tags).filter(([name]) => isShown(name)))
}

/** Of the library's own applications, gossip lists only those that some nodes lack: stores and states. */
function isAnnounced(application: string): boolean {
  return (
    !application.startsWith(reservedPrefix) ||
    application.startsWith(`${reservedPrefix}store`) ||
    application.startsWith(stateChannelPrefix)
  )
}
