import { type ErrorClass, isNodosumError, type NodosumError } from '@nodosum/kernel'
import { errorCatalog } from '@nodosum/kernel/internal'

const page = 'https://github.com/nodosum/nodosum/blob/main/docs/errors.md'

/** An HTTP error response, as RFC 9457 problem details. */
export class Problem extends Error {
  readonly status: number
  readonly title: string
  readonly code: string
  readonly headers: Readonly<Record<string, string>>

  constructor(
    status: number,
    title: string,
    more: {
      readonly code: string
      readonly detail?: string
      readonly headers?: Readonly<Record<string, string>>
    },
  ) {
    super(more.detail ?? title)
    this.status = status
    this.title = title
    this.code = more.code
    this.headers = more.headers ?? {}
  }
}

export function invalidRequest(detail: string): Problem {
  return new Problem(400, 'Invalid request', { code: 'ERR_NODOSUM_PAYLOAD_INVALID', detail })
}

export function notFound(code: NodosumError['code'], detail: string): Problem {
  return new Problem(404, 'Not found', { code, detail })
}

export function unavailable(code: NodosumError['code'], detail: string): Problem {
  return new Problem(503, 'Service unavailable', { code, detail })
}

const statusOfClass: Readonly<Record<ErrorClass, number>> = {
  temporary: 503,
  ambiguous: 504,
  overload: 503,
  permanent: 400,
  security: 403,
}

const statusOfCode: Readonly<Partial<Record<NodosumError['code'], number>>> = {
  ERR_NODOSUM_AUDIT_FAILED: 503,
  ERR_NODOSUM_NO_TARGET: 404,
  ERR_NODOSUM_PEER_UNKNOWN: 404,
  ERR_NODOSUM_REMOTE_ERROR: 502,
  ERR_NODOSUM_REQUEST_TIMEOUT: 504,
  ERR_NODOSUM_SHUT_DOWN: 503,
  ERR_NODOSUM_STORE_FAILED: 503,
}

/** Converts an error to a response. Unexpected errors reveal no details to the caller. */
export function problemOf(error: unknown): Problem {
  if (error instanceof Problem) return error
  if (!isNodosumError(error)) {
    return new Problem(500, 'Internal server error', {
      code: 'ERR_NODOSUM_INVARIANT_VIOLATED',
      detail: "See the node's log for the cause.",
    })
  }
  const { code, message } = error
  const status = statusOfCode[code] ?? statusOfClass[errorCatalog[code].class]
  // That code's meaning lists every kind of store, and the message names the one that failed.
  const title =
    code === 'ERR_NODOSUM_STORE_FAILED' ? 'The store failed' : errorCatalog[code].meaning
  return new Problem(status, title, { code, detail: message })
}

export function problemResponse({ status, title, message, code, headers }: Problem): Response {
  const type = `${page}#${code.toLowerCase()}`
  return Response.json(
    { type, title, status, detail: message, code },
    { status, headers: { ...headers, 'Content-Type': 'application/problem+json' } },
  )
}
