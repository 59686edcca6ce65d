import {
  type ControlCaller,
  isNodosumError,
  type JobReport,
  type JobState,
  type MessageStore,
  type NodeId,
} from '@nodosum/kernel'
import type {
  ChildrenReport,
  EventReport,
  GroupHold,
  JobData,
  JobMethod,
  JobStoreNodes,
  KeptState,
  MissingNode,
} from '@nodosum/kernel/internal'
import { membersOf } from '@nodosum/messaging/internal'
import { childSteps } from '../records/families.ts'
import { stepNameOf } from '../records/job-ids.ts'
import { decodeResult } from '../records/job-results.ts'
import type { JobStatus } from '../records/job-status.ts'
import { decodeValue, unstorable } from '../records/job-values.ts'
import { openedValue } from '../records/kept-job.ts'
import type { FoundJob } from '../waiters/job-waiters.ts'
import type { WorkerLimit } from '../workers/worker-slots.ts'
import type { HoldsRequest } from './group-holds.ts'
import { type AccessContext, denialOf, isRestricted } from './job-access.ts'
import type { JobList, JobListOptions } from './job-api.ts'
import { checkMessageId, type JobAddress } from './job-arguments.ts'
import { JobLists, type JobListsDependencies } from './job-lists.ts'
import { ClusterJobs, type ClusterJobsDependencies } from './jobs.ts'
import type { ParseEnvelope } from './ports.ts'
import { frameOf, type JobQuery } from './query-table.ts'
import type { FamilyJob } from './read-families.ts'
import { StoreFinder } from './store-finder.ts'
import { StoredSchedules, type StoredSchedulesDependencies } from './stored-schedules.ts'

/** For the queries that a node answers from memory. A page must load within a second. */
const quickTimeoutMs = 800

const stepsShown = 100
/** A filtered list reads up to 20,000 rows for one page. */
const scansMax = 40
/** During a deploy, the workers of an application can differ in their methods. */
const workersAsked = 3
const methodsTimeoutMs = 3_000

interface JobInspectorDependencies
  extends ClusterJobsDependencies,
    JobListsDependencies,
    StoredSchedulesDependencies {
  /** This node's store, which is null until it is open. */
  readonly stored: {
    readonly store: MessageStore | null
    readonly deadLetters: { read(id: string): Promise<object | null> }
  }
  readonly parseEnvelope: ParseEnvelope
  ownAccess(): AccessContext
  /** @throws `ACL_DENIED` if this node's store has the job, and the rules hide it from the peer */
  isVisibleTo(peer: ControlCaller, id: string): Promise<boolean>
}

/** Reads jobs for the admin API. Unlike `node.jobs`, it returns partial results when nodes do not respond. */
export class JobInspector {
  readonly schedules: Pick<
    StoredSchedules,
    'list' | 'retime' | 'removeByName' | 'runByName' | 'pauseByName' | 'resumeByName'
  >
  readonly #dependencies: JobInspectorDependencies
  readonly #stores: StoreFinder

  constructor(dependencies: JobInspectorDependencies) {
    this.#dependencies = dependencies
    this.#stores = new StoreFinder(dependencies)
    this.schedules = new StoredSchedules(dependencies)
  }

  /** Whether the access rules may hide jobs from this node. */
  isRestricted(): boolean {
    return isRestricted(this.#dependencies.ownAccess())
  }

  /** Asks workers for the methods whose jobs this node may read. Resolves with null if none can say. */
  async methods(application: string): Promise<JobMethod[] | null> {
    const { directory, channel, ownAccess } = this.#dependencies
    const request = { kind: 'handles', application, method: null, listsAll: true }
    const answers = await Promise.all(
      membersOf(directory, application)
        .slice(0, workersAsked)
        .map((node) =>
          channel.request(node, request, { timeoutMs: methodsTimeoutMs }).catch(() => null),
        ),
    )
    const lists = answers.filter(Array.isArray) as [method: string, isJob: boolean][][]
    if (lists.length === 0) return null
    return [...new Map(lists.flat())]
      .map(([method, isJob]) => ({ application, method, isJob }))
      .filter((one) => denialOf(one, ownAccess()) === null)
  }

  /** Asks a node which limits keep it from taking jobs. Resolves with null if it does not respond. */
  async limitsOf(node: string): Promise<{ application: string; limit: WorkerLimit }[] | null> {
    const answer = await this.#dependencies.channel
      .request(node as NodeId, { kind: 'limits' }, { timeoutMs: quickTimeoutMs })
      .catch(() => null)
    return Array.isArray(answer) ? answer : null
  }

  /** Finds the stores of the live nodes. */
  async stores(): Promise<JobStoreNodes[]> {
    return (await this.#stores.all()).map(({ id, nodes, error }) => {
      const problem = error === null ? null : reasonOf(nodes[0], error)
      return { sharedId: id.startsWith('@') ? null : id, nodes, problem }
    })
  }

  /** Names the members whose store no live node can read. */
  unreachable(): MissingNode[] {
    return this.#stores.unreachable()
  }

  /**
   * Collects the report of each node with a store, and adds the saved activity of the processes that do not answer.
   *
   * @param application includes its completed jobs
   */
  async reports(
    application: string | undefined,
  ): Promise<{ reports: (JobReport & { readonly node: string })[]; missing: MissingNode[] }> {
    const { channel } = this.#dependencies
    const query = { verb: 'report', application } as const
    const missing: MissingNode[] = []
    const request = async (node: NodeId, what: JobQuery) =>
      (await channel.request(node, frameOf(what), {
        timeoutMs: quickTimeoutMs,
      })) as JobReport | null
    const readStores = new Set<string>()
    const ask = async (node: NodeId) => {
      try {
        const report = await request(node, query)
        if (report === null) return []
        // The first node of each store to answer also reads what the others have saved there.
        const store = report.sharedId ?? `@${node}`
        if (readStores.has(store)) return [{ ...report, node }]
        readStores.add(store)
        const full = await request(node, { ...query, withSaved: true }).catch(() => null)
        return [{ ...(full ?? report), node }]
      } catch (error) {
        missing.push({ node, reason: reasonOf(node, error) })
        return []
      }
    }
    const answers = (await Promise.all(this.#stores.nodes().map(ask))).flat()
    const counted = new Set(answers.map(({ processId }) => processId))
    const reports = answers.map(({ saved = [], ...report }) => {
      const absent = saved.filter(({ processId }) => !counted.has(processId))
      // A store may be a copy of another.
      for (const { processId } of absent) counted.add(processId)
      return { ...report, activity: [report, ...absent].flatMap(({ activity }) => activity) }
    })
    return { reports, missing }
  }

  /** @param payloadBytesMax with `withPayloads`: larger payloads are left out, which keeps previews cheap */
  async list<State extends JobState | KeptState = JobState>(
    page: JobListOptions<State> | undefined,
    payloadBytesMax?: number,
  ): Promise<JobList<JobState | State> & { missing: MissingNode[] }> {
    const missing = this.unreachable()
    const jobs = new JobLists(
      {
        ...this.#dependencies,
        probeTimeoutMs: quickTimeoutMs,
        scansMax,
        payloadBytesMax,
        withOwnIds: true,
        skip: (node, error) => missing.push({ node, reason: reasonOf(node, error) }),
      },
      this.#stores,
    )
    return { ...((await jobs.list(page)) as JobList<JobState | State>), missing }
  }

  /** Finds a job in any store, also one that has finished. Its values are decoded, but not validated. */
  async status(address: JobAddress): Promise<JobStatus | null> {
    const { codec } = this.#dependencies
    if (address.of === undefined && !checkMessageId('get', address.id)) return null
    const [found] = await new ClusterJobs(this.#dependencies).ask({
      verb: 'find',
      ...address,
      withReplaced: true,
    })
    if (found === undefined) return null
    const { isShared: _, progressOrder: _order, progress, result, ...status } = found as FoundJob
    return {
      ...status,
      progress: progress && decodeValue(codec, progress),
      result: result && decodeResult(codec, result),
    }
  }

  /** Reads the last finished steps of a job in this node's store, oldest first. */
  async steps(messageId: string): Promise<{ name: string; result: unknown }[]> {
    const { stored, codec } = this.#dependencies
    return ((await stored.store?.shared?.steps(messageId, stepsShown)) ?? [])
      .map(({ name, value }) => ({ name: stepNameOf(name), value }))
      .filter(({ name }) => !Object.values(childSteps).some((prefix) => name.startsWith(prefix)))
      .map(({ name, value }) => ({
        name,
        result: value.startsWith(unstorable)
          ? undefined
          : decodeValue(codec, value.split(' ')[0] as string),
      }))
  }

  /** Finds the events with an id, newest first in each store. */
  events(eventId: string): Promise<EventReport<FamilyJob>[]> {
    return this.#askShared({ verb: 'events', eventId })
  }

  /** Reads a job's last calls of `context.children`. */
  children(id: string): Promise<ChildrenReport<FamilyJob>[]> {
    return this.#askShared({ verb: 'children', id })
  }

  /** Finds up to `limit` groups in each store whose limit holds jobs back. */
  holds(request: HoldsRequest): Promise<GroupHold[]> {
    return this.#askShared({ verb: 'holds', ...request })
  }

  async #askShared<Row>(query: JobQuery): Promise<Row[]> {
    const shared = (await this.#stores.all()).filter(({ id }) => !id.startsWith('@'))
    const { timeoutMs } = this.#dependencies
    const answers = await Promise.all(shared.map((one) => this.#stores.ask(one, query, timeoutMs)))
    return answers.flatMap((rows) => (rows ?? []) as Row[])
  }

  /**
   * Reads the application data of a job in this node's store. Resolves with null if it is not there.
   *
   * @throws `ACL_DENIED` if the peer that asks may not read the job
   */
  async read(id: string, peer?: ControlCaller): Promise<JobData | null> {
    const { stored, codec, parseEnvelope, isVisibleTo } = this.#dependencies
    if (stored.store === null) return null
    if (peer !== undefined && !(await isVisibleTo(peer, id))) return null
    const filter = { id, nowMs: 0, withPayload: true }
    const [job] = await stored.store.jobs(filter, { after: 0, limit: 1 })
    if (job?.payload === undefined) {
      const [kept] = await stored.store.records.lists.read([id], ['payload'])
      if (kept === undefined) return (await stored.deadLetters.read(id)) as JobData | null
      return { payload: decodeValue(codec, openedValue(kept)), headers: {}, to: null }
    }
    const { cbor = false, headers = {}, to = null } = parseEnvelope(job.envelope) ?? {}
    return { payload: codec.decode(Buffer.from(job.payload), cbor), headers, to }
  }
}

function reasonOf(node: NodeId, error: unknown): string {
  if (isNodosumError(error, 'ERR_NODOSUM_REQUEST_TIMEOUT')) return 'not responding'
  return (error as Error).message.replace(`${node}: `, '')
}
