import { unescape as percentDecode } from 'node:querystring'
import { createSecureContext, getCACertificates, type SecureContext } from 'node:tls'
import { type HttpResponse, httpRequest } from '@nodosum/kernel/node/internal'

const redirectsMax = 5
const redirectStatuses: ReadonlySet<number> = new Set([301, 302, 303, 307, 308])

interface Trust {
  /** The agent shares connections only between requests with the same `ca`. */
  readonly ca: string
  readonly secureContext: SecureContext
}

/** A file on an HTTP server, fetched with conditional requests. */
export class FetchedFile {
  readonly #url: URL
  readonly #credentials: Readonly<Record<string, string>> = {}
  readonly #bytesMax: number
  #seen: Readonly<Record<string, string>> = {}
  /** The URL that `#seen` describes. A redirect may lead to another file next time. */
  #seenAt = ''
  #trust: Trust | undefined

  constructor(url: string, bytesMax: number) {
    this.#url = new URL(url)
    this.#bytesMax = bytesMax
    const { username, password } = this.#url
    if (username === '' && password === '') return
    // As a header, they can follow a redirect within the origin, and no error quotes them.
    const pair = Buffer.from(percentDecode(`${username}:${password}`))
    this.#credentials = { authorization: `Basic ${pair.toString('base64')}` }
    this.#url.username = ''
    this.#url.password = ''
  }

  /**
   * Resolves with the content, or null if it is unchanged.
   *
   * @param ca the CAs to trust in addition to those of the system, as PEM
   * @throws if the request fails
   */
  async read(closing: AbortSignal, timeoutMs: number, ca: string): Promise<Uint8Array | null> {
    const endMs = performance.now() + timeoutMs
    let url = this.#url
    let credentials = this.#credentials
    for (let redirects = 0; redirects <= redirectsMax; redirects++) {
      const seen = url.href === this.#seenAt && this.#seen
      const response = await httpRequest(url, {
        // Some firewalls refuse a request without a user agent.
        headers: { 'user-agent': 'nodosum', ...credentials, ...seen },
        tls: url.protocol === 'https:' ? this.#trusting(ca) : {},
        signal: closing,
        timeoutMs: Math.max(0, Math.ceil(endMs - performance.now())),
        bytesMax: this.#bytesMax,
        usesGlobalAgent: true,
      }).catch(({ code, message }: NodeJS.ErrnoException) => {
        if (code === 'ERR_NODOSUM_REQUEST_TIMEOUT')
          throw new Error(`timed out after ${timeoutMs} ms`)
        throw new Error(`the request failed: ${code ?? message}`)
      })
      if (!redirectStatuses.has(response.status)) return this.#accept(url, response)
      url = redirectTarget(url, response.headers.location)
      if (url.origin !== this.#url.origin) credentials = {}
    }
    throw new Error(`the server redirected more than ${redirectsMax} times`)
  }

  /** Keeps the context, because parsing the CAs of the system for each poll would block the event loop. */
  #trusting(ca: string): Trust {
    if (this.#trust?.ca !== ca) {
      const all = new Set([...getCACertificates(), ...getCACertificates('system'), ca])
      // cert-manager's `ca.crt` may hold an intermediate without its root.
      const secureContext = createSecureContext({ ca: [...all], allowPartialTrustChain: true })
      this.#trust = { ca, secureContext }
    }
    return this.#trust
  }

  #accept(url: URL, { status, headers, body }: HttpResponse): Uint8Array | null {
    if (status >= 300) {
      const isConditional = url.href === this.#seenAt && Object.keys(this.#seen).length > 0
      if (status === 304 && isConditional) return null
      throw new Error(`the server responded with ${status}`)
    }
    if (body === null) throw new Error(`it is larger than ${this.#bytesMax} bytes`)
    const { etag, 'last-modified': modified } = headers
    this.#seen = {
      ...(etag !== undefined && { 'if-none-match': etag }),
      ...(modified !== undefined && { 'if-modified-since': modified }),
    }
    this.#seenAt = url.href
    return body
  }

  /** Makes the next read unconditional. Call it when the last content was unusable. */
  forget(): void {
    this.#seen = {}
  }
}

/** The errors do not quote the target, because a signed URL is a credential. */
function redirectTarget(from: URL, location: string | undefined): URL {
  const target = location === undefined ? null : URL.parse(location, from.href)
  if (target === null) throw new Error('the server redirected without a valid location')
  if (target.protocol !== 'https:' && target.protocol !== from.protocol) {
    throw new Error('the server redirected to a URL that does not use https')
  }
  target.username = ''
  target.password = ''
  return target
}
