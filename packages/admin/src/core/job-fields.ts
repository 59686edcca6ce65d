import type { KeptJob } from './job.ts'

/** Who may see each field of a job. A field that is not listed, such as one from a newer peer, reaches nobody. */
const scopeOfField: Readonly<Record<keyof KeptJob, 'read' | 'payloads'>> = {
  messageId: 'read',
  ownId: 'payloads',
  group: 'payloads',
  scheduleId: 'payloads',
  preview: 'payloads',
  application: 'read',
  method: 'read',
  state: 'read',
  node: 'read',
  worker: 'read',
  priority: 'read',
  attempts: 'read',
  deliveriesMax: 'read',
  // `redactFailures` hides their texts.
  failures: 'read',
  acceptedMs: 'read',
  runAtMs: 'read',
  firstStartedMs: 'read',
  startedMs: 'read',
  finishedMs: 'read',
  expiresMs: 'read',
  payloadBytes: 'read',
}
const fields = Object.keys(scopeOfField) as (keyof KeptJob)[]

export function visibleFields<Job extends KeptJob>(job: Job, scope: 'read' | 'payloads'): Job {
  const shown = fields.filter((name) => scope === 'payloads' || scopeOfField[name] === 'read')
  return Object.fromEntries(shown.map((name) => [name, job[name]])) as unknown as Job
}

export function hasApplicationData(job: KeptJob): boolean {
  return (
    job.failures.length > 0 ||
    fields.some((name) => scopeOfField[name] === 'payloads' && job[name] !== undefined)
  )
}
