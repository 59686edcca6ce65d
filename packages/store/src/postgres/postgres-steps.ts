import type { DatabaseClient, JobRecord, SharedJobs } from '@nodosum/kernel'
import { recordOf } from '../message-rows.ts'
import { LockAwareBatcher } from './lock-aware-batcher.ts'
import type { JobSql } from './postgres-job-sql.ts'
import type { SqlRow } from './sql-statement.ts'

type Step = Omit<JobRecord, 'value'>
type Known = Awaited<ReturnType<SharedJobs['resumeStep']>>
type Run = (
  name: keyof JobSql,
  values: readonly unknown[],
  client?: DatabaseClient,
) => Promise<readonly SqlRow[]>

const page = { rows: 1_000, bytes: 1_048_576 }

/** Begins steps and reads their results. Steps outside a transaction share statements. */
export class PostgresSteps {
  readonly #run: Run
  readonly #begins: LockAwareBatcher<Step, Known>

  constructor(run: Run, timeoutMs: number) {
    this.#run = run
    this.#begins = new LockAwareBatcher((steps) => this.#beginAll(steps), timeoutMs)
  }

  async resume(step: Step, transaction: DatabaseClient | undefined): Promise<Known> {
    if (transaction === undefined) return await this.#begins.add(step)
    const [row] = await this.#run('beginStep', [step.id, step.name, step.expiresMs], transaction)
    return knownOf(row)
  }

  async finished(id: string, offset: number): ReturnType<SharedJobs['finishedSteps']> {
    const rows = await this.#run('finishedSteps', [id, offset, page.rows, page.bytes])
    const end = offset + rows.length
    return { steps: rows.map(recordOf), next: end < Number(rows[0]?.total ?? 0) ? end : null }
  }

  async #beginAll(steps: readonly Step[]): Promise<Known[]> {
    // One statement cannot update a row twice.
    const unique = new Map(steps.map((step) => [keyOf(step), [step.id, step.name, step.expiresMs]]))
    const rows = await this.#run('beginSteps', [JSON.stringify([...unique.values()])])
    const found = new Map(rows.map((row) => [keyOf(row), row]))
    return steps.map((step) => knownOf(found.get(keyOf(step))))
  }
}

function keyOf({ id, name }: Step | SqlRow): string {
  return `${id as string} ${name as string}`
}

function knownOf(row: SqlRow | undefined): Known {
  if (row === undefined) return null
  return { value: row.value as string, failed: (row.failed ?? '') as string }
}
