import type { IncomingMessage, ServerResponse } from 'node:http'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import type { ReadableStream } from 'node:stream/web'
import { depthOf, type MountedHandler } from './mounted-call.ts'
import { serveIncoming } from './node-http.ts'

/** Middleware for `app.use(path, …)` of Express and NestJS. */
export type ExpressMiddleware = (
  request: object,
  response: object,
  next: (error?: unknown) => void,
) => void

type ExpressRequest = IncomingMessage & { readonly originalUrl?: string; readonly body?: unknown }

/** Adapts a handler to Express, which removes the mount path from `request.url`. */
export function forExpress(handler: MountedHandler): ExpressMiddleware {
  const serve = async (incoming: ExpressRequest, outgoing: ServerResponse): Promise<void> => {
    const { url = '/', originalUrl = url } = incoming
    // Only the original URL shows whether the page was requested with a final slash.
    const location =
      pathOf(url) === '/'
        ? { target: originalUrl, depth: depthOf(pathOf(originalUrl)) }
        : { target: url, depth: 0 }
    const response = await serveIncoming(handler, {
      incoming,
      outgoing,
      native: incoming,
      ...location,
    })
    if (outgoing.headersSent) return await response.body?.cancel()
    outgoing.statusCode = response.status
    for (const [name, value] of response.headers) {
      if (name === 'set-cookie') outgoing.appendHeader(name, value)
      else outgoing.setHeader(name, value)
    }
    if (response.body === null) outgoing.end()
    // After a failure, usually a closed tab, both streams are destroyed and nobody is left to tell.
    else
      await pipeline(Readable.fromWeb(response.body as ReadableStream), outgoing).catch(
        () => undefined,
      )
  }
  return (request, response, next) => {
    serve(request as ExpressRequest, response as ServerResponse).catch(next)
  }
}

function pathOf(target: string): string {
  return target.replace(/\?.*/, '')
}
