import { unescape as percentDecode } from 'node:querystring'

/** A file on an HTTP server, fetched with conditional requests. */
export class FetchedFile {
  readonly #url: URL
  readonly #credentials: Readonly<Record<string, string>> = {}
  readonly #bytesMax: number
  #seen: Readonly<Record<string, string>> = {}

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

  /** Resolves with the content, or null if it is unchanged. @throws if the request fails */
  async read(signal: AbortSignal, timeoutMs: number): Promise<Uint8Array | null> {
    const response = await fetch(this.#url, {
      headers: { ...this.#credentials, ...this.#seen },
      // Contact only the servers that the user has configured.
      redirect: 'error',
      signal: AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]),
    }).catch((error: Error) => {
      const { code, message } = (error.cause ?? error) as NodeJS.ErrnoException
      throw new Error(`the request failed: ${typeof code === 'string' ? code : message}`)
    })
    if (response.status === 304 && Object.keys(this.#seen).length > 0) return null
    if (!response.ok) {
      await response.body?.cancel()
      throw new Error(`the server responded with ${response.status}`)
    }
    const bytes = await this.#content(response)
    const [etag, modified] = [response.headers.get('etag'), response.headers.get('last-modified')]
    this.#seen = {
      ...(etag !== null && { 'if-none-match': etag }),
      ...(modified !== null && { 'if-modified-since': modified }),
    }
    return bytes
  }

  /** Makes the next read unconditional. Call it when the last content was unusable. */
  forget(): void {
    this.#seen = {}
  }

  async #content({ body }: Response): Promise<Uint8Array> {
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
