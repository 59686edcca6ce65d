import { type ApplicationId, type ErrorCode, type NodeId, NodosumError } from '@nodosum/kernel'
import type { TableSizes } from '@nodosum/kernel/internal'
import type { ValidationResult } from '../base/standard-schema.ts'
import type { Waits } from '../base/waits.ts'
import type { TopicMethod } from '../contracts/method.ts'
import type { Gap, LossReason, TopicSnapshot } from '../contracts/topic-calls.ts'
import type { Environment } from '../environment/environment.ts'
import type { AccessDecision, AccessRules } from '../ports.ts'
import type { Handlers } from '../receive/handlers.ts'
import type { TopicDependencies } from './dependencies.ts'
import { topicId, topicsMax } from './topic-wire.ts'

/** A process whose access is checked. Decisions are cached per object. */
export interface Caller {
  readonly nodeId: NodeId
  readonly identity: string | null
}

/** Each contract takes a lane, and a gap notice cannot be sent past the default `lanesPerApplicationMax`. */
const contractsMax = 100

type Verb = 'publish' | 'subscribe'

/** A topic that this node has published or subscribed to: its stats and access decisions. */
export class Topic {
  readonly id: string
  readonly name: string
  /** Those of the topic's contract. */
  readonly handlers: Handlers
  readonly stats: Record<Exclude<keyof TopicSnapshot, 'gaps'>, number> = {
    published: 0,
    received: 0,
    dropped: 0,
    subscriptions: 0,
    handlerErrors: 0,
  }
  readonly gaps: Record<LossReason, number> = {
    missed: 0,
    failed: 0,
    back: 0,
    late: 0,
    invalid: 0,
    denied: 0,
  }
  readonly losses: TopicLosses = new TopicLosses()
  /** The topics of its contract, including itself. */
  siblings: readonly Topic[] = []
  lastPublishMs: number | null = null
  /** The latest gap that a contract mismatch or an access rule caused. */
  lastRejection: (Gap & { readonly atMs: number }) | null = null
  readonly #drops: Environment['drops']
  #decisions:
    | ({ readonly rules: AccessRules } & Record<Verb, WeakMap<Caller, AccessDecision>>)
    | null = null

  constructor(handlers: Handlers, name: string, drops: Environment['drops']) {
    this.#drops = drops
    this.id = topicId(handlers.application, name)
    this.name = name
    this.handlers = handlers
  }

  /** The name in errors and logs. */
  get label(): string {
    return `${this.handlers.application}.${this.name}`
  }

  /** Counts and logs one copy that this node has dropped. */
  dropped(code: ErrorCode, peer: NodeId): void {
    this.stats.dropped += 1
    this.reportDropped(code, peer, 1)
  }

  reportDropped(code: ErrorCode, peer: NodeId, count: number): void {
    const { application } = this.handlers
    this.#drops.report({ application, method: this.name, code, peer, count })
  }

  /** Whether `authorize` would deny the caller's messages. Unlike it, this logs and counts nothing. */
  wouldDeny(rules: AccessRules | null, { nodeId: from, identity }: Caller): boolean {
    if (rules === null || rules.isDryRun) return false
    const { application } = this.handlers
    return (
      rules.judge({ application, method: this.name, verb: 'publish', from, identity }).refusal !==
      null
    )
  }

  /** Returns the reason for a denial, or null. Denials never count toward a ban: the caller gets no error. */
  authorize(rules: AccessRules | null, verb: Verb, caller: Caller): string | null {
    if (rules === null) return null
    if (this.#decisions?.rules !== rules)
      this.#decisions = { rules, publish: new WeakMap(), subscribe: new WeakMap() }
    const { handlers, name: method } = this
    const { nodeId: from, identity } = caller
    let decision = this.#decisions[verb].get(caller)
    if (decision === undefined) {
      decision = rules.judge({ application: handlers.application, method, verb, from, identity })
      this.#decisions[verb].set(caller, decision)
    }
    return handlers.enforce(rules, decision, verb, method, from)?.message ?? null
  }
}

/** The topics that this node has used. */
export class TopicTable {
  readonly byId: Map<string, Topic> = new Map()
  readonly #byMethod = new WeakMap<TopicMethod, Topic>()
  readonly #deps: TopicDependencies
  readonly #self: Caller

  constructor(deps: TopicDependencies) {
    this.#deps = deps
    this.#self = { nodeId: deps.environment.self, identity: null }
  }

  /** Returns the topic for a call of this node. @throws `ACL_DENIED`, `LIMIT_PENDING` */
  admit(verb: Verb, method: TopicMethod): Topic {
    const topic = this.of(method)
    const denial = topic.authorize(this.#deps.environment.access, verb, this.#self)
    if (denial !== null) throw new NodosumError('ERR_NODOSUM_ACL_DENIED', denial)
    return topic
  }

  /** Like `admit`, without the access rules. */
  of(method: TopicMethod): Topic {
    return this.#byMethod.get(method) ?? this.#register(method)
  }

  snapshot(): Record<string, Record<string, TopicSnapshot>> {
    const contracts = new Map<string, Record<string, TopicSnapshot>>()
    for (const { handlers, name, stats, gaps } of this.byId.values())
      contracts.getOrInsert(handlers.application, {})[name] = { ...stats, gaps: { ...gaps } }
    return Object.fromEntries(contracts)
  }

  countTables(tables: TableSizes): void {
    tables.add('topics', { size: this.byId.size, max: topicsMax })
  }

  #register(method: TopicMethod): Topic {
    let topic = this.byId.get(topicId(method.application, method.name))
    if (topic === undefined) {
      const contracts = new Set<string>(
        [...this.byId.values()].map(({ handlers }) => handlers.application),
      )
      if (this.byId.size >= topicsMax || contracts.add(method.application).size > contractsMax) {
        const message = `a node can use at most ${topicsMax} topics in ${contractsMax} contracts; put names made at run time in the key`
        throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message)
      }
      topic = new Topic(
        this.#deps.handlersOf(method.application as ApplicationId),
        method.name,
        this.#deps.environment.drops,
      )
      this.byId.set(topic.id, topic)
      const siblings = [...this.byId.values()].filter(
        ({ handlers }) => handlers.application === method.application,
      )
      for (const one of siblings) one.siblings = siblings
    }
    this.#byMethod.set(method, topic)
    return topic
  }
}

/** Losses that are further apart than this are separate incidents. */
const quietMs = 30_000
/** A lost connection causes a gap too, so fewer gaps do not show that a subscriber is slow. */
const gapsTolerated = 4

interface Backlog {
  readonly isFull: boolean
  readonly isClosed: boolean
}

interface Incident {
  readonly sinceMs: number
  lastMs: number
  /** The messages that full subscriptions have dropped. */
  dropped: number
  /** The seconds in which messages were missed, including those that a publisher has dropped. */
  gaps: number
}

/** Tracks the messages of one topic that this node's subscriptions lose because they are too slow. */
export class TopicLosses {
  #incident: Incident | null = null
  /** The reference is weak, so that a closed subscription can be collected. */
  #lastFull: WeakRef<Backlog> | null = null

  dropped(subscription: Backlog, nowMs: number): void {
    this.#extend(nowMs).dropped += 1
    if (this.#lastFull?.deref() !== subscription) this.#lastFull = new WeakRef(subscription)
  }

  missed(nowMs: number): void {
    this.#extend(nowMs).gaps += 1
  }

  /** Returns the current incident, if it needs an operator. */
  current(nowMs: number): Readonly<Incident> | null {
    const incident = this.#ongoing(nowMs)
    return incident && (incident.dropped > 0 || incident.gaps > gapsTolerated) ? incident : null
  }

  #extend(nowMs: number): Incident {
    this.#incident = this.#ongoing(nowMs) ?? { sinceMs: nowMs, lastMs: nowMs, dropped: 0, gaps: 0 }
    this.#incident.lastMs = nowMs
    return this.#incident
  }

  #ongoing(nowMs: number): Incident | null {
    if (this.#incident === null || nowMs - this.#incident.lastMs < quietMs) return this.#incident
    // A subscription that is still full will drop the next message, however late that comes.
    const subscription = this.#lastFull?.deref()
    return subscription?.isFull && !subscription.isClosed ? this.#incident : null
  }
}

/** Gives an async schema a deadline, because later messages wait for it. Never rejects. */
export function withDeadline(
  validation: ValidationResult | Promise<ValidationResult>,
  topic: Topic,
  waits: Waits,
): ValidationResult | Promise<ValidationResult> {
  if ('issues' in validation) return validation
  const { sendTimeoutMs } = topic.handlers.policy.settings
  const issues = [`payload: validation timed out after ${sendTimeoutMs} ms`]
  return waits
    .during(validation, sendTimeoutMs, undefined)
    .catch(() => ({ value: undefined, issues }))
}
