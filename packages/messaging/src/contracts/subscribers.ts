import { hashText } from '@nodosum/kernel/internal'
import { invalid } from '../base/failure.ts'
import type { EventDefinition } from './definitions.ts'
import type { MethodHandler } from './handler.ts'
import type { JobMethod } from './method.ts'

/** A contract in the option `subscribers`: any result of `contract()`. */
export interface SubscribingContract {
  readonly id: string
  readonly implement: unknown
}

export function isContract(value: unknown): value is SubscribingContract {
  const { id, implement } = Object(value) as SubscribingContract
  return typeof id === 'string' && typeof implement === 'function'
}

/** The jobs that subscribe to each event. Nothing is stored: the code of the emitting process decides. */
export class Subscribers {
  /** Identifies the subscriptions, whatever their order and options. Null without the option `subscribers`. */
  readonly digest: string | null
  readonly #jobs = new Map<string, JobMethod[]>()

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
