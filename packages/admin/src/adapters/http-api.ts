import type { Audit } from '@nodosum/kernel'
import type { AuditRecord } from '@nodosum/kernel/internal'
import { parseInEnglish } from '@nodosum/kernel/options/internal'
import { type Context, Hono } from 'hono'
import { secureHeaders } from 'hono/secure-headers'
import { z } from 'zod'
import type { AdminService } from '../driver/admin-service.ts'
import { startDeadline } from '../driver/deadline.ts'
import type { MountedCall } from '../mount/mounted-call.ts'
import { type Access, sufficientScopes } from './access.ts'
import type { ApiRoute } from './api-route.ts'
import type { Login } from './application-login.ts'
import { accessDenied, identifyCaller } from './caller.ts'
import { anonymous, type ClientStatus } from './client-certificates.ts'
import { checkHost, checkInitiator, checkOrigin } from './guards.ts'
import { eventStreamAnswer, limitStream } from './live-stream.ts'
import { openApiDocument } from './openapi.ts'
import { inlineScriptSource, type PageFiles } from './page-files.ts'
import {
  invalidRequest,
  notFound,
  Problem,
  problemOf,
  problemResponse,
  unavailable,
} from './problem.ts'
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
import { methodRoutes } from './routes/method-routes.ts'
import { queueRoutes } from './routes/queue-routes.ts'
import { scheduleRoutes } from './routes/schedule-routes.ts'
import { sessionRoutes } from './routes/session-routes.ts'
import { tapRoutes } from './routes/tap-routes.ts'
import { voterRoutes } from './routes/voter-routes.ts'

/** The maximum number of concurrent requests. Each open dashboard counts as one. */
const callsMax = 64

/** Paths with a separate concurrency limit, so that dashboards cannot starve scrapers or operators. */
const essentialPaths = /\/(?:metrics|canary|drain|undrain|purge|replay|pause|resume|stop)$/

/** Probes have no limit: they read no body, wait for nothing, and their response is small. */
const probePaths = ['/livez', '/readyz', '/healthz']

/** A request keeps the user that it arrived with, so only a new one shows that a login has ended. */
const loginRecheckMs = 30_000

const denied = 'ERR_NODOSUM_ACCESS_DENIED'

/** A Fetch API request handler, which you can mount in your own server. */
export type FetchHandler = (request: Request) => Promise<Response>

/** A Fetch handler that also accepts connection details from the server. */
export type CallHandler = (request: Request, call?: ConnectionInfo) => Promise<Response>

export interface ConnectionInfo extends MountedCall {
  readonly client?: ClientStatus
}

interface HttpApiDependencies {
  readonly service: AdminService
  readonly access: Access
  readonly audit: Audit
  readonly login?: Login | undefined
  readonly hosts: readonly string[]
  /** Skips the check of the Host header, because the application decides which names it serves. */
  readonly allowsAnyHost?: boolean
  readonly startPeers?: (() => Promise<unknown>) | undefined
  readonly isClosed?: () => boolean
  /** Overrides how long a stream of an identified user lasts. */
  readonly loginRecheckMs?: number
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
    ...methodRoutes(service),
    ...voterRoutes(service),
    ...sessionRoutes(access, service.signOuts),
  ]
  const app = new Hono<Caller>().basePath(dependencies.path)
  app.use(
    secureHeaders({
      contentSecurityPolicy: policy,
      referrerPolicy: 'no-referrer',
      // HSTS binds a whole domain, so an application that brings its own login decides on it.
      strictTransportSecurity: dependencies.login === undefined,
    }),
  )
  app.use(async (context, next) => {
    if (dependencies.allowsAnyHost !== true) checkHost(context.req.raw, hosts)
    await next()
    // An error gets the header too, because what was not found may be on one of them.
    const { outsiders = [] } = context.var
    if (outsiders.length > 0) context.res.headers.set('Nodosum-Outsiders', outsiders.join(', '))
  })
  for (const route of routes) {
    app.on(route.method, route.path.replaceAll(/\{(\w+)\}/g, ':$1'), (context) => {
      checkOrigin(context.req.raw, hosts)
      return answer(route, context, dependencies)
    })
  }
  const document = openApiDocument(routes)
  app.get('/openapi.json', (context) => context.json(document))
  // The files are public, and a browser cannot prove its origin when it loads them through a proxy.
  app.get('/*', async (context) => {
    const rest = context.req.path.slice(dependencies.path.length)
    if (rest === '') return context.redirect(`${dependencies.path.split('/').at(-1)}/`, 308)
    return (await page.read(rest.slice(1), context.env.folder)) ?? context.notFound()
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
    app.fetch(request, { ...call, client: call?.client ?? anonymous })
  const [handleEssential, handleOther] = [limitConcurrency(handle), limitConcurrency(handle)]
  const probes = new Set(probePaths.map((path) => dependencies.path + path))
  return async (request, call) => {
    const { pathname } = new URL(request.url)
    if (probes.has(pathname)) return await handle(request, call)
    return await (essentialPaths.test(pathname) ? handleEssential : handleOther)(request, call)
  }
}

interface Caller {
  readonly Bindings: MountedCall & { readonly client: ClientStatus }
  readonly Variables: { user: string | undefined; outsiders: readonly string[] | undefined }
}

/** Content security policy: same-origin assets only, and no inline code but our own. */
const policy = {
  defaultSrc: ["'none'"],
  scriptSrc: ["'self'", inlineScriptSource],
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
  dependencies: HttpApiDependencies,
): Promise<Response> {
  const { audit, service, isClosed = () => false } = dependencies
  const request = context.req.raw
  if (isClosed() && route.path.startsWith('/api/')) {
    throw unavailable('ERR_NODOSUM_SHUT_DOWN', 'This node has closed. Ask another one.')
  }
  const credentials = { request, client: context.env.client, native: context.env.native ?? request }
  const caller = await identifyCaller(credentials, dependencies, route.scope === null)
  const { scopes, sessions, user } = caller
  context.set('user', user)
  if (route.scope !== null && !sufficientScopes(route.scope).some((one) => scopes.includes(one))) {
    throw accessDenied(route.scope, caller, credentials, dependencies)
  }
  if (route.scope !== null) context.set('outsiders', service.source.outsiders?.())
  // A list with previews shows payloads, although its route needs only the read scope.
  const hasPreviews = scopes.includes('payloads') && context.req.query().previews === 'true'
  const isSensitive =
    route.scope !== null && (route.scope !== 'read' || route.method !== 'get' || hasPreviews)
  if (isSensitive && user !== undefined) checkInitiator(request)
  if (route.scope !== null && route.path !== '/metrics') await dependencies.startPeers?.()
  const query = parseInput(route.query, 'query', context.req.query())
  const body =
    route.body === undefined
      ? undefined
      : parseInput(route.body, 'body', await readBody(request, route.bodyBytesMax))
  if (isSensitive) {
    const record = recordOf(context, 'allow', `scopes ${scopes.join(' ')}`)
    await audit.written({
      ...record,
      what: record.what + subjectOf(route, body) + (hasPreviews ? ' previews=true' : ''),
    })
  }
  const deadline = startDeadline(service.scheduler, route.timeoutMs)
  const call = { query, body, path: context.req.param(), ...caller, request, deadline }
  const response = await route.run(call as never)
  response.headers.set('Cache-Control', 'no-store')
  if (response.headers.get('content-type') !== eventStreamAnswer.type) return response
  // Compression middleware would hold the events back.
  response.headers.append('Cache-Control', 'no-transform')
  const { signOuts, scheduler } = service
  return limitStream(response, scheduler, {
    lifetimeMs: user === undefined ? Infinity : (dependencies.loginRecheckMs ?? loginRecheckMs),
    isOver: () => {
      if (isClosed() || context.env.isServerClosing?.()) return true
      void dependencies.startPeers?.()
      if (sessions.length > 0) signOuts.prefetch()
      return sessions.some((one) => signOuts.isEnded(one))
    },
  })
}

/** Builds the audit record of a request. The query string is omitted because it may contain sensitive data. */
function recordOf(
  { req, env, var: { user } }: Context<Caller>,
  outcome: AuditRecord['outcome'],
  reason: string,
): AuditRecord {
  const uri = env.client.names.find((name) => name.includes('://')) ?? null
  const from = env.address ? ` from ${env.address}` : ''
  const what = `${req.method} ${req.path}${from}`
  return { action: 'admin.call', outcome, uri, nodeId: null, user, what, reason }
}

/** Says what a request acts on, where its path does not. */
function subjectOf({ audited = [], concealed = [] }: ApiRoute, body: unknown): string {
  return [...audited, ...concealed]
    .map((name) => [name, Object(body)[name]])
    .filter(([, value]) => value !== undefined && value !== false)
    .map(
      ([name, value]) =>
        ` ${name}=${concealed.includes(name) ? '[redacted]' : JSON.stringify(value)}`,
    )
    .join('')
}

/** @throws Problem 400 listing each validation error */
function parseInput(schema: z.ZodType | undefined, what: string, value: unknown): unknown {
  if (schema === undefined) return undefined
  const result = parseInEnglish(schema, value)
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
    if (call?.onFinished !== undefined) {
      call.onFinished(release)
      return handle(request, call)
    }
    const response = await handle(request, call).catch((error: unknown) => {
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
