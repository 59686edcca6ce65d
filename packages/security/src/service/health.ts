import type { HealthCheck, HealthProblem } from '@nodosum/kernel'
import { healthCheck } from '@nodosum/kernel/internal'
import type { AuditSnapshot } from '../audit/audit-log.ts'
import type { Identity } from '../ports.ts'

/** Health degrades when this share of a certificate's lifetime is left. cert-manager renews at 1/3. */
const expiryWarningShare = 0.1
/** Caps the warning period, because a tenth of a long lifetime is months. */
const expiryWarningMaxMs = 14 * 86_400_000
/** Replacing a CA takes longer, because every node must trust the new one first. */
const issuerWarningMaxMs = 30 * 86_400_000

/** Reports `fail` if the certificate is expired or revoked; `degraded` near expiry or for other problems. */
export function certificateHealth(
  identity: Identity,
  wallMs: number,
  state: {
    readonly revoked: Error | null
    readonly reloadProblem: string | null
    readonly revocationProblems: readonly string[]
  },
): HealthCheck {
  const { revoked, reloadProblem, revocationProblems } = state
  const problems = expiryProblems(identity, wallMs)
  if (revoked !== null) {
    problems.push({
      title: 'A node certificate is revoked',
      detail: revoked.message,
      remedy: 'Issue a new certificate and key for the node, or stop it.',
      severity: 'critical',
    })
  }
  if (reloadProblem !== null) {
    problems.push({
      title: 'New certificate files cannot be used',
      detail: `newer files cannot be used: ${reloadProblem}`,
      remedy: 'Correct the files before the node restarts or its current certificate expires.',
    })
  }
  for (const detail of revocationProblems) {
    problems.push({
      title: 'A revocation list is not current',
      detail,
      remedy: 'Publish a current list, and check that the nodes can read it.',
    })
  }
  const check = healthCheck(
    'certificate',
    `valid until ${new Date(identity.notAfterMs).toISOString()}`,
    problems,
  )
  return identity.notAfterMs <= wallMs || revoked !== null ? { ...check, status: 'fail' } : check
}

function expiryProblems(identity: Identity, wallMs: number): HealthProblem[] {
  const { notBeforeMs, notAfterMs, issuers = [] } = identity
  const chain = [
    {
      notBeforeMs,
      notAfterMs,
      kind: 'node',
      name: 'the certificate',
      warningMaxMs: expiryWarningMaxMs,
      remedy: 'Replace the certificate files. No restart is needed.',
    },
    ...issuers.map((issuer) => ({
      ...issuer,
      kind: 'CA',
      name: `the issuer ${issuer.label}`,
      warningMaxMs: issuerWarningMaxMs,
      remedy: 'Renew the CA or intermediate, and update the CA and certificate files of all nodes.',
    })),
  ]
  return chain.flatMap(({ kind, name, warningMaxMs, remedy, ...dates }): HealthProblem[] => {
    const leftMs = dates.notAfterMs - wallMs
    if (
      leftMs >= Math.min((dates.notAfterMs - dates.notBeforeMs) * expiryWarningShare, warningMaxMs)
    )
      return []
    const end = new Date(dates.notAfterMs).toISOString()
    const isExpired = leftMs <= 0
    const title = `A ${kind} certificate ${isExpired ? 'has expired' : 'expires soon'}`
    const detail = `${name} ${isExpired ? 'expired' : 'expires'} at ${end}`
    return [isExpired ? { title, detail, remedy, severity: 'critical' } : { title, detail, remedy }]
  })
}

/** Returns a health check only if a secret is weak. Such a secret is not rejected, because clusters run with it. */
export function secretHealth(weakSecrets: readonly string[] = []): HealthCheck[] {
  const problems = weakSecrets.map((detail) => ({
    title: 'The cluster secret can be guessed',
    detail,
    remedy: 'Create a secret with `npx nodosum secret generate`, and rotate to it.',
  }))
  return problems.length === 0 ? [] : [healthCheck('secret', '', problems)]
}

/** Returns a health check only if there is an audit log. */
export function auditHealth(snapshot: AuditSnapshot | null): HealthCheck[] {
  if (snapshot === null) return []
  const { head, missed, problem } = snapshot
  const problems: HealthProblem[] = []
  if (problem !== null) {
    problems.push({
      title: 'The audit log cannot be written',
      detail: problem,
      remedy: 'Check the free space and the permissions of its directory.',
    })
  }
  if (missed > 0) {
    problems.push({
      title: 'The audit log has a gap',
      detail: `${missed} records are lost`,
      remedy: 'Record the gap for your auditors. Restarting the node resets the count.',
      severity: 'minor',
    })
  }
  return [healthCheck('audit', `the last line is ${head.line}:${head.hash}`, problems)]
}
