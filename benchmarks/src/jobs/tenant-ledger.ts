import { JobLedger } from './job-ledger.ts'

/** The set-up of the tenant cases. */
export const tenancy = { limit: 4, jobMs: 50, workers: 3, slots: 8, jobsPerTenant: 5 } as const

export const largeTenant = 'large'

/** One run of a handler. All processes of a machine share the monotonic clock. */
export interface Span {
  readonly id: number
  readonly tenant: string
  readonly startNs: bigint
  readonly endNs: bigint
}

/** Checks that each job runs once, and that no tenant exceeds its limit. */
export class TenantLedger {
  readonly large: JobLedger = new JobLedger()
  readonly small: JobLedger = new JobLedger()
  readonly spans: Span[] = []

  /** @throws if a job has run twice */
  record(spans: readonly Span[]): void {
    for (const span of spans) {
      const ledger = span.tenant === largeTenant ? this.large : this.small
      ledger.settle([span.id])
      this.spans.push(span)
    }
  }

  /** @throws if too many jobs of one tenant have run at once */
  assertLimits(): void {
    for (const [tenant, own] of Map.groupBy(this.spans, (span) => span.tenant)) {
      let running: Span[] = []
      for (const span of own.toSorted((a, b) => Number(a.startNs - b.startNs))) {
        running = [...running.filter(({ endNs }) => endNs > span.startNs), span]
        if (running.length > tenancy.limit)
          throw new Error(`${running.length} jobs of the tenant ${tenant} ran at once`)
      }
    }
  }
}
