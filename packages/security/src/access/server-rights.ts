import {
  type Audit,
  type ClusterName,
  type HealthProblem,
  type Logger,
  type NodeId,
  NodosumError,
} from '@nodosum/kernel'
import type { ServerRules } from '@nodosum/kernel/internal'
import { type AccessResult, AccessTable, listRules } from '../core/access-rules.ts'
import type { Caller } from '../core/callers.ts'
import { isPresent } from '../core/presence.ts'
import { nodeUri, trustDomainOf } from '../core/spiffe-id.ts'
import type { IdentityMatch, PeerMember, PeerPorts } from '../ports.ts'

const problemsMax = 10

export interface ServerRightsDependencies {
  readonly cluster: ClusterName
  readonly self: NodeId
  readonly match: IdentityMatch
  /** Returns the URI in this node's current certificate. */
  readonly ownUri: () => string
  readonly audit: Audit
  readonly logger: Logger
}

type Peers = Pick<PeerPorts, 'membership' | 'sessions' | 'open'>

/**
 * Decides which members may run an application, and reports those that offer one without the right.
 *
 * Calls, queues and key ownership all choose from this one filtered list, because separate checks drift apart. A
 * call checks again just before it is written, since a rule may have changed. A denied worker is reported, or it
 * would look subscribed and get nothing. It stays connected, so a corrected rule needs no restart.
 *
 * A server may also call its application, which covers handoffs, state and ticks with one name. A member whose
 * shared certificate is still unknown counts as allowed, or a starting node would consider itself the owner of
 * every key.
 */
export class ServerRights implements ServerRules {
  /** Called when a decision may have changed. */
  onChange: (() => void) | null = null
  readonly #dependencies: ServerRightsDependencies
  #table = new AccessTable([])
  #isDryRun = false
  #peers: Peers | null = null
  #ownApplications: readonly string[] = []
  /** Bounded by the number of this node's applications. */
  readonly #limitedToCallers = new Set<string>()
  /** What members with shared certificates have shown, which outlasts idle sessions. Bounded by the member list. */
  readonly #shown = new Map<NodeId, { readonly bootId: string; readonly uri: string }>()
  /** By message. Bounded by the applications that members announce. */
  #violations = new Map<string, HealthProblem>()

  constructor(dependencies: ServerRightsDependencies) {
    this.#dependencies = dependencies
  }

  /** In a dry run, violations are only logged. */
  get problems(): HealthProblem[] {
    return this.#isDryRun ? [] : [...this.#violations.values()].slice(0, problemsMax)
  }

  configure(table: AccessTable, isDryRun: boolean): void {
    if (isDryRun !== this.#isDryRun) this.#violations.clear()
    this.#table = table
    this.#isDryRun = isDryRun
    this.changed()
  }

  connect(peers: Peers): void {
    this.#peers = peers
    peers.membership.onChange(() => this.#review())
  }

  /** Call this when this node has a new certificate. */
  changed(): void {
    this.#review()
    this.onChange?.()
  }

  /** Call this when a peer has connected. */
  attached(): void {
    if (this.#dependencies.match === 'cluster') this.#review()
  }

  /** Takes the applications that this node implements, and returns those that it may announce. */
  offer<Id extends string>(applications: readonly Id[]): Id[] {
    this.#ownApplications = applications
    this.#review()
    return applications.filter((id) => this.allows(id, this.#dependencies.self))
  }

  limitToCallers(application: string): void {
    if (this.#limitedToCallers.has(application)) return
    this.#limitedToCallers.add(application)
    if (this.#applies(application)) this.changed()
  }

  restricts(application: string): boolean {
    return !this.#isDryRun && this.#table.namesServersOf(application)
  }

  isIdentified(node: NodeId): boolean {
    return this.#identify(node) !== null
  }

  allows(application: string, node: NodeId): boolean {
    return this.#isDryRun || this.#violation(application, node) === null
  }

  denial(application: string, node: NodeId): NodosumError | null {
    const message = this.#isDryRun ? null : this.#violation(application, node)
    if (message === null) return null
    return new NodosumError('ERR_NODOSUM_ACL_DENIED', message, { details: { deniedServer: node } })
  }

  #applies(application: string): boolean {
    const table = this.#table
    return (
      table.applications > 0 &&
      (table.namesServersOf(application) || this.#limitedToCallers.has(application))
    )
  }

  #violation(application: string, node: NodeId): string | null {
    const caller = this.#applies(application) ? this.#identify(node) : null
    if (caller === null) return null
    const { isAllowed, rules } = this.#decide(application, caller)
    return isAllowed
      ? null
      : `${node} (${caller.uri}) may not serve ${application}: not allowed by ${listRules(rules)}`
  }

  #decide(application: string, caller: Caller): AccessResult {
    return this.#table.namesServersOf(application)
      ? this.#table.decideServing(application, caller)
      : this.#table.decide({ application, method: null, verb: 'request', caller })
  }

  #identify(node: NodeId): Caller | null {
    const { self, match, cluster, ownUri } = this.#dependencies
    // Each connection proves that the certificate names this node.
    if (match === 'node')
      return { uri: nodeUri(trustDomainOf(ownUri()), cluster, node), nodeId: node }
    const uri =
      node === self ? ownUri() : this.#peers?.sessions.get(node)?.uri || this.#shown.get(node)?.uri
    return uri ? { uri, nodeId: null } : null
  }

  #review(): void {
    const { self, match } = this.#dependencies
    const hasRules = this.#table.applications > 0
    const members = ((hasRules && this.#peers?.membership.members()) || []).filter(
      ({ nodeId }) => nodeId !== self,
    )
    const hasNews = match === 'cluster' && this.#learnIdentities(members)
    this.#report([
      { nodeId: self, applications: this.#ownApplications },
      ...members.filter(isPresent),
    ])
    if (hasNews) this.onChange?.()
  }

  /** Only a connection shows a shared certificate, so this dials each server. Returns whether any has changed. */
  #learnIdentities(members: readonly PeerMember[]): boolean {
    const before = new Map(this.#shown)
    this.#shown.clear()
    let hasNews = false
    for (const member of members) {
      const { nodeId, bootId, applications = [] } = member
      if (!applications.some((id) => this.#applies(id))) continue
      const known = before.get(nodeId)
      const uri = this.#peers?.sessions.get(nodeId)?.uri || (known?.bootId === bootId && known.uri)
      if (uri) this.#shown.set(nodeId, { bootId, uri })
      else if (isPresent(member)) this.#peers?.open(nodeId)
      hasNews ||= (uri || undefined) !== known?.uri
    }
    return hasNews
  }

  #report(members: readonly Pick<PeerMember, 'nodeId' | 'applications'>[]): void {
    const before = this.#violations
    this.#violations = new Map()
    for (const { nodeId, applications = [] } of members) {
      for (const application of applications.filter((id) => this.#table.namesServersOf(id))) {
        const detail = this.#violation(application, nodeId)
        if (detail === null) continue
        this.#violations.set(detail, {
          title: `A node runs ${application} without the right`,
          detail,
          remedy: `Stop running ${application} there, or add the node to servedBy on all nodes.`,
        })
        if (!before.has(detail)) this.#log(application, nodeId, detail)
      }
    }
  }

  #log(application: string, nodeId: NodeId, detail: string): void {
    const { audit, logger } = this.#dependencies
    const isDryRun = this.#isDryRun
    const reason = isDryRun ? `dry run, not enforced: ${detail}` : detail
    logger.warn(
      { event: 'access.server_denied', application, peer_id: nodeId, dry_run: isDryRun },
      reason,
    )
    audit.note({
      action: 'call',
      outcome: isDryRun ? 'allow' : 'deny',
      uri: this.#identify(nodeId)?.uri ?? null,
      nodeId,
      what: `serve ${application}`,
      reason,
    })
  }
}
