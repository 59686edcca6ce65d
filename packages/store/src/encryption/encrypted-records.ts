/** Encrypts results, progress, steps and the payloads of stored schedules. */
import type {
  DeadLetter,
  Families,
  JobRecord,
  JobRecords,
  KeptLists,
  MessageToStore,
  ScheduleRow,
  SharedJobs,
  StoredJob,
} from '@nodosum/kernel'
import type { Binding } from './sealed-text.ts'

/** Without keys, each function returns plaintext unchanged. */
export interface Cipher {
  /** Like `sealJob`, it returns a promise only if it has to wait for the key. */
  seal(text: string, binding: Binding): string | Promise<string>
  /** @throws `PAYLOAD_KEY_MISSING`, `STORE_CORRUPT` */
  open(text: string, binding: Binding): Promise<string>
  sealJob(job: MessageToStore): MessageToStore | Promise<MessageToStore>
  openJob<Job extends StoredJob | DeadLetter>(job: Job): Promise<Job>
}

export function encryptedRecords(records: JobRecords, cipher: Cipher): JobRecords {
  return {
    cluster: records.cluster,
    readAll: async (...query) => await openReadable(await records.readAll(...query), cipher),
    lists: encryptedLists(records.lists, cipher),
    read: async (...query) => await openRecords(await records.read(...query), cipher),
    write: async (record, ...terms) =>
      await records.write(await sealRecord(record, cipher), ...terms),
    prune: (nowMs) => records.prune(nowMs),
  }
}

async function openReadable(all: readonly JobRecord[], cipher: Cipher): Promise<JobRecord[]> {
  return (await Promise.all(all.map((one) => openRecords([one], cipher).catch(() => [])))).flat()
}

/** Entries stay readable, because they hold only hashes of application data. */
function encryptedLists(lists: KeptLists, cipher: Cipher): KeptLists {
  const opened = async (one: JobRecord): Promise<JobRecord> => ({
    ...one,
    value: await cipher.open(one.value, bindingOf(one)).catch(() => one.value),
  })
  return {
    names: (prefix) => lists.names(prefix),
    entries: (...range) => lists.entries(...range),
    read: async (...query) => await Promise.all((await lists.read(...query)).map(opened)),
    unlisted: async (...page) => await Promise.all((await lists.unlisted(...page)).map(opened)),
    hasOtherClusters: () => lists.hasOtherClusters(),
    enlist: (outcomes) => lists.enlist(outcomes),
    remove: (...gone) => lists.remove(...gone),
  }
}

export function encryptedSharedJobs(shared: SharedJobs, cipher: Cipher): SharedJobs {
  const sealed = async (row: ScheduleRow): Promise<ScheduleRow> => ({
    ...row,
    value: await cipher.seal(row.value, ['schedule', row.key]),
  })
  const opened = async (row: ScheduleRow): Promise<ScheduleRow> => ({
    ...row,
    value: await cipher.open(row.value, ['schedule', row.key]),
  })
  return {
    id: shared.id,
    leaseMs: shared.leaseMs,
    queues: shared.queues,
    families: encryptedFamilies(shared.families, cipher),
    appendUnique: async (job, ...terms) => {
      // An await would cost a call in a transaction one more statement.
      const ready = cipher.sealJob(job)
      return await shared.appendUnique(ready instanceof Promise ? await ready : ready, ...terms)
    },
    latestOf: (...query) => shared.latestOf(...query),
    snapshot: async (...query) => {
      const { job, records } = await shared.snapshot(...query)
      return {
        job: job && (await cipher.openJob(job)),
        records: await openRecords(records, cipher),
      }
    },
    ended: (ids) => shared.ended(ids),
    find: async (...query) => await Promise.all((await shared.find(...query)).map(cipher.openJob)),
    withPayloads: async (...query) =>
      await Promise.all((await shared.withPayloads(...query)).map(cipher.openJob)),
    change: async (ids, dueMs, transaction, { records = [], ...terms } = {}) => {
      const all = await Promise.all(records.map((one) => sealRecord(one, cipher)))
      return await shared.change(ids, dueMs, transaction, { ...terms, records: all })
    },
    giveWay: (...job) => shared.giveWay(...job),
    watchReplaced: (listener) =>
      shared.watchReplaced(async (job) => await listener(await cipher.openJob(job))),
    beginStep: async (step, transaction) => {
      const value = await shared.beginStep(step, transaction)
      return value && (await cipher.open(value, bindingOf(step)))
    },
    resumeStep: async (step, transaction) => {
      const found = await shared.resumeStep(step, transaction)
      if (found === null) return null
      const open = async (text: string, name: string): Promise<string> =>
        text && (await cipher.open(text, bindingOf({ id: step.id, name })))
      return {
        value: await open(found.value, step.name),
        failed: await open(found.failed, `failed ${step.name}`),
      }
    },
    finishStep: async (step, transaction) => {
      const { value } = await sealRecord(step, cipher)
      const first = await shared.finishStep({ ...step, value }, transaction)
      return first === value ? step.value : await cipher.open(first, bindingOf(step))
    },
    finishedSteps: async (...page) => {
      const { steps, next } = await shared.finishedSteps(...page)
      return { steps: await openReadable(steps, cipher), next }
    },
    begunSteps: (...query) => shared.begunSteps(...query),
    steps: async (...query) => await openRecords(await shared.steps(...query), cipher),
    pauses: () => shared.pauses(),
    setPaused: (...change) => shared.setPaused(...change),
    // A list holds only names and options from the code.
    recordSubscribers: (list) => shared.recordSubscribers(list),
    knownSubscribers: () => shared.knownSubscribers(),
    refreshSubscribers: (transaction) => shared.refreshSubscribers(transaction),
    setSchedule: async (row, ...terms) => await shared.setSchedule(await sealed(row), ...terms),
    retimeSchedule: (...change) => shared.retimeSchedule(...change),
    pauseSchedule: (key) => shared.pauseSchedule(key),
    resumeSchedule: (row) => shared.resumeSchedule(row),
    rewriteSchedule: async (row, revision) =>
      await shared.rewriteSchedule(await sealed(row), revision),
    removeSchedule: (...change) => shared.removeSchedule(...change),
    schedules: async (...range) =>
      await Promise.all((await shared.schedules(...range)).map(opened)),
    // A row that cannot be opened stays sealed, so that it does not hold up the rest of its batch.
    claimSchedules: async (...claim) => {
      const rows = await shared.claimSchedules(...claim)
      return await Promise.all(rows.map((row) => opened(row).catch(() => row)))
    },
    startRun: async (key, job) => await shared.startRun(key, await cipher.sealJob(job)),
    endRun: (end) => shared.endRun(end),
    lastRuns: (...query) => shared.lastRuns(...query),
    // Each tick seals its schedule again, so that an old key can be retired.
    fire: async (ticks) => {
      const all = ticks.map(async ({ schedule, job, ...times }) => {
        return { schedule: await sealed(schedule), job: await cipher.sealJob(job), ...times }
      })
      await shared.fire(await Promise.all(all))
    },
  }
}

function encryptedFamilies(families: Families, cipher: Cipher): Families {
  return {
    append: async (record, jobs, transaction) => {
      const parts = [cipher.seal(record.value, bindingOf(record)), ...jobs.map(cipher.sealJob)]
      // An await would cost a call in a transaction one more statement.
      const ready = parts.some((part) => part instanceof Promise)
        ? await Promise.all(parts.map(async (part) => part))
        : parts
      const [value, ...sealed] = ready as [string, ...MessageToStore[]]
      const stays = await families.append({ ...record, value }, sealed, transaction)
      return typeof stays === 'string' ? await cipher.open(stays, bindingOf(record)) : stays
    },
    wakeParent: (...family) => families.wakeParent(...family),
    states: (...family) => families.states(...family),
    outcomes: async (...range) => await openRecords(await families.outcomes(...range), cipher),
    idle: async (...query) =>
      await Promise.all((await families.idle(...query)).map(cipher.openJob)),
  }
}

async function sealRecord(record: JobRecord, cipher: Cipher): Promise<JobRecord> {
  const attached = record.attached && {
    entries: record.attached.entries,
    details: await Promise.all(record.attached.details.map((one) => sealRecord(one, cipher))),
  }
  return { ...record, attached, value: await cipher.seal(record.value, bindingOf(record)) }
}

function openRecords(records: readonly JobRecord[], cipher: Cipher): Promise<JobRecord[]> {
  return Promise.all(
    records.map(async (one) => ({ ...one, value: await cipher.open(one.value, bindingOf(one)) })),
  )
}

/** The record of an event is bound without its cluster, which `movePostgresJobs` changes. */
function bindingOf({ id, name }: Pick<JobRecord, 'id' | 'name'>): Binding {
  return ['record', name.startsWith('event ') ? id.slice(id.lastIndexOf(' ') + 1) : id, name]
}
