import { type ControlCaller, NodosumError } from '@nodosum/kernel'
import { type ControlAccess, schedulePrefix } from '@nodosum/kernel/internal'
import type { Backend } from '../backends/backend.ts'
import { isLockKey, lockKey } from '../core/lease-record.ts'
import type { VoterSet } from '../core/voter-set.ts'
import type { Intent, VoterRequest } from './messages.ts'

/** The decisions of atomic broadcasts, which every participant must be able to read and abort. */
const decisionKey = /^tx\/\d{1,5}$/

/** Applies access rules to the operations of this node, and to the requests that it receives as a voter. */
export class AccessGate {
  readonly #access: ControlAccess
  readonly #self: ControlCaller
  readonly #identityOf: ((node: string) => string | null) | undefined

  constructor(self: string, access: ControlAccess, identityOf?: (node: string) => string | null) {
    this.#access = access
    this.#self = { from: self, identity: null }
    this.#identityOf = identityOf
  }

  authorizeLock(name: string): NodosumError | null {
    return this.authorizeKey(lockKey(name))
  }

  authorizeIntent(
    { action, what }: Intent,
    caller: ControlCaller = this.#self,
  ): NodosumError | null {
    return this.#access.authorizeControl(action, caller, what)
  }

  /** The request must be handled in the same tick, while `electorate` is current. */
  authorizeRequest(
    request: VoterRequest,
    caller: ControlCaller,
    electorate: VoterSet,
  ): NodosumError | null {
    if ('electorate' in request)
      return request.intent ? this.authorizeIntent(request.intent, caller) : null
    if (request.kind === 'recover')
      return this.#access.authorizeControl('changeVoters', caller, 'recover')
    // The voter rejects another epoch anyway, and the caller may be a voter in that epoch.
    if (request.kind !== 'keys' && request.epoch !== electorate.epoch) return null
    if ('key' in request && request.isHousekeeping !== true) {
      const { key } = request
      if (isLockKey(key) || key.startsWith('register/')) return this.authorizeKey(key, caller)
      if (decisionKey.test(key)) return null
    }
    if (this.#mayMaintain(caller, electorate)) return null
    return this.#access.authorizeControl('changeVoters', caller, request.kind)
  }

  /** Whether a voter set that this peer reports needs no confirmation. */
  trusts(node: string, electorate: VoterSet): boolean {
    return this.#mayMaintain(this.#callerOf(node), electorate)
  }

  /** Records the report of a voter set that no known voter confirms. Returns null in a dry run. */
  authorizeReport(node: string, { names }: VoterSet): NodosumError | null {
    const what = `unconfirmed voter set ${names.join(' ')}`
    return this.#access.authorizeControl('changeVoters', this.#callerOf(node), what)
  }

  #callerOf(from: string): ControlCaller {
    return { from, identity: this.#identityOf?.(from) }
  }

  #mayMaintain(caller: ControlCaller, { names }: VoterSet): boolean {
    return names.includes(caller.from) || this.#access.allows('changeVoters', caller)
  }

  authorizeKey(key: string, caller: ControlCaller = this.#self): NodosumError | null {
    const access = this.#access
    const application = scheduleApplicationOf(key)
    if (application === null) {
      return access.authorizeControl(isLockKey(key) ? 'useLocks' : 'useRegisters', caller, key)
    }
    // The holders of a schedule's locks plan and run it.
    const denial = isLockKey(key) && access.authorizeServing(application, caller)
    if (denial) return denial
    // A node that may send a schedule's ticks also plans and records them.
    if (access.allowsSend(application, caller)) return null
    return access.authorizeControl('manageSchedules', caller, key)
  }
}

/** A denial travels as a response, because an error would fail the other requests of its batch. */
export function toDenialResponse({ code, message }: NodosumError): unknown {
  return { kind: 'denied', code, message }
}

/** Returns any other response unchanged. @throws `ACL_DENIED` or `AUDIT_FAILED` for a denial */
export function throwIfDenied(response: unknown): unknown {
  const { kind, code, message } = (response ?? {}) as Record<string, unknown>
  if (kind !== 'denied') return response
  throw new NodosumError(
    code === 'ERR_NODOSUM_AUDIT_FAILED' ? code : 'ERR_NODOSUM_ACL_DENIED',
    String(message),
  )
}

/** A schedule's register, its planner's lock, or a tick's lock, which may include the time of the job id. */
const keyPrefix =
  /^(?:(?:register|lock\/singleton)\/nodosum\.schedule\/|lock\/nodosum\.schedule\.run\/(?:m?\d{8}T\d{6}\.\d{3}Z\.)?)/

/** Returns the application of the schedule that owns a key of the back end; null for any other key. */
function scheduleApplicationOf(key: string): string | null {
  const prefix = keyPrefix.exec(key)?.[0]
  return prefix === undefined ? null : schedulePrefix + key.slice(prefix.length)
}

/** Wraps a back end, so that it rejects the operations that this node may not perform. */
export function protectBackend(backend: Backend, gate: AccessGate): Backend {
  const deny = (key: string): Promise<never> | null => {
    const denial = gate.authorizeKey(key)
    return denial && Promise.reject(denial)
  }
  return {
    acquire: (claim, isLikelyHeld) =>
      deny(lockKey(claim.name)) ?? backend.acquire(claim, isLikelyHeld),
    renew: (claim) => deny(lockKey(claim.name)) ?? backend.renew(claim),
    release: (claim) => backend.release(claim),
    revoke: (name, holder) => deny(lockKey(name)) ?? backend.revoke(name, holder),
    check: (claim, transaction) => backend.check?.(claim, transaction),
    change: (key, change) => deny(key) ?? backend.change(key, change),
  }
}
