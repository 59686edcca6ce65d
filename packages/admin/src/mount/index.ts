/** Adapts the result of `Admin.mount` to web frameworks. It loads neither them nor the admin API. */
export { type ExpressMiddleware, forExpress } from './express.ts'
export { type FastifyPlugin, forFastify } from './fastify.ts'
export { forFetch, forHono, forNext, type HonoHandler, type NextRoute } from './fetch-frameworks.ts'
export type { MountedCall, MountedHandler } from './mounted-call.ts'
