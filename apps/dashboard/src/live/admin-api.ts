import type { ClusterReport } from '@nodosum/admin'
import type { ClusterEvent, History } from '@nodosum/admin/internal'

export interface Session {
  readonly scopes: readonly string[]
  /** True if this browser is signed in with a cookie. */
  readonly isSignedIn: boolean
  /** The user whom the surrounding application has identified. */
  readonly user?: string
  readonly acceptsToken?: false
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

/** The surrounding application wants its own login, so a token would not help. */
class LoginRequired extends Problem {
  constructor() {
    super(403, 'Sign in to the application as a user who may open this dashboard.')
  }
}

/** The node has not joined yet, so it may still accept this browser's session. */
class SessionUnchecked extends Problem {}

/** URLs are relative, because the dashboard may be mounted under a path such as `/admin/`. */
const base = 'api/v1'
const timeoutMs = 10_000

/** Resolves with null if the server requires a token. @throws `Problem` 403 if access is denied */
export async function readSession(): Promise<Session | 'unchecked' | null> {
  try {
    return await call<Session>('GET', 'session')
  } catch (error) {
    if (error instanceof SessionUnchecked) return 'unchecked'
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

export function readReport(): Promise<ClusterReport> {
  return call('GET', 'cluster')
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
    // Following a redirect to a login page would look like success.
    redirect: 'manual',
    headers: {
      'x-nodosum-csrf': csrfProof(),
      // Middleware such as Hono's `csrf` takes a POST without this type for a form.
      ...(method === 'GET' ? {} : { 'content-type': 'application/json' }),
    },
    body: body === undefined ? null : JSON.stringify(body),
  })
  if (asksForLogin(response)) throw new LoginRequired()
  const text = await response.text()
  const isJson = /json/.test(response.headers.get('content-type') ?? '')
  const answer = isJson && text !== '' ? (JSON.parse(text) as unknown) : undefined
  if (response.ok) return answer as T
  if (response.status === 401 && response.headers.has('retry-after'))
    throw new SessionUnchecked(401, problemText(401, answer))
  // A port without tokens has nothing to sign in with, so the page shows its advice instead of the form.
  const status = response.headers.has('nodosum-tokenless-node') ? 403 : response.status
  throw new Problem(status, problemText(response.status, answer))
}

function asksForLogin({ type, status, ok, headers }: Response): boolean {
  const content = headers.get('content-type') ?? ''
  if (type === 'opaqueredirect' || headers.has('x-nodosum-sign-in')) return true
  return ok ? content.includes('html') : status === 401 && !content.includes('problem+json')
}

/** Returns the value of a cookie that only this site can read, which proves the origin to a server behind a proxy. */
function csrfProof(): string {
  const known = /(?:^|; )nodosum_csrf=([\d-]+)/.exec(document.cookie)?.[1]
  if (known !== undefined) return known
  const proof = crypto.getRandomValues(new Uint32Array(4)).join('-')
  // biome-ignore lint/suspicious/noDocumentCookie: the Cookie Store API is missing over plain HTTP
  document.cookie = `nodosum_csrf=${proof}; SameSite=Strict`
  return proof
}

function problemText(status: number, answer: unknown): string {
  const { title, detail } = (answer ?? {}) as { title?: string; detail?: string }
  const said = [detail ? title?.replace(/\.$/, '') : title, detail].filter(
    (part) => typeof part === 'string' && part !== '',
  )
  return said.length === 0 ? `The server responded with status ${status}.` : said.join(': ')
}
