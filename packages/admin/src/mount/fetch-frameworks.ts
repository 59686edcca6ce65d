import { belowMount, depthOf, type MountedCall, type MountedHandler } from './mounted-call.ts'
import { connectionOf } from './node-http.ts'

/** A handler for `app.all('/admin/*', …)` of Hono. */
export type HonoHandler = (context: object) => Promise<Response>

/** The exports of a Next.js route in a folder named `[[...path]]`. */
export type NextRoute = Record<
  'GET' | 'POST' | 'DELETE',
  (request: Request, context: { readonly params: Promise<unknown> }) => Promise<Response>
>

interface HonoContext {
  readonly env: unknown
  readonly req: { readonly raw: Request; readonly routePath?: string; text(): Promise<string> }
}

/** The paths that the API and the page's files have below the mount path. */
const ownPath =
  /\/(?:api\/v1\/(?!.*\/api\/v1\/).+|debug\/[\w-]+|livez|readyz|healthz|metrics|[\w-]+\.(?:html|js|json|css|svg|txt|woff2))$/

/** Adapts a handler to a server that passes Fetch requests. `@hono/node-server` also passes their connections. */
export function forFetch(handler: MountedHandler): (request: Request) => Promise<Response> {
  return (request, bindings?: unknown) => handler(request, connectionOf(bindings))
}

/** Adapts a handler to Hono. */
export function forHono(handler: MountedHandler): HonoHandler {
  return async (native) => {
    const { req, env } = native as HonoContext
    const depth = depthOf(req.routePath ?? (await honoPattern(native as HonoContext)))
    // Hono keeps a body that middleware has read.
    const body = req.raw.bodyUsed ? await req.text() : req.raw.body
    return await serve(handler, req.raw, { depth, body, native, ...connectionOf(env) })
  }
}

/** Hono 5 reveals the route only to its own copy of the helper. For another copy, the URL has to show it. */
async function honoPattern(context: HonoContext): Promise<string> {
  const { routePath } = await import('hono/route')
  try {
    return routePath(context as never)
  } catch {
    return new URL(context.req.raw.url).pathname.replace(ownPath, '')
  }
}

/** Adapts a handler to the App Router of Next.js. */
export function forNext(handler: MountedHandler): NextRoute {
  const route: NextRoute['GET'] = async (request, { params }) => {
    const rest = Object.values((await params) ?? {}).find(Array.isArray) ?? []
    const depth = new URL(request.url).pathname.split('/').filter(Boolean).length - rest.length
    return await serve(handler, request, { depth, body: request.body, native: request })
  }
  return { GET: route, POST: route, DELETE: route }
}

async function serve(
  handler: MountedHandler,
  { url: full, method, headers, signal }: Request,
  { depth, body, ...call }: MountedCall & { depth: number; body: ReadableStream | string | null },
): Promise<Response> {
  const { url, folder } = belowMount(full, depth)
  const request = new Request(url, { method, headers, body, signal, duplex: 'half' } as RequestInit)
  const response = await handler(request, { ...call, folder })
  if (!signal.aborted) return response
  // Nobody will read the body, which holds one of the API's slots.
  await response.body?.cancel()
  return new Response(null, response)
}
