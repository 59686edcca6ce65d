/** Decides who may read and change jobs, and audits the changes. */
import { type Audit, type NodeId, NodosumError } from '@nodosum/kernel'
import type { AuditAction, ControlAccess, Job } from '@nodosum/kernel/internal'
import type { AccessDecision, AccessRules } from './ports.ts'

export type Caller = { readonly from: NodeId; readonly identity: string | null }

export interface AccessContext {
  readonly self: NodeId
  readonly access: AccessRules | null
  readonly audit: Audit
  readonly control: ControlAccess | undefined
  readonly caller: Caller
}

/** The two steps that come before a change of jobs. */
export interface Approval {
  /** @throws `ACL_DENIED` */
  authorize(what: string): void
  audit(what: string): Promise<void>
}

type Method = Pick<Job, 'application'> & Partial<Pick<Job, 'method'>>
type Asker = Pick<AccessContext, 'access' | 'caller'>

/** A node may manage the jobs that it could have sent. One that a rule for `nodosum.admin` names may manage all. */
export function denialOf(
  { application, method = null }: Method,
  { access, caller }: Asker,
): AccessDecision | null {
  if (access === null || access.isDryRun) return null
  const { from, identity } = caller
  const decision = access.judge({ application, method, verb: 'send', from, identity })
  return decision.refusal !== null && access.hidesJobsFrom(caller) ? decision : null
}

/** Whether the rules may hide jobs or dead letters from the caller. */
export function isRestricted({ access, caller }: Asker): boolean {
  if (access === null || access.isDryRun) return false
  return access.hidesJobsFrom(caller) || isDeniedAdmin({ access, caller })
}

export function isDeniedAdmin({ access, caller: { from, identity } }: Asker): boolean {
  if (access === null || access.isDryRun) return false
  const admin = { application: 'nodosum.admin', method: null, verb: 'request' } as const
  return access.judge({ ...admin, from, identity }).refusal !== null
}

/** @throws `ACL_DENIED` */
export function authorizeJob(job: Method, context: Asker): void {
  enforce(denialOf(job, context))
}

/** For a job that would be denied only later, by its worker, after it had displaced another. @throws `ACL_DENIED` */
export function authorizeSend(
  { application, method = null }: Method,
  { access, caller }: Asker,
): void {
  if (access?.isDryRun === false)
    enforce(access.judge({ application, method, verb: 'send', ...caller }))
}

function enforce(decision: AccessDecision | null): void {
  if (decision === null || decision.refusal === null) return
  decision.tally?.add()
  throw new NodosumError('ERR_NODOSUM_ACL_DENIED', decision.refusal)
}

/** Checks the rules for `nodosum.jobs`. This node's own calls were checked when they were made. */
export function authorizeChange(what: string, { self, caller, control }: AccessContext): void {
  const error = caller.from !== self && control?.authorizeControl('manageJobs', caller, what)
  if (error) throw error
}

/** Names a job in a denial, which is logged. An own id is left out, because it may name a customer. */
export function loggedName({
  id,
  of,
}: {
  readonly id: string
  readonly of?: Method | undefined
}): string {
  return of === undefined ? id : `a job of ${of.application}.${of.method}`
}

export async function writeAudit(
  action: AuditAction,
  what: string,
  { self, caller, audit }: AccessContext,
): Promise<void> {
  const nodeId = caller.from === self ? null : caller.from
  await audit.written({ action, outcome: 'allow', what, uri: caller.identity, nodeId, reason: '' })
}
