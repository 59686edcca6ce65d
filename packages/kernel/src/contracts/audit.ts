import type { NodosumError } from '../core/nodosum-error.ts'

const actions = {
  'admin.call': 'An admin port call that changed something or was rejected.',
  'audit.close': 'A process shut down cleanly and stopped writing.',
  'audit.mended':
    'The file was truncated by a crash or modified externally; `what` has the details.',
  'audit.missed': 'The log was unwritable for a while; `what` has the number of lost records.',
  'audit.open': 'A process started writing the log.',
  'audit.remove': 'Old files were deleted by the retention policy.',
  call: 'An access rule allowed or denied an application call or a control operation.',
  'certificate.reload': 'The node switched to a new certificate.',
  'certificate.refuse': "A peer's certificate is revoked or untrusted.",
  'config.change': 'The node was reconfigured at run time.',
  'dead_letters.purge': 'Dead letters were deleted.',
  'dead_letters.replay': 'Dead letters were requeued.',
  'gossip_key.follow': 'This node adopted a gossip key change from another member.',
  'gossip_key.install': 'A gossip key was installed.',
  'gossip_key.remove': 'A gossip key was removed.',
  'gossip_key.use': 'Gossip switched to another key.',
  'schedule.trigger': 'This node asked for a manual tick of a schedule.',
  'schedule.pause': 'This node asked to pause a schedule.',
  'schedule.resume': 'This node asked to resume a schedule.',
  'schedule.set': 'This node asked to create or change a stored schedule.',
  'schedule.remove': 'This node asked to remove a stored schedule.',
  'job.cancel': 'A node asked to cancel a job.',
  'job.stop': 'A node asked to stop a job, even if it is running.',
  'job.retry_all': 'A node asked to retry all jobs that match a filter.',
  'job.purge': 'A node asked to delete the kept jobs that match a filter.',
  'job.cancel_all': 'A node asked to cancel all jobs that match a filter.',
  'queue.pause': 'This node asked to pause the jobs of an application or a method.',
  'queue.resume': 'This node asked to resume the jobs of an application or a method.',
  'job.reschedule': 'A node asked to reschedule a job, or to run it now.',
  'member.remove': 'An operator removed a member.',
  'node.drain': 'This node started draining.',
  'node.undrain': 'The drain of this node was undone.',
  'peer.ban': 'A member was temporarily banned.',
  'peer.join': 'A node joined or was rejected.',
  'peer.unban': 'A ban was lifted early.',
  'revocation.change': 'The set of revoked certificates or nodes changed.',
  'rules.change': 'The access rules changed.',
  'voters.change': 'A node asked to change or recover the voters.',
} as const

/** The actions in the audit log. Names are stable, because filters rely on them. */
export const auditActions: Readonly<Record<AuditAction, string>> = actions

/** A key of `auditActions`. */
export type AuditAction = keyof typeof actions

/** One security decision. Long strings are truncated. It never contains secrets or payloads. */
export interface AuditRecord {
  readonly action: AuditAction
  readonly outcome: 'allow' | 'deny'
  /** The caller's certificate URI; null for this process or an unknown caller. */
  readonly uri: string | null
  /** The calling node, or a description of another caller; null for this process. */
  readonly nodeId: string | null
  /** The user of the admin API, as the application has identified them. */
  readonly user?: string | undefined
  /** The subject, such as an application and method, a key id or a path. */
  readonly what: string
  /** The reason for the decision, such as a rule name or an error code; may be empty. */
  readonly reason: string
}

/** Aggregates identical calls: logs the first of each interval at once, and the rest as a count. */
export interface AuditTally {
  /** Counts one call. It does not allocate, so it is safe on the hot path. */
  add(): void
}

/** A sink for security decisions. */
export interface Audit {
  /**
   * Records a decision without waiting for the write. Use it for denials and synchronous decisions.
   *
   * @returns `AUDIT_FAILED` if the log is required and unwritable, in which case the action must be denied;
   * otherwise null
   */
  note(record: AuditRecord): NodosumError | null
  /**
   * Resolves once the record is written. Call it before the action, and not on the request path.
   *
   * @throws `AUDIT_FAILED` if the log is required and unwritable; the action must then be skipped
   */
  written(record: AuditRecord): Promise<void>
  /** Returns a counter for an allowed call that repeats often. Cache it with the access decision. */
  tally(record: AuditRecord): AuditTally
}

/** A no-op audit sink. */
export const silentAudit: Audit = {
  note: () => null,
  written: async () => undefined,
  tally: () => ({ add: () => undefined }),
}
