import { asciiJson, hashText } from '@nodosum/kernel/internal'
import { invalid } from '../base/failure.ts'
import { anyPayload, type EventDefinition } from './definitions.ts'
import type { MethodHandler } from './handler.ts'
import type { JobMethod, MethodName } from './method.ts'

/** A contract in the option `subscribers`: any result of `contract()`. */
export interface SubscribingContract {
  readonly id: string
  readonly implement: unknown
}

export function isContract(value: unknown): value is SubscribingContract {
  const { id, implement } = Object(value) as SubscribingContract
  return typeof id === 'string' && typeof implement === 'function'
}

/** What a client needs to build the job of a subscriber whose contract it lacks. */
interface RecordedJob
  extends Pick<
    JobMethod,
    'application' | 'name' | 'job' | 'keepMs' | 'keepPayload' | 'groupBy' | 'orderingKeyBy'
  > {
  readonly event: string
  readonly hasResult: boolean
}

/** A server's list, as the store keeps it. */
interface RecordedList {
  readonly digest: string | null
  readonly jobs: readonly RecordedJob[]
}

/** The jobs that subscribe to each event, in the code of this process. */
export class Subscribers {
  /** Identifies the subscriptions, whatever their order and options. Null without the option `subscribers`. */
  readonly digest: string | null
  readonly #jobs = new Map<string, JobMethod[]>()
  /** The last list of the servers, so that each `emit` need not parse it. */
  #parsed: { readonly text: string; readonly list: RecordedList } | null = null

  constructor(contracts: readonly SubscribingContract[] | undefined) {
    for (const job of (contracts ?? []).flatMap(Object.values) as JobMethod[]) {
      if (job.on === undefined || this.#has(job.on.name, job.application, job.name)) continue
      this.#jobs.set(job.on.name, [...this.#of(job.on.name), job])
    }
    const names = [...this.#jobs].flatMap(([event, jobs]) =>
      jobs.map(({ application, name }) => `${event} ${application} ${name}`),
    )
    this.digest = contracts ? (hashText(names.sort().join()) >>> 0).toString(36) : null
  }

  /** Returns the jobs in the order of the list. @throws `CONFIG_INVALID` without the option `subscribers` */
  of({ name }: EventDefinition): readonly JobMethod[] {
    if (this.digest !== null) return this.#of(name)
    throw invalid(
      `cannot emit ${name}, because this process does not know the subscribers: give every process the same option subscribers, such as [billing, mail]`,
    )
  }

  /** Returns this list for `addedTo` in other processes. The text does not depend on the order of the contracts. */
  format(): string {
    const jobs = [...this.#jobs].flatMap(([event, methods]) =>
      methods.map((method): RecordedJob => {
        const { application, name, job, keepMs, keepPayload, groupBy, orderingKeyBy } = method
        const hasResult = method.result !== undefined
        return {
          event,
          application,
          name,
          job,
          keepMs,
          keepPayload,
          hasResult,
          groupBy,
          orderingKeyBy,
        }
      }),
    )
    jobs.sort((one, other) => (keyOf(one) < keyOf(other) ? -1 : 1))
    return asciiJson(JSON.stringify({ digest: this.digest, jobs } satisfies RecordedList))
  }

  /**
   * Returns the subscribers of an event that the servers have beyond `listed`, with the digest of their list. If they
   * lack one of `listed`, it returns neither: they may have renamed that one, which would then get the event twice.
   */
  addedTo(
    listed: readonly MethodName[],
    event: EventDefinition,
    text: string | null,
  ): { readonly added: readonly JobMethod[]; readonly digest?: string | undefined } {
    if (text === null) return { added: [] }
    if (this.#parsed?.text !== text) this.#parsed = { text, list: JSON.parse(text) }
    const { digest, jobs } = this.#parsed.list
    const theirs = jobs.filter((job) => job.event === event.name)
    const keys = new Set(listed.map(keyOf))
    const added = theirs.filter((job) => !keys.has(keyOf(job)))
    if (theirs.length - added.length < keys.size) return { added: [] }
    return { added: added.map((job) => methodOf(job, event)), digest: digest ?? undefined }
  }

  /** All processes share one list, so a subscriber that it lacks here would get no event. @throws `CONFIG_INVALID` */
  checkListed(application: string, methods: ReadonlyMap<string, MethodHandler>): void {
    for (const [name, method] of methods) {
      const on = method.kind === 'message' ? method.on : undefined
      if (on === undefined || this.#has(on, application, name)) continue
      throw invalid(
        `${application}.${name} would never get the event ${on}: add the contract ${application} to the option subscribers, in every process`,
      )
    }
  }

  #has(event: string, application: string, method: string): boolean {
    return this.#of(event).some((job) => job.application === application && job.name === method)
  }

  #of(event: string): readonly JobMethod[] {
    return this.#jobs.get(event) ?? []
  }
}

function keyOf({ application, name }: MethodName): string {
  return `${application} ${name}`
}

/** Only the worker validates a result, so any schema stands for that of the contract. */
function methodOf({ event: _, hasResult, ...job }: RecordedJob, on: EventDefinition): JobMethod {
  const schemas = { payload: on.payload, result: hasResult ? anyPayload : undefined }
  return {
    ...job,
    ...schemas,
    kind: 'message',
    guarantee: 'at-least-once',
    progress: undefined,
    on,
  }
}
