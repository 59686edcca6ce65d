import { type HttpRequest, httpRequest } from '@nodosum/kernel/node/internal'
import { errorText } from './error-text.ts'
import type { Problem } from './resolve-seeds.ts'

/** A response with status 200. */
interface ConsulResponse {
  readonly body: string
  readonly header: (name: string) => string | undefined
}

const excerptLengthMax = 120

/** Sends a query, and turns each kind of failure into a problem. */
export async function askConsul(url: URL, request: HttpRequest): Promise<ConsulResponse | Problem> {
  try {
    const { status, statusText, headers, body } = await httpRequest(url, request)
    if (status !== 200) return statusProblem(status, body?.toString() || statusText)
    if (body === null) {
      const text = `response is larger than ${request.bytesMax} bytes (layers.discovery.answerBytesMax)`
      return { reason: 'tooLarge', text }
    }
    return { body: body.toString(), header: (name) => String(headers[name] ?? '') || undefined }
  } catch (error) {
    return errorProblem(error)
  }
}

function statusProblem(statusCode: number, body: string): Problem {
  // This text is logged, so reduce it to one line of printable ASCII.
  const excerpt = body.replace(/[^\x20-\x7e]+/g, ' ').slice(0, excerptLengthMax)
  const text = `HTTP ${statusCode}${excerpt.trim() === '' ? '' : `: ${excerpt.trim()}`}`
  if (statusCode >= 300 && statusCode < 400) {
    return { reason: 'redirected', text: `${text}; redirects are not followed` }
  }
  if (statusCode === 401 || statusCode === 403) return { reason: 'denied', text }
  return { reason: statusCode === 404 ? 'notFound' : 'failed', text }
}

function errorProblem(error: unknown): Problem {
  const code = String((error as NodeJS.ErrnoException | null)?.code)
  if (code === 'ERR_NODOSUM_REQUEST_TIMEOUT') return { reason: 'timedOut', text: errorText(error) }
  if (/^HPE_/.test(code))
    return { reason: 'malformed', text: `response is not valid HTTP (${code})` }
  const isDown = ['ECONNREFUSED', 'EHOSTUNREACH', 'ENETUNREACH', 'ENOTFOUND', 'EAI_AGAIN']
  if (isDown.includes(code)) return { reason: 'unreachable', text: `connection failed: ${code}` }
  if (/CERT|SIGNED|SSL|TLS/.test(code)) {
    return { reason: 'denied', text: `TLS: ${errorText(error)} (${code})` }
  }
  return { reason: 'failed', text: errorText(error) }
}

/** The address of a service instance. */
interface ConsulInstance {
  /** Whether all health checks of the instance pass. */
  readonly isPassing: boolean
  /** An IP address or a host name. */
  readonly host: string
  /** Null if the service was registered without a port. */
  readonly port: number | null
}

interface ConsulList {
  readonly instances: readonly ConsulInstance[]
  readonly problems: readonly Problem[]
}

/**
 * Parses the response of `/v1/health/service/<name>`. An instance without an address uses that of its Consul
 * node. Instances with a failing check are sorted last but kept: on a cold start, no check passes until the
 * nodes have found each other.
 */
export function parseConsulAnswer(body: string, entriesMax: number): ConsulList | Problem {
  let value: unknown
  try {
    value = JSON.parse(body)
  } catch {
    return { reason: 'malformed', text: 'response is not JSON' }
  }
  if (!Array.isArray(value)) return { reason: 'malformed', text: 'response is not an array' }
  if (value.length > entriesMax) {
    const text = `response lists ${value.length} instances, more than ${entriesMax} (layers.discovery.recordsMax)`
    return { reason: 'tooLarge', text }
  }
  const instances = value.map(instanceOf).filter((instance) => instance !== null)
  const malformed = value.length - instances.length
  const problems: Problem[] = []
  if (malformed > 0) {
    problems.push({ reason: 'malformed', text: `skipped ${malformed} entries without an address` })
  }
  instances.sort((a, b) => Number(b.isPassing) - Number(a.isPassing))
  return { instances, problems }
}

/** Returns a problem if the response headers show that Consul filtered the results by ACL. */
export function filteredAnswer(
  header: (name: string) => string | undefined,
  hasToken: boolean,
  isEmpty: boolean,
): Problem | null {
  const remedy =
    'set token or tokenFile to a token with service:read for this service and node:read'
  if (header('x-consul-results-filtered-by-acls') === 'true') {
    const token = hasToken ? 'the ACL token cannot read all instances' : 'no ACL token was sent'
    return { reason: 'denied', text: `Consul filtered the instances because ${token}: ${remedy}` }
  }
  // Consul does not reveal to anonymous callers that it has filtered the results.
  if (hasToken || !isEmpty || header('x-consul-default-acl-policy') !== 'deny') return null
  const why = 'Consul lists no instances, denies access by default, and no ACL token was sent'
  return { reason: 'denied', text: `${why}: if the service is registered, ${remedy}` }
}

function instanceOf(entry: unknown): ConsulInstance | null {
  const { Node: node, Service: service, Checks: checks } = fieldsOf(entry)
  const isPassing =
    !Array.isArray(checks) || checks.every((check) => fieldsOf(check).Status === 'passing')
  const { Address: own, Port: port } = fieldsOf(service)
  const host = own === '' || own === undefined ? fieldsOf(node).Address : own
  if (typeof host !== 'string' || host === '') return null
  if (port === 0 || port === undefined) return { host, port: null, isPassing }
  return typeof port === 'number' ? { host, port, isPassing } : null
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {}
}

/**
 * Returns the index for the next blocking query from a response header. Consul's documentation asks clients
 * to restart from 0 when the index goes backwards.
 */
export function nextIndex(header: string | undefined, index: number): number {
  const next = Number(header)
  return Number.isSafeInteger(next) && next > 0 && next >= index ? next : 0
}
