import { createHash, createHmac, timingSafeEqual } from 'node:crypto'
import type { DashboardSession, EndedSessions } from '../core/ended-sessions.ts'
import type { AdminOptions, Scope } from '../options.ts'

/** How long a browser stays signed in. */
const signedInMs = 12 * 3_600_000

/** The scopes that each scope implies. */
const impliedScopes: Readonly<Record<Scope, readonly Scope[]>> = {
  read: ['read'],
  operate: ['read', 'operate'],
  payloads: ['read', 'payloads'],
}

/** In priority order: if a token has several scopes, signing in grants only the first. */
const all = ['operate', 'payloads', 'read'] as const

interface AccessSettings {
  /** Client certificate names, by scope. */
  readonly clients?: AdminOptions['clients']
  readonly tokens: Readonly<Partial<Record<Scope, string | undefined>>>
  /** The scopes of anonymous callers. */
  readonly withoutToken: readonly Scope[]
  readonly wallMs: () => number
}

/**
 * Resolves a caller's credentials to scopes. A browser exchanges a token for a signed cookie that contains
 * the scope and the expiry. Every node with the same tokens accepts the cookie until it is signed out.
 */
export class Access {
  readonly #tokens: readonly (readonly [Scope, string])[]
  readonly #options: AccessSettings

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
    readonly session?: DashboardSession | undefined
    /** Names from a verified client certificate. */
    readonly names?: readonly string[] | undefined
  }): readonly Scope[] {
    const named = all.filter((scope) =>
      shown.names?.some((name) => this.#options.clients?.[scope]?.includes(name)),
    )
    if (named.length > 0) return expandScopes(named)
    if (shown.token !== undefined) return expandScopes(this.#scopesWith(shown.token))
    return shown.session ? impliedScopes[shown.session.scope] : this.#options.withoutToken
  }

  /** Whether any caller can obtain this scope. */
  offers(scope: Scope): boolean {
    return (
      this.#options.withoutToken.includes(scope) ||
      this.#tokens.some(([known]) => known === scope) ||
      (this.#options.clients?.[scope] ?? []).length > 0
    )
  }

  /** Exchanges a token for a cookie value. Returns null for an unknown token. */
  signIn(
    token: string,
    ended: EndedSessions,
  ): { readonly cookie: string; readonly maxAgeS: number } | null {
    const [scope] = this.#scopesWith(token)
    if (scope === undefined) return null
    const untilMs = ended.freeExpiry({ scope, untilMs: this.#options.wallMs() + signedInMs })
    const claim = `${scope}.${untilMs}`
    return { cookie: `${claim}.${signatureOf(claim, token)}`, maxAgeS: signedInMs / 1_000 }
  }

  /** Compares against every token, so that timing does not reveal which one matched. */
  #scopesWith(token: string): readonly Scope[] {
    return this.#tokens.filter(([, known]) => isEqual(token, known)).map(([scope]) => scope)
  }

  /** Returns the session of a genuine cookie that has not expired, even if it was signed out. */
  sessionOf(cookie: string): DashboardSession | undefined {
    const [named = '', until = '', signature = ''] = cookie.split('.')
    if (!(Number(until) > this.#options.wallMs())) return undefined
    for (const [scope, token] of this.#tokens) {
      if (scope !== named) continue
      if (isEqual(signature, signatureOf(`${named}.${until}`, token)))
        return { scope, untilMs: Number(until) }
    }
    return undefined
  }
}

function expandScopes(scopes: readonly Scope[]): readonly Scope[] {
  return [...new Set(scopes.flatMap((scope) => impliedScopes[scope]))]
}

/** Compares digests, because `timingSafeEqual` needs inputs of equal length. */
function isEqual(given: string, known: string): boolean {
  const digest = (text: string): Buffer => createHash('sha256').update(text).digest()
  return timingSafeEqual(digest(given), digest(known))
}

function signatureOf(claim: string, token: string): string {
  return createHmac('sha256', token).update(`nodosum admin ${claim}`).digest('hex')
}
