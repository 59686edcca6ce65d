import { type ControlAction, reservedPrefix } from '@nodosum/kernel/internal'
import { type Caller, Callers } from './callers.ts'
import { adminApplication, clusterApplication, controlActions } from './control-actions.ts'

/** The kinds of call that a rule can allow, named after the methods of a node. */
export const accessVerbs = [
  'send',
  'request',
  'stream',
  'broadcast',
  'publish',
  'subscribe',
] as const

/** A kind of call to an application. */
export type AccessVerb = (typeof accessVerbs)[number]

/** Allows the listed callers to call an application. */
export interface AccessRule {
  readonly application: string
  /** Default: all methods, including calls without a method. */
  readonly methods?: readonly string[] | undefined
  /** Default: all verbs. */
  readonly verbs?: readonly AccessVerb[] | undefined
  /** Certificate URIs and node ids, each with an optional trailing `*`. */
  readonly from: readonly string[]
  /**
   * The only nodes that may run the application, in the format of `from`. They may also call it. It needs a rule
   * without `methods` and `verbs`. Default: every node that implements it.
   */
  readonly servedBy?: readonly string[] | undefined
}

/** A call to authorize. */
export interface AccessRequest {
  readonly application: string
  /** Null for a call without a method. */
  readonly method: string | null
  readonly verb: AccessVerb
  readonly caller: Caller
}

/** The result of authorizing a call. */
export interface AccessResult {
  readonly isAllowed: boolean
  /**
   * The indexes of the rules behind the decision. For an allowed call, this is the matching rule. For a
   * denied call, it is all rules of the application. Empty if the application has no rules.
   */
  readonly rules: readonly number[]
}

/** Maximum number of rules named in a denial message. */
const listedRulesMax = 5

export function listRules(rules: readonly number[]): string {
  const names = rules.slice(0, listedRulesMax).map((index) => `access.rules[${index}]`)
  const more = rules.length > listedRulesMax ? ` and ${rules.length - listedRulesMax} more` : ''
  return names.join(', ') + more
}

interface Compiled {
  readonly index: number
  readonly methods: ReadonlySet<string | null> | null
  readonly verbs: ReadonlySet<AccessVerb> | null
  readonly callers: Callers
}

/**
 * Evaluates access rules. An application without rules is open to every caller. An application with rules
 * accepts only calls that match one of them.
 */
export class AccessTable {
  readonly #rules = new Map<string, Compiled[]>()
  readonly #servers = new Map<string, Pick<Compiled, 'index' | 'callers'>[]>()

  constructor(rules: readonly AccessRule[]) {
    for (const [index, { application, methods, verbs, from, servedBy }] of rules.entries()) {
      if (servedBy !== undefined) {
        this.#servers.getOrInsert(application, []).push({ index, callers: new Callers(servedBy) })
      }
      const compiled = {
        index,
        methods: methods === undefined ? null : new Set(methods),
        verbs: verbs === undefined ? null : new Set(verbs),
        // A server can run any handler anyway, and needs the right to take over jobs and state.
        callers: new Callers([...from, ...(servedBy ?? [])]),
      }
      this.#rules.getOrInsert(application, []).push(compiled)
    }
  }

  /** The number of applications that have rules. */
  get applications(): number {
    return this.#rules.size
  }

  /** Whether the rules deny the caller the jobs of some method. */
  hidesJobsFrom(caller: Caller): boolean {
    if (this.#namesAdmin(caller)) return false
    for (const application of this.#rules.keys()) {
      if (application.startsWith(reservedPrefix)) continue
      if (!this.decide({ application, method: null, verb: 'send', caller }).isAllowed) return true
    }
    return false
  }

  /** A tap does not record the verb of a call, so the caller needs all of them. */
  showsPayloads(application: string, method: string | null, caller: Caller): boolean {
    return (
      this.#namesAdmin(caller) ||
      accessVerbs.every((verb) => this.decide({ application, method, verb, caller }).isAllowed)
    )
  }

  /** An admin channel that is open for lack of a rule gives no right to the data of applications. */
  #namesAdmin(caller: Caller): boolean {
    const request = { application: adminApplication, method: null, verb: 'request' } as const
    return this.#rules.has(adminApplication) && this.decide({ ...request, caller }).isAllowed
  }

  namesServersOf(application: string): boolean {
    return this.#servers.has(application)
  }

  decideServing(application: string, server: Caller): AccessResult {
    const rules = this.#servers.get(application) ?? []
    const allowing = rules.find(({ callers }) => callers.has(server))
    if (allowing !== undefined) return { isAllowed: true, rules: [allowing.index] }
    return { isAllowed: rules.length === 0, rules: rules.map(({ index }) => index) }
  }

  /** Unlike the methods of an application, each action is restricted only by the rules that cover it. */
  decideControl(action: ControlAction, caller: Caller): AccessResult {
    const { application } = controlActions[action]
    const request = { application, method: action, verb: 'request', caller } as const
    const isCovered = this.#rules
      .get(application)
      ?.some(({ methods }) => methods?.has(action) !== false)
    if (isCovered || application !== clusterApplication) return this.decide(request)
    const admin = this.decide({ ...request, application: adminApplication, method: null })
    if (admin.rules.length > 0 || action !== 'changeVoters') return admin
    // A node could otherwise evade the rules for locks and registers by making itself the only voter.
    const both = [
      this.decideControl('useLocks', caller),
      this.decideControl('useRegisters', caller),
    ]
    return (
      both.find(({ isAllowed }) => !isAllowed) ?? {
        isAllowed: true,
        rules: both.flatMap(({ rules }) => rules),
      }
    )
  }

  decide({ application, method, verb, caller }: AccessRequest): AccessResult {
    const rules = this.#rules.get(application)
    if (rules === undefined) return { isAllowed: true, rules: [] }
    const allowing = rules.find(
      ({ methods, verbs, callers }) =>
        methods?.has(method) !== false && verbs?.has(verb) !== false && callers.has(caller),
    )
    if (allowing !== undefined) return { isAllowed: true, rules: [allowing.index] }
    return { isAllowed: false, rules: rules.map(({ index }) => index) }
  }
}
