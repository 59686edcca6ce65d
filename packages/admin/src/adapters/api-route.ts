import type { z } from 'zod'
import type { DashboardSession } from '../core/ended-sessions.ts'
import type { Deadline } from '../driver/deadline.ts'
import type { Scope } from '../options.ts'

/** The validated input of a route. */
export interface ApiCall<Query, Body> {
  readonly query: Query
  readonly body: Body
  /** Path parameters, such as `node` in `/members/{node}`. */
  readonly path: Readonly<Record<string, string>>
  readonly scopes: readonly Scope[]
  /** The sessions of the request's cookie, unless they have ended. */
  readonly sessions: readonly DashboardSession[]
  /** The user whom the application has identified. */
  readonly user: string | undefined
  readonly request: Request
  readonly deadline: Deadline
}

export interface ApiResponse {
  /** Default: 200. */
  readonly status?: number
  readonly description: string
  /** Content type. Default: `application/json`. */
  readonly type?: string
  readonly schema?: z.ZodType
}

/** A route declaration, used both to validate requests and to generate the OpenAPI document. */
export interface ApiRoute {
  readonly method: 'get' | 'post' | 'delete'
  /** In OpenAPI syntax: `/api/v1/members/{node}`. */
  readonly path: string
  /** The required scope; null for a public route. */
  readonly scope: Scope | null
  readonly summary: string
  readonly query?: z.ZodObject | undefined
  readonly body?: z.ZodType | undefined
  /** Overrides the default length of the call's deadline. */
  readonly timeoutMs?: number
  /** Overrides the default body size limit. */
  readonly bodyBytesMax?: number
  /** The fields of the body that the audit record quotes. docs/production/privacy.md says which data it may hold. */
  readonly audited?: readonly string[]
  /** The fields of the body with application data. The audit record says only that they were set. */
  readonly concealed?: readonly string[]
  readonly answer: ApiResponse
  readonly run: (call: ApiCall<never, never>) => Response | Promise<Response>
}

type Parsed<Schema> = Schema extends z.ZodType ? z.output<Schema> : undefined

/** Declares a route, inferring the query and body types of `run` from the schemas. */
export function apiRoute<
  Query extends z.ZodObject | undefined = undefined,
  Body extends z.ZodType | undefined = undefined,
>(
  route: Omit<ApiRoute, 'query' | 'body' | 'audited' | 'run'> & {
    readonly query?: Query
    readonly body?: Body
    readonly audited?: readonly (keyof Parsed<Body>)[]
    readonly run: (call: ApiCall<Parsed<Query>, Parsed<Body>>) => Response | Promise<Response>
  },
): ApiRoute {
  return route as unknown as ApiRoute
}
