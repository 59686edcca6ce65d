import type { SignOuts } from '../driver/sign-outs.ts'
import type { Scope } from '../options.ts'
import type { AdminSource } from '../ports.ts'
import { type Access, expandScopes, sufficientScopes } from './access.ts'
import type { ApiCall } from './api-route.ts'
import type { Login } from './application-login.ts'
import type { ClientStatus } from './client-certificates.ts'
import { Problem } from './problem.ts'
import { sessionsShown } from './routes/session-routes.ts'

const code = 'ERR_NODOSUM_ACCESS_DENIED'
const challenge = { 'WWW-Authenticate': 'Bearer realm="nodosum"' }

type Caller = Pick<ApiCall<never, never>, 'scopes' | 'sessions' | 'user'>

interface Credentials {
  readonly request: Request
  readonly client: ClientStatus
  /** The framework's request object. */
  readonly native: unknown
}

interface Authorities {
  readonly access: Access
  readonly login?: Login | undefined
  readonly service: {
    readonly signOuts: SignOuts
    readonly source: Pick<AdminSource, 'nodeId' | 'node'>
  }
}

/** @param isPublic set for routes such as the probes, which must wait for neither peers nor the application */
export async function identifyCaller(
  { request, client, native }: Credentials,
  { access, login, service: { signOuts } }: Authorities,
  isPublic: boolean,
): Promise<Caller> {
  const shown = sessionsShown(request, access)
  if (shown.length > 0 && !isPublic) await signOuts.refresh(shown)
  // A sign-out ends the whole cookie, even if it came from a copy that had only some of these sessions.
  const sessions = shown.some((one) => signOuts.isEnded(one)) ? [] : shown
  const token = bearerToken(request)
  const names = client.rejection === null ? client.names : []
  const scopes = access.scopesOf({ token, sessions, names })
  // An unknown bearer token may be the application's own, such as a JWT.
  const hasAdminToken = token !== undefined && scopes.length > 0
  const known = isPublic || hasAdminToken ? null : await login?.(native)
  return {
    scopes: expandScopes([...scopes, ...(known?.scopes ?? [])]),
    sessions,
    user: known?.user,
  }
}

/** Explains why the caller lacks a scope. */
export function accessDenied(
  scope: Scope,
  { scopes, user }: Caller,
  { request, client }: Credentials,
  { access, login, service }: Authorities,
): Problem {
  if (scopes.length > 0 || user !== undefined) {
    const detail = `This route requires the ${sufficientScopes(scope).join(' or the ')} scope; you have ${scopes.join(', ') || 'none'}.`
    return new Problem(403, 'Forbidden', { code, detail })
  }
  if (login !== undefined && !access.hasTokens) {
    const detail = 'Sign in to the application as a user who may open this dashboard.'
    const headers = { 'X-Nodosum-Sign-In': 'application' }
    return new Problem(401, 'Authentication required', { code, detail, headers })
  }
  if (access.admitsNobody) {
    const detail =
      'This admin port has no token, so it serves only the probes and /metrics. Create one with "openssl rand -hex 32", set it as admin.tokens.read or NODOSUM_ADMIN__TOKENS__READ, and restart the node.'
    // The CLI repeats the request with the cluster's secret, and must reach the same node.
    const headers = { ...challenge, 'Nodosum-Tokenless-Node': service.source.nodeId }
    return new Problem(401, 'Authentication required', { code, detail, headers })
  }
  if (service.source.node === null && sessionsShown(request, access).length > 0) {
    const detail =
      'This node cannot check your session until it has joined. Retry shortly, or sign in again.'
    const headers = { ...challenge, 'Retry-After': '1' }
    return new Problem(401, 'Authentication required', { code, detail, headers })
  }
  const aboutToken =
    bearerToken(request) === undefined
      ? 'Send a token from admin.tokens as "Authorization: Bearer …".'
      : 'The token does not match any of admin.tokens.'
  return new Problem(401, 'Authentication required', {
    code,
    detail:
      client.rejection === null
        ? aboutToken
        : `The client certificate is rejected: ${client.rejection}`,
    headers: challenge,
  })
}

function bearerToken({ headers }: Request): string | undefined {
  return /^bearer\s+(\S.*)$/i.exec(headers.get('authorization') ?? '')?.[1]?.trim()
}
