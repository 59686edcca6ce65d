import { type ControlCaller, type HealthCheck, type NodeId, NodosumError } from '@nodosum/kernel'
import {
  type AuditRecord,
  type AuditTally,
  BoundedMap,
  type ControlAccess,
  type ControlAction,
  type TableSizes,
} from '@nodosum/kernel/internal'
import { AccessTable, listRules } from '../core/access-rules.ts'
import { type Caller, Callers } from '../core/callers.ts'
import { controlActions } from '../core/control-actions.ts'
import { nodeUri, trustDomainOf } from '../core/spiffe-id.ts'
import type { AccessOptions } from '../options/access.ts'
import type { CallAuthorizer, PeerPorts } from '../ports.ts'
import { ServerRights, type ServerRightsDependencies } from './server-rights.ts'

/** Maximum number of cached audit tallies. An evicted one costs an extra line in the audit log. */
const talliesMax = 4_096

const unknownCaller: Caller = { uri: '', nodeId: null }

const verbPhrases = {
  send: 'send to',
  broadcast: 'broadcast to',
  request: 'request',
  stream: 'stream',
  publish: 'publish to',
  subscribe: 'subscribe to',
}

export interface AccessControlDependencies extends ServerRightsDependencies {
  /** Returns `CERT_REVOKED` if this node is revoked by its own lists. */
  readonly ownRevocation: () => NodosumError | null
  readonly onDenied: (from: NodeId) => void
}

/** Applies the option `access` to joining nodes, inbound calls and cluster control. */
export class AccessControl implements ControlAccess {
  /** Null if there are no rules; every call is then allowed. */
  rules: CallAuthorizer | null = null
  join: readonly string[] | undefined
  allowsCli = true
  readonly servers: ServerRights
  readonly #dependencies: AccessControlDependencies
  #joinList: Callers | null = null
  readonly #tallies = new BoundedMap<string, AuditTally>(talliesMax)
  readonly #deniedControl = { refused: 0, dryRun: 0 }
  #table = new AccessTable([])

  constructor(options: AccessOptions | undefined, dependencies: AccessControlDependencies) {
    this.#dependencies = dependencies
    this.servers = new ServerRights(dependencies)
    this.configure(options)
  }

  configure(options: AccessOptions = {}): void {
    this.join = options.join
    this.allowsCli = options.cli !== false
    this.#joinList = options.join === undefined ? null : new Callers(options.join)
    this.#table = new AccessTable(options.rules ?? [])
    this.rules = this.#compile(options)
    this.servers.configure(this.#table, options.dryRun === true)
  }

  restricts(action: ControlAction): boolean {
    return this.rules !== null && this.#table.decideControl(action, unknownCaller).rules.length > 0
  }

  allows(action: ControlAction, caller: ControlCaller): boolean {
    return this.#table.decideControl(action, this.#identify(caller)).isAllowed
  }

  allowsSend(
    application: string,
    caller: ControlCaller,
    verb: 'send' | 'request' = 'send',
  ): boolean {
    if (this.#revocationOf(caller) !== null) return false
    return this.#table.decide({
      application,
      method: null,
      verb,
      caller: this.#identify(caller),
    }).isAllowed
  }

  showsPayloads(application: string, method: string | null, caller: ControlCaller): boolean {
    if (this.rules?.isDryRun !== false) return true
    return this.#table.showsPayloads(application, method, this.#identify(caller))
  }

  authorizeServing(application: string, { from }: ControlCaller): NodosumError | null {
    return this.servers.denial(application, from as NodeId)
  }

  authorizeControl(
    action: ControlAction,
    caller: ControlCaller,
    what: string,
  ): NodosumError | null {
    const revocation = this.#revocationOf(caller)
    if (revocation !== null) return revocation
    const { audit, self, logger } = this.#dependencies
    const { application, phrase, auditAction } = controlActions[action]
    if (auditAction === undefined && !this.restricts(action)) return null
    const { from, identity = null } = caller
    const identified = this.#identify(caller)
    const { isAllowed, rules } = this.#table.decideControl(action, identified)
    const reason = listRules(rules)
    const record: AuditRecord = {
      action: auditAction ?? 'call',
      outcome: 'allow',
      uri: identity,
      nodeId: from === self ? null : from,
      what,
      reason: isAllowed ? reason : `dry run: would be refused by ${reason}`,
    }
    if (!isAllowed) {
      const isDryRun = this.rules?.isDryRun === true
      const message = `${from} (${identified.uri}) may not ${phrase} (${what}): not allowed by ${reason} of ${self}`
      this.#deniedControl[isDryRun ? 'dryRun' : 'refused'] += 1
      logger.warn(
        { event: 'access.denied', application, method: action, peer_id: from, dry_run: isDryRun },
        isDryRun ? `dry run, not enforced: ${message}` : message,
      )
      if (!isDryRun) {
        audit.note({
          ...record,
          outcome: 'deny',
          what: auditAction ? what : `${phrase}: ${what}`,
          reason,
        })
        return new NodosumError('ERR_NODOSUM_ACL_DENIED', message)
      }
    }
    if (auditAction !== undefined) return audit.note(record)
    // The subject is omitted, because the number of names is unlimited.
    const key = `${action} ${from} ${identity} ${record.reason}`
    const tally = this.#tallies.get(key) ?? audit.tally({ ...record, what: phrase })
    this.#tallies.setNewest(key, tally)
    tally.add()
    return null
  }

  /** Returns the reason why `access.join` rejects a node, or null. */
  joinRefusal(nodeId: NodeId): string | null {
    const { match, cluster, ownUri, self } = this.#dependencies
    // With `match: 'cluster'`, `access.join` is checked when a connection opens instead.
    if (this.#joinList === null || match === 'cluster') return null
    const uri = nodeUri(trustDomainOf(ownUri()), cluster, nodeId)
    if (this.#joinList.has({ uri, nodeId })) return null
    return `access.join of ${self} does not name ${nodeId}`
  }

  /** Returns a health check if there are rules. In a dry run, it counts the calls that would be denied. */
  health(deniedCalls: PeerPorts['deniedCalls']): HealthCheck[] {
    if (this.rules === null) return []
    const sum = (count: 'refused' | 'dryRun'): number =>
      deniedCalls().reduce((total, denied) => total + denied[count], this.#deniedControl[count])
    const detail = this.rules.isDryRun
      ? `dry run: ${sum('dryRun')} calls would have been refused`
      : `${sum('refused')} calls refused`
    return [{ name: 'access', status: 'ok', detail }]
  }

  countTables(tables: TableSizes): void {
    tables.add('control_tallies', this.#tallies)
  }

  /** A database does not check certificates, so a revoked node must give up its locks and schedules itself. */
  #revocationOf({ from }: ControlCaller): NodosumError | null {
    const { self, ownRevocation } = this.#dependencies
    return from === self ? ownRevocation() : null
  }

  #identify({ from, identity }: ControlCaller): Caller {
    const { self, match, ownUri } = this.#dependencies
    const uri = identity ?? (from === self ? ownUri() : null)
    return uri === null ? unknownCaller : { uri, nodeId: match === 'node' ? from : null }
  }

  #compile({ rules = [], dryRun = false }: AccessOptions): CallAuthorizer | null {
    if (rules.length === 0) return null
    const { match, ownUri, onDenied } = this.#dependencies
    const table = this.#table
    // A node that calls itself is authorized like any other caller.
    const callerOf = ({ from, identity }: ControlCaller): Caller => ({
      uri: identity ?? ownUri(),
      nodeId: match === 'node' ? from : null,
    })
    const authorize: CallAuthorizer['judge'] = ({ application, method, verb, from, identity }) => {
      const caller = callerOf({ from, identity })
      const { isAllowed, rules: deciding } = table.decide({ application, method, verb, caller })
      if (deciding.length === 0) return { refusal: null, tally: null }
      const what = `${verbPhrases[verb]} ${method === null ? application : `${application}.${method}`}`
      const reason = listRules(deciding)
      const tally = this.#tallyOf({
        action: 'call',
        outcome: isAllowed || dryRun ? 'allow' : 'deny',
        uri: caller.uri,
        nodeId: from,
        what,
        reason: isAllowed || !dryRun ? reason : `dry run: would be refused by ${reason}`,
      })
      if (isAllowed) return { refusal: null, tally }
      return { refusal: `${from} (${caller.uri}) may not ${what}: not allowed by ${reason}`, tally }
    }
    return {
      isDryRun: dryRun,
      judge: authorize,
      hidesJobsFrom: (caller) => table.hidesJobsFrom(callerOf(caller)),
      refused: onDenied,
    }
  }

  /** Tallies allowed calls. Denials are rate-limited instead, as a caller can invent unlimited names. */
  #tallyOf(record: AuditRecord): AuditTally {
    const { audit } = this.#dependencies
    return record.outcome === 'allow' ? audit.tally(record) : { add: () => void audit.note(record) }
  }
}
