import { createHmac, hash, timingSafeEqual } from 'node:crypto'
import { type DashboardSession, type EndedSessions, signedInMs } from '../core/ended-sessions.ts'
import type { AdminOptions, Scope } from '../options.ts'

/** The scopes that each scope implies. */
const impliedScopes: Readonly<Record<Scope, readonly Scope[]>> = {
  read: ['read'],
  jobs: ['read', 'jobs'],
  operate: ['read', 'operate'],
  payloads: ['read', 'payloads'],
}

/** In priority order: the session of a token with several scopes is named after the first. */
const all = ['operate', 'payloads', 'jobs', 'read'] as const

interface AccessSettings {
  /** Client certificate names, by scope. */
  readonly clients?: AdminOptions['clients']
  readonly tokens: Readonly<Partial<Record<Scope, string | undefined>>>
  /** The scopes of anonymous callers. */
  readonly withoutToken: readonly Scope[]
  readonly wallMs: () => number
}

/**
 * Resolves a caller's credentials to scopes. A browser exchanges tokens for a cookie with one signed session per
 * token, each written as `scope.expiry.signature` and joined by dots. Every node with the same tokens accepts the
 * cookie until it is signed out or all nodes stop.
 */
export class Access {
  readonly #tokens: readonly (readonly [Scope, string])[]
  readonly #options: AccessSettings
  /** The expiry identifies a session, so each sign-in gets another one. */
  #lastExpiryMs = 0

  constructor(options: AccessSettings) {
    this.#options = options
    this.#tokens = all.flatMap((scope) => {
      const token = options.tokens[scope]
      return token === undefined ? [] : [[scope, token] as const]
    })
  }

  /** Returns the scopes that the credentials grant, which may be none. */
  scopesOf(shown: {
    readonly token?: string | undefined
    readonly sessions?: readonly DashboardSession[]
    /** Names from a verified client certificate. */
    readonly names?: readonly string[] | undefined
  }): readonly Scope[] {
    const named = all.filter((scope) =>
      shown.names?.some((name) => this.#options.clients?.[scope]?.includes(name)),
    )
    if (named.length > 0) return expandScopes(named)
    if (shown.token !== undefined) return expandScopes(this.#scopesWith(shown.token))
    if (!shown.sessions?.length) return this.#options.withoutToken
    return expandScopes(shown.sessions.flatMap((one) => this.#scopesWith(this.#tokenOf(one))))
  }

  get hasTokens(): boolean {
    return this.#tokens.length > 0
  }

  /** Whether neither a token nor a certificate is configured, and anonymous callers have no scope. */
  get admitsNobody(): boolean {
    return !all.some((scope) => this.offers(scope))
  }

  /** Whether any caller can obtain this scope. */
  offers(scope: Scope): boolean {
    return (
      this.#options.withoutToken.includes(scope) ||
      this.#tokens.some(([known]) => known === scope) ||
      (this.#options.clients?.[scope] ?? []).length > 0
    )
  }

  /** Exchanges a token for a cookie value that also keeps the `held` sessions. Returns null for an unknown token. */
  signIn(
    token: string,
    ended: EndedSessions,
    held: readonly DashboardSession[],
  ): { readonly cookie: string; readonly maxAgeS: number } | null {
    const [scope] = this.#scopesWith(token)
    if (scope === undefined) return null
    const wantedMs = this.#options.wallMs() + signedInMs
    // After the clock was set back, the last expiry must not prolong new sessions.
    const isTaken = wantedMs <= this.#lastExpiryMs && this.#lastExpiryMs - wantedMs < 1_000
    const untilMs = ended.freeExpiry({
      scope,
      untilMs: isTaken ? this.#lastExpiryMs + 1 : wantedMs,
    })
    this.#lastExpiryMs = untilMs
    const sessions = [{ scope, untilMs }, ...held.filter((one) => one.scope !== scope)]
    return {
      cookie: sessions.map((one) => this.#signed(one)).join('.'),
      maxAgeS: signedInMs / 1_000,
    }
  }

  /** Compares against every token, so that timing does not reveal which one matched. */
  #scopesWith(token: string): readonly Scope[] {
    return this.#tokens.filter(([, known]) => isEqual(token, known)).map(([scope]) => scope)
  }

  /** Returns a cookie's genuine sessions that have not expired, even if they were signed out. */
  sessionsOf(cookie: string): readonly DashboardSession[] {
    const parts = cookie.split('.', 3 * all.length)
    return this.#tokens.flatMap(([scope]) => {
      const at = parts.indexOf(scope)
      const session = { scope, untilMs: Number(parts[at + 1]) }
      if (at < 0 || !(session.untilMs > this.#options.wallMs())) return []
      return isEqual(parts.slice(at, at + 3).join('.'), this.#signed(session)) ? [session] : []
    })
  }

  #signed(session: DashboardSession): string {
    const claim = `${session.scope}.${session.untilMs}`
    return `${claim}.${signatureOf(claim, this.#tokenOf(session))}`
  }

  #tokenOf({ scope }: DashboardSession): string {
    return this.#options.tokens[scope] ?? ''
  }
}

/** Returns the scopes that admit a caller to a route. `operate` does not expand to `jobs`, because clients compare its list. */
export function sufficientScopes(required: Scope): readonly Scope[] {
  return required === 'jobs' ? ['jobs', 'operate'] : [required]
}

export function expandScopes(scopes: readonly Scope[]): readonly Scope[] {
  return [...new Set(scopes.flatMap((scope) => impliedScopes[scope]))]
}

/** Compares digests, because `timingSafeEqual` needs inputs of equal length. */
function isEqual(given: string, known: string): boolean {
  return timingSafeEqual(hash('sha256', given, 'buffer'), hash('sha256', known, 'buffer'))
}

function signatureOf(claim: string, token: string): string {
  return createHmac('sha256', token).update(`nodosum admin ${claim}`).digest('hex')
}
