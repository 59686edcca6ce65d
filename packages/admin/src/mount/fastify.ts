import type { IncomingMessage, ServerResponse } from 'node:http'
import { Readable } from 'node:stream'
import type { ReadableStream } from 'node:stream/web'
import { depthOf, type MountedHandler } from './mounted-call.ts'
import { serveIncoming } from './node-http.ts'

/** A plugin for `app.register(…, { prefix })` of Fastify. */
export type FastifyPlugin = (instance: object, options: { prefix?: string }) => Promise<void>

interface Reply {
  readonly raw: ServerResponse
  code(status: number): Reply
  header(name: string, value: string): Reply
  send(body?: Readable): Reply
}

interface Instance {
  readonly prefix: string
  register(plugin: (instance: Instance) => Promise<void>, options: object): unknown
  removeAllContentTypeParsers(): void
  addContentTypeParser(type: string, parse: () => Promise<void>): void
  route(route: {
    method: string[]
    url: string
    schema: object
    handler(
      request: { raw: IncomingMessage; url: string; ip: string },
      reply: Reply,
    ): Promise<Reply>
  }): void
}

/** Adapts a handler to Fastify. It registers ordinary routes, so that the application's hooks run first. */
export function forFastify(handler: MountedHandler): FastifyPlugin {
  const nodosumAdmin: FastifyPlugin = async (parent, options) => {
    const instance = parent as Instance
    // Under a prefix with a final slash, Fastify would not route the path without one.
    instance.register(routesOf(handler), { ...options, prefix: options.prefix?.replace(/\/$/, '') })
  }
  return Object.assign(nodosumAdmin, { [Symbol.for('skip-override')]: true })
}

function routesOf(handler: MountedHandler): (instance: Instance) => Promise<void> {
  return async (instance) => {
    const depth = depthOf(instance.prefix)
    // The API reads bodies itself, with its own limits. This affects only the routes of this plugin.
    instance.removeAllContentTypeParsers()
    instance.addContentTypeParser('*', async () => undefined)
    for (const url of ['/', '/*']) {
      instance.route({
        method: ['GET', 'HEAD', 'POST', 'DELETE'],
        url,
        // This keeps the routes out of the application's OpenAPI document.
        schema: { hide: true },
        handler: async (native, reply) => {
          const call = {
            incoming: native.raw,
            outgoing: reply.raw,
            native,
            target: native.url,
            depth,
          }
          const { status, headers, body } = await serveIncoming(handler, call)
          for (const [name, value] of headers) reply.header(name, value)
          return reply
            .code(status)
            .send(body === null ? undefined : Readable.fromWeb(body as ReadableStream))
        },
      })
    }
  }
}
