import type { Audit, AuditRecord } from '@nodosum/kernel'
import { type Context, Hono } from 'hono'
import { getCookie } from 'hono/cookie'
import { secureHeaders } from 'hono/secure-headers'
import { z } from 'zod'
import type { DashboardSession } from '../core/ended-sessions.ts'
import type { AdminService } from '../driver/admin-service.ts'
import type { Scope } from '../options.ts'
import type { Access } from './access.ts'
import type { ApiRoute } from './api-route.ts'
import { anonymous, type ClientStatus } from './client-certificates.ts'
import { checkHost, checkOrigin } from './guards.ts'
import { endWithSession } from './live-stream.ts'
import { openApiDocument } from './openapi.ts'
import type { PageFiles } from './page-files.ts'
import { invalidRequest, notFound, Problem, problemOf, problemResponse } from './problem.ts'
import { readBody } from './read-body.ts'
import { callRoutes } from './routes/call-routes.ts'
import { canaryRoutes } from './routes/canary-routes.ts'
import { clusterRoutes } from './routes/cluster-routes.ts'
import { deadLetterRoutes } from './routes/dead-letter-routes.ts'
import { debugRoutes } from './routes/debug-routes.ts'
import { diagnosticRoutes } from './routes/diagnostic-routes.ts'
import { healthRoutes } from './routes/health-routes.ts'
import { jobRoutes } from './routes/job-routes.ts'
import { keyRoutes } from './routes/key-routes.ts'
import { lockRoutes } from './routes/lock-routes.ts'
import { queueRoutes } from './routes/queue-routes.ts'
import { scheduleRoutes } from './routes/schedule-routes.ts'
import { cookieName, sessionRoutes } from './routes/session-routes.ts'
import { tapRoutes } from './routes/tap-routes.ts'
import { voterRoutes } from './routes/voter-routes.ts'

/** The maximum number of concurrent requests. Each open dashboard counts as one. */
const callsMax = 64

/** Paths with a separate concurrency limit, so that dashboards cannot starve scrapers or operators. */
const essentialPaths = /\/(?:metrics|canary|drain|undrain|purge|replay|pause|resume|stop)$/

/** Probes have no limit: they read no body, wait for nothing, and their response is small. */
const probePaths = ['/livez', '/readyz', '/healthz']

const denied = 'ERR_NODOSUM_ACCESS_DENIED'

/** A Fetch API request handler, which you can mount in your own server. */
export type FetchHandler = (request: Request) => Promise<Response>

/** A Fetch handler that also accepts connection details from the admin port's own server. */
export type CallHandler = (request: Request, call?: ConnectionInfo) => Promise<Response>

export interface ConnectionInfo {
  readonly client: ClientStatus
  readonly address: string | null
  /** Calls `ended` when the response is fully sent or the client disconnects. */
  readonly onFinished: (ended: () => void) => void
}

interface HttpApiDependencies {
  readonly service: AdminService
  readonly access: Access
  readonly audit: Audit
  readonly hosts: readonly string[]
  readonly publicMetrics?: boolean | undefined
  readonly page: PageFiles
  /** Prefix of all routes: empty, or a path such as `/admin`. */
  readonly path: string
}

export function httpApi(dependencies: HttpApiDependencies): CallHandler {
  const { service, access, audit, page } = dependencies
  const hosts = new Set(dependencies.hosts.map((name) => name.toLowerCase()))
  const routes = [
    ...healthRoutes(service, dependencies.publicMetrics),
    ...clusterRoutes(service),
    ...canaryRoutes(service),
    ...debugRoutes(service),
    ...diagnosticRoutes(service),
    ...callRoutes(service),
    ...tapRoutes(service),
    ...jobRoutes(service),
    ...queueRoutes(service),
    ...scheduleRoutes(service),
    ...deadLetterRoutes(service),
    ...keyRoutes(service),
    ...lockRoutes(service),
    ...voterRoutes(service),
    ...sessionRoutes(access, service.signOuts),
  ]
  const app = new Hono<Caller>().basePath(dependencies.path)
  app.use(secureHeaders({ contentSecurityPolicy: policy, referrerPolicy: 'no-referrer' }))
  app.use(async (context, next) => {
    checkHost(context.req.raw, hosts)
    checkOrigin(context.req.raw)
    await next()
  })
  for (const route of routes) {
    app.on(route.method, route.path.replaceAll(/\{(\w+)\}/g, ':$1'), (context) =>
      answer(route, context, dependencies),
    )
  }
  const document = openApiDocument(routes)
  app.get('/openapi.json', (context) => context.json(document))
  app.get('/:file?', async (context) => {
    const name = context.req.param('file') ?? ''
    // The dashboard loads its assets by relative URL, so its own URL must end with a slash.
    const { pathname } = new URL(context.req.url)
    if (name === '' && !pathname.endsWith('/')) {
      return context.redirect(`${pathname.split('/').at(-1)}/`, 308)
    }
    return (await page.read(name)) ?? context.notFound()
  })
  app.notFound((context) => {
    const detail = `No route matches ${context.req.path}; see /openapi.json.`
    return problemResponse(notFound('ERR_NODOSUM_NO_HANDLER', detail))
  })
  app.onError((error, context) => {
    const problem = problemOf(error)
    if (problem.code === denied) audit.note(recordOf(context, 'deny', problem.message))
    return problemResponse(problem)
  })
  const handle: CallHandler = async (request, call) =>
    app.fetch(request, { client: call?.client ?? anonymous, address: call?.address ?? null })
  const [handleEssential, handleOther] = [limitConcurrency(handle), limitConcurrency(handle)]
  const probes = new Set(probePaths.map((path) => dependencies.path + path))
  return async (request, call) => {
    const { pathname } = new URL(request.url)
    if (probes.has(pathname)) return await handle(request, call)
    return await (essentialPaths.test(pathname) ? handleEssential : handleOther)(request, call)
  }
}

interface Caller {
  readonly Bindings: Pick<ConnectionInfo, 'client' | 'address'>
}

/** Content security policy: same-origin assets only, and no inline code. */
const policy = {
  defaultSrc: ["'none'"],
  scriptSrc: ["'self'"],
  styleSrc: ["'self'"],
  fontSrc: ["'self'"],
  imgSrc: ["'self'", 'data:'],
  connectSrc: ["'self'"],
  baseUri: ["'none'"],
  formAction: ["'self'"],
  frameAncestors: ["'none'"],
}

async function answer(
  route: ApiRoute,
  context: Context<Caller>,
  { access, audit, service: { signOuts } }: HttpApiDependencies,
): Promise<Response> {
  const request = context.req.raw
  const shown = access.sessionOf(getCookie(context, cookieName) ?? '')
  // Public routes, such as the probes, must not wait for peers.
  if (shown !== undefined && route.scope !== null) await signOuts.refresh()
  const session = shown === undefined || signOuts.isEnded(shown) ? undefined : shown
  const scopes = scopesOf(context, access, session)
  if (route.scope !== null && !scopes.includes(route.scope)) {
    throw accessDenied(route.scope, scopes, context.env.client)
  }
  const query = parseInput(route.query, 'query', context.req.query())
  const body =
    route.body === undefined
      ? undefined
      : parseInput(route.body, 'body', await readBody(request, route.bodyBytesMax))
  if (route.scope !== null && (route.scope !== 'read' || route.method !== 'get')) {
    await audit.written(recordOf(context, 'allow', `scopes ${scopes.join(' ')}`))
  }
  const call = { query, body, path: context.req.param(), scopes, session, request }
  const response = await route.run(call as never)
  response.headers.set('Cache-Control', 'no-store')
  return session === undefined ? response : endWithSession(response, session, signOuts)
}

/** Builds the audit record of a request. The query string is omitted because it may contain sensitive data. */
function recordOf(
  { req, env }: Context<Caller>,
  outcome: AuditRecord['outcome'],
  reason: string,
): AuditRecord {
  const uri = env.client.names.find((name) => name.includes('://')) ?? null
  const from = env.address === null ? '' : ` from ${env.address}`
  const what = `${req.method} ${req.path}${from}`
  return { action: 'admin.call', outcome, uri, nodeId: null, what, reason }
}

function scopesOf(
  context: Context<Caller>,
  access: Access,
  session: DashboardSession | undefined,
): readonly Scope[] {
  const authorization = context.req.header('authorization')
  const token = /^bearer\s+(\S.*)$/i.exec(authorization ?? '')?.[1]?.trim()
  const { names, rejection } = context.env.client
  return access.scopesOf({ token, session, names: rejection === null ? names : [] })
}

function accessDenied(
  scope: Scope,
  scopes: readonly Scope[],
  { rejection }: ClientStatus,
): Problem {
  const code = denied
  if (scopes.length > 0) {
    const detail = `This route requires the ${scope} scope; you have ${scopes.join(', ')}.`
    return new Problem(403, 'Forbidden', { code, detail })
  }
  return new Problem(401, 'Authentication required', {
    code,
    detail:
      rejection !== null
        ? `The client certificate is rejected: ${rejection}`
        : 'Send a token from admin.tokens as "Authorization: Bearer …".',
    headers: { 'WWW-Authenticate': 'Bearer realm="nodosum"' },
  })
}

/** @throws Problem 400 listing each validation error */
function parseInput(schema: z.ZodType | undefined, what: string, value: unknown): unknown {
  if (schema === undefined) return undefined
  const result = schema.safeParse(value)
  if (result.success) return result.data
  throw invalidRequest(`Invalid ${what}: ${z.prettifyError(result.error)}`)
}

/** Rejects requests above the concurrency limit. A request counts until its response is fully sent. */
function limitConcurrency(handle: CallHandler): CallHandler {
  // Use a set, not a counter, because a cancelled body can report its end twice.
  const running = new Set<symbol>()
  return async (request, call) => {
    if (running.size >= callsMax) {
      const detail = `The limit of ${callsMax} concurrent requests is reached. Retry shortly.`
      const headers = { 'Retry-After': '1' }
      const code = 'ERR_NODOSUM_OVERLOAD'
      return problemResponse(new Problem(503, 'Too many requests', { code, detail, headers }))
    }
    const slot = Symbol()
    running.add(slot)
    const release = (): boolean => running.delete(slot)
    if (call !== undefined) {
      call.onFinished(release)
      return handle(request, call)
    }
    const response = await handle(request).catch((error: unknown) => {
      release()
      throw error
    })
    if (response.body !== null) return new Response(onBodyEnd(response.body, release), response)
    release()
    return response
  }
}

/** Forwards a body and calls `ended` when it finishes or is cancelled. */
function onBodyEnd(
  body: ReadableStream<Uint8Array>,
  ended: () => void,
): ReadableStream<Uint8Array> {
  const reader = body.getReader()
  return new ReadableStream({
    async pull(controller) {
      try {
        const { done, value } = await reader.read()
        if (!done) return controller.enqueue(value)
        controller.close()
      } catch (error) {
        controller.error(error)
      }
      ended()
    },
    async cancel(reason) {
      ended()
      await reader.cancel(reason)
    },
  })
}
