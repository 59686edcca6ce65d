import { parse as parseCookies } from 'hono/utils/cookie'
import { z } from 'zod'
import type { DashboardSession } from '../../core/ended-sessions.ts'
import type { SignOuts } from '../../driver/sign-outs.ts'
import type { Access } from '../access.ts'
import { type ApiRoute, apiRoute } from '../api-route.ts'
import { Problem } from '../problem.ts'

/** Cookies are not scoped by port, so all nodes on a machine receive and verify the same cookie. */
const cookieName = 'nodosum_admin'

const path = '/api/v1/session'

/** Returns the genuine sessions of a request's cookie, even if they have ended. */
export function sessionsShown(request: Request, access: Access): readonly DashboardSession[] {
  const cookies = parseCookies(request.headers.get('cookie') ?? '', cookieName)
  return access.sessionsOf(cookies[cookieName] ?? '')
}

/** Dashboard sign-in routes, which exchange a token for an HttpOnly cookie. */
export function sessionRoutes(access: Access, signOuts: SignOuts): readonly ApiRoute[] {
  const cookie = (request: Request, value: string, maxAgeS: number): string => {
    const isSecure =
      new URL(request.url).protocol === 'https:' ||
      // A proxy that terminates TLS may not say so, but the browser does.
      ['x-forwarded-proto', 'origin'].some((name) => request.headers.get(name)?.startsWith('https'))
    const secure = isSecure ? '; Secure' : ''
    return `${cookieName}=${value}; Path=/; HttpOnly; SameSite=Strict; Max-Age=${maxAgeS}${secure}`
  }
  return [
    apiRoute({
      method: 'get',
      path,
      scope: 'read',
      summary: "Get the caller's scopes.",
      answer: {
        description: 'The scopes and the sign-in state',
        schema: z.object({
          scopes: z.array(z.enum(['read', 'jobs', 'operate', 'payloads'])),
          isSignedIn: z
            .boolean()
            .describe("Whether the request has the dashboard's session cookie"),
          user: z.string().optional().describe('The user whom the application has identified'),
          acceptsToken: z
            .literal(false)
            .optional()
            .describe("Set if the application's login is the only one"),
        }),
      },
      run: ({ scopes, sessions, user }) => {
        const acceptsToken = access.hasTokens || user === undefined ? undefined : false
        return Response.json({ scopes, isSignedIn: sessions.length > 0, user, acceptsToken })
      },
    }),
    apiRoute({
      method: 'post',
      path,
      scope: null,
      summary: 'Sign in to the dashboard. Another token adds its scopes.',
      body: z.object({ token: z.string().max(1_024) }),
      answer: { status: 204, description: 'The cookie is set.' },
      run: ({ body, request, sessions }) => {
        const signedIn = access.signIn(body.token.trim(), signOuts.ended, sessions)
        if (signedIn === null) {
          const detail = 'The token does not match any of admin.tokens.'
          throw new Problem(403, 'Invalid token', { code: 'ERR_NODOSUM_ACCESS_DENIED', detail })
        }
        signOuts.prefetch()
        const headers = { 'Set-Cookie': cookie(request, signedIn.cookie, signedIn.maxAgeS) }
        return new Response(null, { status: 204, headers })
      },
    }),
    apiRoute({
      method: 'delete',
      path,
      scope: null,
      summary: 'Sign out of the dashboard.',
      answer: { status: 204, description: 'The session has ended, and the cookie is cleared.' },
      run: async ({ request }) => {
        // A session that this node is too new to accept may be valid on the others.
        const sessions = sessionsShown(request, access)
        if (sessions.length > 0) await signOuts.end(sessions)
        return new Response(null, {
          status: 204,
          headers: { 'Set-Cookie': cookie(request, '', 0) },
        })
      },
    }),
  ]
}
