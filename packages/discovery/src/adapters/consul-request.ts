import type { IncomingMessage } from 'node:http'
import { withoutTracing } from '@nodosum/kernel/node/internal'
import { errorText } from './error-text.ts'
import type { Problem } from './resolve-seeds.ts'

/** A response with status 200. */
export interface HttpResponse {
  readonly body: string
  readonly header: (name: string) => string | undefined
}

export interface HttpRequest {
  readonly url: URL
  readonly headers: Readonly<Record<string, string>>
  /** TLS certificates and key, PEM-encoded. */
  readonly tls: { readonly ca?: string; readonly cert?: string; readonly key?: string }
  readonly timeoutMs: number
  readonly bytesMax: number
  /** Whether the process may exit while the request is in flight. */
  readonly isBackground: boolean
}

const errorBodyBytesMax = 120

/** Sends a GET request on a new connection. Redirects are not followed, because that would leak the token. */
export async function httpGet(
  query: HttpRequest,
  signal: AbortSignal,
): Promise<HttpResponse | Problem> {
  const late = new AbortController()
  const timer = setTimeout(() => late.abort(), query.timeoutMs)
  if (query.isBackground) timer.unref()
  try {
    const response = await sendRequest(query, AbortSignal.any([signal, late.signal]))
    const bytesMax = response.statusCode === 200 ? query.bytesMax : errorBodyBytesMax
    const body = await bodyOf(response, bytesMax)
    if (response.statusCode !== 200) return statusProblem(response, body ?? '')
    if (body === null) {
      const text = `response is larger than ${bytesMax} bytes (layers.discovery.answerBytesMax)`
      return { reason: 'tooLarge', text }
    }
    return { body, header: (name) => String(response.headers[name] ?? '') || undefined }
  } catch (error) {
    if (late.signal.aborted) {
      return { reason: 'timedOut', text: `timed out after ${query.timeoutMs} ms` }
    }
    return errorProblem(error)
  } finally {
    clearTimeout(timer)
  }
}

async function sendRequest(query: HttpRequest, signal: AbortSignal): Promise<IncomingMessage> {
  const { url, headers, tls, isBackground } = query
  // Import the HTTP module lazily, because it costs 5 MiB of memory.
  const { get } = url.protocol === 'https:' ? await import('node:https') : await import('node:http')
  return await new Promise((resolve, reject) => {
    const request = withoutTracing(() =>
      get(url, { agent: false, headers, signal, ...tls }, resolve),
    )
    if (isBackground) request.on('socket', (socket) => socket.unref())
    request.on('error', reject)
  })
}

/** Reads the body. Resolves to null if it exceeds `bytesMax`. */
async function bodyOf(response: IncomingMessage, bytesMax: number): Promise<string | null> {
  const chunks: Buffer[] = []
  let length = 0
  for await (const chunk of response as AsyncIterable<Buffer>) {
    length += chunk.length
    // Leaving the loop destroys the response and its connection.
    if (length > bytesMax) return null
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString('utf8')
}

function statusProblem({ statusCode = 0, statusMessage }: IncomingMessage, body: string): Problem {
  // This text is logged, so reduce it to one line of printable ASCII.
  const excerpt = `${body || statusMessage || ''}`
    .replace(/[^\x20-\x7e]+/g, ' ')
    .slice(0, errorBodyBytesMax)
  const text = `HTTP ${statusCode}${excerpt.trim() === '' ? '' : `: ${excerpt.trim()}`}`
  if (statusCode >= 300 && statusCode < 400) {
    return { reason: 'redirected', text: `${text}; redirects are not followed` }
  }
  if (statusCode === 401 || statusCode === 403) return { reason: 'denied', text }
  return { reason: statusCode === 404 ? 'notFound' : 'failed', text }
}

function errorProblem(error: unknown): Problem {
  const code = String((error as NodeJS.ErrnoException | null)?.code)
  if (/^HPE_/.test(code))
    return { reason: 'malformed', text: `response is not valid HTTP (${code})` }
  const isDown = ['ECONNREFUSED', 'EHOSTUNREACH', 'ENETUNREACH', 'ENOTFOUND', 'EAI_AGAIN']
  if (isDown.includes(code)) return { reason: 'unreachable', text: `connection failed: ${code}` }
  if (/CERT|SIGNED|SSL|TLS/.test(code)) {
    return { reason: 'denied', text: `TLS: ${errorText(error)} (${code})` }
  }
  return { reason: 'failed', text: errorText(error) }
}
