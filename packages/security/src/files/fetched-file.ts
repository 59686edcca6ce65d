import { unescape as percentDecode } from 'node:querystring'
import { type GetResponse, httpGet } from './http-get.ts'

const redirectsMax = 5
const redirectStatuses: ReadonlySet<number> = new Set([301, 302, 303, 307, 308])

/** A file on an HTTP server, fetched with conditional requests. */
export class FetchedFile {
  readonly #url: URL
  readonly #credentials: Readonly<Record<string, string>> = {}
  readonly #bytesMax: number
  #seen: Readonly<Record<string, string>> = {}
  /** The URL that `#seen` describes. A redirect may lead to another file next time. */
  #seenAt = ''

  constructor(url: string, bytesMax: number) {
    this.#url = new URL(url)
    this.#bytesMax = bytesMax
    const { username, password } = this.#url
    if (username === '' && password === '') return
    // `fetch` rejects a URL with credentials, and quotes them in its error.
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
    const signal = AbortSignal.any([closing, AbortSignal.timeout(timeoutMs)])
    let url = this.#url
    let credentials = this.#credentials
    for (let redirects = 0; redirects <= redirectsMax; redirects++) {
      const headers = { ...credentials, ...(url.href === this.#seenAt && this.#seen) }
      const response = await httpGet(url, { headers, signal, ca })
      if (!redirectStatuses.has(response.status)) return await this.#accept(url, response)
      response.discard()
      url = redirectTarget(url, response.headers.get('location'))
      if (url.origin !== this.#url.origin) credentials = {}
    }
    throw new Error(`the server redirected more than ${redirectsMax} times`)
  }

  async #accept(url: URL, response: GetResponse): Promise<Uint8Array | null> {
    if (response.status >= 300) {
      response.discard()
      const isConditional = url.href === this.#seenAt && Object.keys(this.#seen).length > 0
      if (response.status === 304 && isConditional) return null
      throw new Error(`the server responded with ${response.status}`)
    }
    const bytes = await this.#content(response)
    const [etag, modified] = [response.headers.get('etag'), response.headers.get('last-modified')]
    this.#seen = {
      ...(etag !== null && { 'if-none-match': etag }),
      ...(modified !== null && { 'if-modified-since': modified }),
    }
    this.#seenAt = url.href
    return bytes
  }

  /** Makes the next read unconditional. Call it when the last content was unusable. */
  forget(): void {
    this.#seen = {}
  }

  async #content({ body }: GetResponse): Promise<Uint8Array> {
    const chunks: Uint8Array[] = []
    let length = 0
    // Leaving the loop cancels the response.
    for await (const chunk of body ?? []) {
      length += chunk.length
      if (length > this.#bytesMax) throw new Error(`it is larger than ${this.#bytesMax} bytes`)
      chunks.push(chunk)
    }
    return Buffer.concat(chunks)
  }
}

/** The errors do not quote the target, because a signed URL is a credential. */
function redirectTarget(from: URL, location: string | null): URL {
  const target = location === null ? null : URL.parse(location, from.href)
  if (target === null) throw new Error('the server redirected without a valid location')
  if (target.protocol !== 'https:' && target.protocol !== from.protocol) {
    throw new Error('the server redirected to a URL that does not use https')
  }
  target.username = ''
  target.password = ''
  return target
}
