import type { ApplicationId, HealthCheck, HealthProblem } from '@nodosum/kernel'
import { BoundedMap, healthCheck, type TableSizes } from '@nodosum/kernel/internal'
import { Application } from '../application/application.ts'
import { limitReached } from '../base/failure.ts'
import { messagingLimit } from '../base/limit.ts'
import type { MessageContext } from '../contracts/handler-context.ts'
import type { Environment } from '../environment/environment.ts'
import type { PeerLinks } from '../links/peer-links.ts'
import type { ApplicationOptions } from '../options.ts'
import { ApplicationPolicy } from '../policy/application-policy.ts'
import type { ApplicationSnapshot } from '../policy/application-snapshot.ts'
import { Handlers } from '../receive/handlers.ts'
import { stateChannelPrefix } from '../routing/state-port.ts'
import { inFlight } from '../stats/delivery-ledger.ts'
import type { MethodHistory } from '../stats/served-method.ts'
import { idempotencyApplication } from '../wire/key-messages.ts'
import { topicsApplication } from '../wire/topic-frames.ts'
import { jobsApplication } from './jobs-port.ts'

interface Registered {
  readonly application: Application
  readonly handlers: Handlers
}

interface ApplicationTableDependencies {
  readonly environment: Environment
  readonly links: PeerLinks
  readonly calls: MessageContext['node']
  readonly isControl: (application: string) => boolean
  readonly handlersChanged: () => void
}

/** The applications that a node runs or calls, each created on first use. */
export class ApplicationTable {
  /** The channels are kept apart, so that they do not count toward `applicationsMax` and are not announced. */
  readonly jobChannel: Registered
  readonly topicChannel: Registered
  readonly keyChannel: Registered
  readonly #applications: BoundedMap<string, Registered>
  readonly #deps: ApplicationTableDependencies
  #isDraining = false

  constructor(deps: ApplicationTableDependencies) {
    this.#deps = deps
    this.#applications = new BoundedMap(deps.environment.options.applicationsMax)
    this.jobChannel = this.#create(jobsApplication as ApplicationId)
    this.jobChannel.handlers.authorizesCalls = true
    this.topicChannel = this.#create(topicsApplication)
    this.keyChannel = this.#create(idempotencyApplication)
    this.keyChannel.handlers.authorizesCalls = true
  }

  get(id: string): Registered | undefined {
    return this.#applications.get(id)
  }

  values(): Iterable<Registered> {
    return this.#applications.values()
  }

  /** Like `values`, but including the channels. */
  get all(): readonly Registered[] {
    return [...this.values(), this.jobChannel, this.topicChannel, this.keyChannel]
  }

  /** Finds or adds an application. @throws `LIMIT_PENDING` past `applicationsMax` */
  register(id: ApplicationId): Registered {
    const known = this.#applications.get(id)
    if (known !== undefined) return known
    const registered = this.#create(id)
    if (!this.#applications.set(id, registered)) {
      const limit = messagingLimit('applicationsMax', this.#applications.max)
      const message = 'this node has too many applications'
      throw limitReached('ERR_NODOSUM_LIMIT_PENDING', message, limit)
    }
    return registered
  }

  /** Returns the handlers for a lane that a peer has opened, or null if the table is full. */
  handlersForPeer(id: ApplicationId): Handlers | null {
    if (id === jobsApplication) return this.jobChannel.handlers
    if (id === topicsApplication) return this.topicChannel.handlers
    if (id === idempotencyApplication) return this.keyChannel.handlers
    const fits = this.#applications.has(id) || !this.#applications.isFull
    return fits ? this.register(id).handlers : null
  }

  /** Replaces the defaults of every application. Their own settings are kept. */
  useDefaults(defaults: ApplicationOptions): void {
    for (const { handlers } of this.values())
      handlers.policy.useDefaults(defaultsOf(handlers.application, defaults))
  }

  /** The number of user handlers that are running. */
  get busy(): number {
    return this.#ofUsers.reduce((sum, { busy }) => sum + busy, 0)
  }

  /** The number of running or queued user handlers whose calls may not be tracked. */
  get untracked(): number {
    return this.#ofUsers.reduce(
      (sum, { untracked, requests }) => sum + untracked + requests.waiting,
      0,
    )
  }

  get #ofUsers(): readonly Handlers[] {
    return [...this.values()].map(({ handlers }) => handlers).filter((one) => !one.policy.isControl)
  }

  /** Internal applications never drain, because other nodes poll the progress of the drain. */
  setDraining(isDraining: boolean): void {
    this.#isDraining = isDraining
    for (const handlers of this.#ofUsers) {
      handlers.draining = isDraining
      if (!isDraining) handlers.slotWatcher?.schedule()
    }
  }

  /** Logs the calls that a closing node abandons. Streams may be endless, so they do not count. */
  logUnfinished(): void {
    for (const { application, busy, running } of this.#ofUsers) {
      const count = busy - running.streams
      if (count === 0) continue
      const message = `the node closed before ${count} ${count === 1 ? 'handler' : 'handlers'} of ${application} had finished; drain it first, with enough time`
      this.#deps.environment.logger.warn({ event: 'close.unfinished', application, count }, message)
    }
  }

  snapshot(): Record<string, ApplicationSnapshot> {
    const all = new Map<string, ApplicationSnapshot>()
    for (const [id, { handlers }] of this.#applications) {
      const { traffic, running, requests, policy } = handlers
      const { total } = traffic
      all.set(id, {
        ...total,
        inFlight: inFlight(total),
        messagesRunning: running.messages,
        requestsRunning: running.requests,
        streamsRunning: running.streams,
        requestsWaiting: requests.waiting,
        requestsShed: handlers.shedding.count,
        messages: traffic.messageSnapshot(),
        methods: handlers.servedMethods.map((one) => one.snapshot()),
        requestBytes: traffic.requestBytes.snapshot(),
        denied: { ...handlers.denied },
        ...policy.snapshot(),
      })
    }
    return Object.fromEntries(all)
  }

  methodHistories(): (MethodHistory & { readonly application: string })[] {
    return [...this.#applications.values()].flatMap(
      ({ handlers: { application, servedMethods } }) =>
        servedMethods.map((one) => ({ application, ...one.history() })),
    )
  }

  health(others: readonly HealthProblem[]): HealthCheck {
    const problems = [...this.#applications.values()].flatMap(({ handlers }) =>
      handlers.failures.problems(handlers.application),
    )
    problems.push(...this.#ofUsers.flatMap(hangingMethods), ...others)
    return healthCheck('handlers', `${problems.length} failing`, problems)
  }

  countTables(tables: TableSizes): void {
    tables.add('applications', this.#applications)
    for (const { application, handlers } of this.#applications.values()) {
      application.countTables(tables)
      handlers.requests.countTables(tables)
      handlers.policy.breakers.countTables(tables)
      handlers.policy.quotas.countTables(tables)
    }
  }

  #create(id: ApplicationId): Registered {
    const { environment, links, calls, isControl, handlersChanged } = this.#deps
    const { scheduler, random, options } = environment
    const policy = new ApplicationPolicy({
      application: id,
      isControl: isControl(id),
      logger: environment.logger,
      settings: defaultsOf(id, options),
      scheduler,
      random: random.stream(`breakers of ${id}`),
    })
    const handlers = new Handlers(policy, environment, calls)
    handlers.draining = this.#isDraining && !policy.isControl
    const application = new Application(handlers, links, environment, handlersChanged)
    return { application, handlers }
  }
}

/** A control handler waits for each job that outlives its sender, each key that is lent, and each running call that is asked for. */
function defaultsOf(id: string, defaults: ApplicationOptions): ApplicationOptions {
  const hasLongHandlers =
    id === jobsApplication || id === idempotencyApplication || id.startsWith(stateChannelPrefix)
  return hasLongHandlers ? { ...defaults, handlerConcurrencyMax: 65_536 } : defaults
}

/** A few late handlers are ordinary, for example if their callers have short timeouts. */
const handlersMin = 10

/** Names the methods whose request handlers go on after their callers have given up. */
function hangingMethods({ application, requests }: Handlers): HealthProblem[] {
  return [...requests.overdue()]
    .filter(([, count]) => count >= handlersMin)
    .map(([method, count]) => {
      const name = method === null ? application : `${application}/${method}`
      return {
        title: `Handlers of ${name} hang`,
        detail: `${count} handlers of ${name} are still running after their requests have timed out`,
        remedy:
          'Check what the handler waits for, and pass context.signal to it, so that it ends with its request.',
        subject: { kind: 'application', name: application },
      }
    })
}
