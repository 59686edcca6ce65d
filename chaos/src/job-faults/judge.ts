/** The rules of group limits, wake-ups and claimed inserts. They read only the journal and the tables. */
import { type JobRecord, methodLimit, type StoredJob, type Task } from './records.ts'

function killedIn(records: readonly JobRecord[]): Set<string> {
  return new Set(records.flatMap(({ event, by }) => (event === 'killed' ? by : [])))
}

/** Yields each start with the runs that are in progress then, including itself. */
function* starts(records: readonly JobRecord[]): Generator<readonly [Task, readonly Task[]]> {
  const killed = new Set<string>()
  let running: { readonly by: string; readonly task: Task }[] = []
  for (const record of records) {
    if (record.event === 'killed') killed.add(record.by)
    const ended = record.event === 'ended' ? record.name : null
    running = running.filter(
      ({ by, task }) => !killed.has(by) && (by !== record.by || task.name !== ended),
    )
    if (record.event !== 'started' || killed.has(record.by)) continue
    running.push(record)
    yield [record.task, running.map(({ task }) => task)]
  }
}

/** The most jobs of each group that have run at once. */
export function peaks(records: readonly JobRecord[]): Map<string, number> {
  const found = new Map<string, number>()
  for (const [{ group }, running] of starts(records)) {
    if (group === undefined) continue
    const count = running.filter((other) => other.group === group).length
    found.set(group, Math.max(count, found.get(group) ?? 0))
  }
  return found
}

export function aboveLimit(records: readonly JobRecord[]): string[] {
  return [...starts(records)].flatMap(([{ name, group, limit = methodLimit }, running]) => {
    const count = running.filter((other) => other.group === group).length
    if (group === undefined || count <= limit) return []
    return `above the limit: ${name} started as job ${count} of ${group}, whose limit is ${limit}`
  })
}

/** The jobs of a key must be enqueued one after another. */
export function outOfOrder(records: readonly JobRecord[]): string[] {
  const accepted = records.flatMap((record) => (record.event === 'accepted' ? record.task : []))
  const done = new Set<string>()
  return records.flatMap((record) => {
    if (record.event === 'ended' && record.outcome === 'done') done.add(record.name)
    if (record.event !== 'started' || record.task.orderingKey === undefined) return []
    const { name, orderingKey } = record.task
    const ofKey = accepted.flatMap((task) => (task.orderingKey === orderingKey ? task.name : []))
    const ahead = ofKey.slice(0, Math.max(0, ofKey.indexOf(name))).find((one) => !done.has(one))
    return ahead === undefined ? [] : `out of order: ${name} started before ${ahead} was done`
  })
}

/** Only a failure uses an attempt, and each fault at most one more. */
export function wastedAttempts(records: readonly JobRecord[]): string[] {
  const failures = new Map<string, number>()
  const faultsBefore = new Map<string, number>()
  let faults = 0
  return records.flatMap((record) => {
    if (record.event === 'killed' || record.event === 'database crashed') faults++
    if (record.event === 'ended' && record.outcome === 'failed')
      failures.set(record.name, (failures.get(record.name) ?? 0) + 1)
    if (record.event === 'accepted') faultsBefore.set(record.task.name, faults)
    if (record.event !== 'started') return []
    const { task, attempt } = record
    const allowed = 1 + (failures.get(task.name) ?? 0) + faults - (faultsBefore.get(task.name) ?? 0)
    return attempt <= allowed ? [] : `wasted attempts: ${task.name} started attempt ${attempt}`
  })
}

/** What has yet to happen. It is a fault if it never does. */
export function outstanding(records: readonly JobRecord[], jobs: readonly StoredJob[]): string[] {
  const dead = jobs.filter(({ state }) => state === 'dead')
  const over = new Set([
    ...records.flatMap((one) => (one.event === 'ended' && one.outcome === 'done' ? one.name : [])),
    ...dead.map(({ name }) => name),
  ])
  const woken = new Set(records.flatMap((one) => (one.event === 'woken' ? one.name : [])))
  const stored = new Set(jobs.map(({ name }) => name))
  return [
    ...records.flatMap((one) =>
      one.event === 'accepted' && !stored.has(one.task.name) ? `not stored: ${one.task.name}` : [],
    ),
    ...jobs.flatMap(({ name, state }) => {
      if (state === 'queued' && woken.has(name)) return `asleep after its webhook: ${name}`
      // Without the id from `enqueue`, nobody sends the webhook.
      if (state === 'queued') return name.startsWith('<payment') ? [] : `stalled: ${name}`
      return over.has(name) ? [] : `lost: ${name}`
    }),
  ]
}

/** Every job but one with a single attempt has attempts to spare, and only a kill may use up that one. */
export function wronglyDead(records: readonly JobRecord[], jobs: readonly StoredJob[]): string[] {
  const killed = killedIn(records)
  return jobs.flatMap(({ name, state, attempts, holder }) =>
    state !== 'dead' || (attempts === 1 && killed.has(holder ?? ''))
      ? []
      : `dead-lettered: ${name} after ${attempts} attempts, last claimed by ${holder}`,
  )
}

export function judge(records: readonly JobRecord[], jobs: readonly StoredJob[]): string[] {
  return [
    ...aboveLimit(records),
    ...outOfOrder(records),
    ...wastedAttempts(records),
    ...wronglyDead(records, jobs),
    ...outstanding(records, jobs),
  ]
}
