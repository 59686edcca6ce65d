import type { NodeId } from '@nodosum/kernel'
import type { AuditTally } from '@nodosum/kernel/internal'
import type { StoredCall } from '../records/stored-call.ts'

export interface AccessDecision {
  /** The reason for a denial, or null. */
  readonly refusal: string | null
  readonly tally: AuditTally | null
}

export interface AccessRules {
  readonly isDryRun: boolean
  judge(call: {
    readonly application: string
    readonly method: string | null
    readonly verb: 'send' | 'broadcast' | 'request'
    readonly from: NodeId
    readonly identity: string | null
  }): AccessDecision
  /** Whether the caller may not send some job, and no rule for `nodosum.admin` names it. */
  hidesJobsFrom(caller: { readonly from: NodeId; readonly identity: string | null }): boolean
}

/** Returns null for an envelope that is malformed or encrypted. */
export type ParseEnvelope = (envelope: string) => StoredCall | null
