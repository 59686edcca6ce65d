import type { ClusterEvent, History } from '@nodosum/admin'

export interface Session {
  readonly scopes: readonly string[]
  /** True if this browser is signed in with a cookie. */
  readonly isSignedIn?: boolean
}

export interface EventsPage {
  readonly events: readonly ClusterEvent[]
  /** The cursor for older events. */
  readonly next: string | null
}

/** An error response, as RFC 9457 problem details. */
export class Problem extends Error {
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

/** URLs are relative, because the dashboard may be mounted under a path such as `/admin/`. */
const base = 'api/v1'
const timeoutMs = 10_000

/** Resolves with null if the server requires a token. */
export async function readSession(): Promise<Session | null> {
  try {
    return await call<Session>('GET', 'session')
  } catch (error) {
    if (error instanceof Problem && error.status === 401) return null
    throw error
  }
}

export function signIn(token: string): Promise<unknown> {
  return call('POST', 'session', { token })
}

export function signOut(): Promise<unknown> {
  return call('DELETE', 'session')
}

export function readHistory(): Promise<History> {
  return call('GET', 'history')
}

export function readEvents(before?: string): Promise<EventsPage> {
  return call(
    'GET',
    before === undefined ? 'events' : `events?before=${encodeURIComponent(before)}`,
  )
}

export function drain(node: string): Promise<unknown> {
  return call('POST', `members/${encodeURIComponent(node)}/drain`)
}

export function undrain(node: string): Promise<unknown> {
  return call('POST', `members/${encodeURIComponent(node)}/undrain`)
}

export function removeMember(node: string): Promise<unknown> {
  return call('POST', `members/${encodeURIComponent(node)}/remove`)
}

export function act(node: string, action: string): Promise<unknown> {
  return call('POST', `members/${encodeURIComponent(node)}/actions/${encodeURIComponent(action)}`)
}

export function openLive(): EventSource {
  return new EventSource(`${base}/live`)
}

/** @throws `Problem` for an error response */
export async function call<T>(
  method: string,
  path: string,
  body?: unknown,
  withinMs = timeoutMs,
): Promise<T> {
  const response = await fetch(`${base}/${path}`, {
    method,
    signal: AbortSignal.timeout(withinMs),
    ...(body === undefined
      ? {}
      : { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
  })
  const text = await response.text()
  const isJson = /json/.test(response.headers.get('content-type') ?? '')
  const answer = isJson && text !== '' ? (JSON.parse(text) as unknown) : undefined
  if (response.ok) return answer as T
  throw new Problem(response.status, problemText(response.status, answer))
}

function problemText(status: number, answer: unknown): string {
  const { title, detail } = (answer ?? {}) as { title?: string; detail?: string }
  const said = [detail ? title?.replace(/\.$/, '') : title, detail].filter(
    (part) => typeof part === 'string' && part !== '',
  )
  return said.length === 0 ? `The server responded with status ${status}.` : said.join(': ')
}
