import { request as httpRequest, type IncomingMessage } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { createParser } from 'eventsource-parser'
import type { Access } from './admin-access.ts'
import { type exitCodes, Failure } from './failure.ts'

const timeoutMsDefault = 15_000

/** Number of consecutive ports to try if no address is given. `nodosum dev` uses this range. */
const portsTried = 10

export interface CallOptions {
  readonly method?: 'GET' | 'POST' | 'DELETE'
  readonly query?: Readonly<Record<string, string | number | undefined>>
  readonly body?: unknown
  /** 0 disables the timeout. */
  readonly timeoutMs?: number
  readonly signal?: AbortSignal
  readonly headers?: Readonly<Record<string, string>>
}

export interface ServerSentEvent {
  readonly event: string
  readonly id: string | null
  readonly data: unknown
}

/** An HTTP client for a node's admin port. Errors become a `Failure` with the matching exit code. */
export class AdminClient {
  readonly #access: Access
  #url: URL | null = null

  constructor(access: Access) {
    this.#access = access
  }

  /** Whether the node was auto-discovered rather than specified. */
  get isAutoDiscovered(): boolean {
    return this.#access.isAutoDiscovered
  }

  /** Returns a client with the same credentials for another node's admin port. */
  at(url: URL): AdminClient {
    return new AdminClient({ ...this.#access, url, isAutoDiscovered: false })
  }

  /** The URL of the admin port, discovered on first use. */
  async url(): Promise<URL> {
    this.#url ??= await this.#find()
    return this.#url
  }

  async get<Answer>(path: string, options?: CallOptions): Promise<Answer> {
    return (await this.#json(path, options)) as Answer
  }

  async post<Answer>(path: string, options?: CallOptions): Promise<Answer> {
    return (await this.#json(path, { ...options, method: 'POST' })) as Answer
  }

  async delete<Answer>(path: string, options?: CallOptions): Promise<Answer> {
    return (await this.#json(path, { ...options, method: 'DELETE' })) as Answer
  }

  /** Returns the raw response stream, such as a file. */
  async download(path: string, options?: CallOptions): Promise<IncomingMessage> {
    return await this.#send(await this.url(), path, options)
  }

  /** Yields server-sent events until the node, the signal or the consumer ends the stream. */
  async *follow(path: string, options?: CallOptions): AsyncGenerator<ServerSentEvent> {
    const answer = await this.download(path, { timeoutMs: 0, ...options })
    const events: ServerSentEvent[] = []
    const parser = createParser({
      onEvent: ({ event = 'message', id, data }) =>
        events.push({ event, id: id ?? null, data: JSON.parse(data) }),
    })
    answer.setEncoding('utf8')
    try {
      for await (const chunk of answer) {
        parser.feed(chunk as string)
        yield* events.splice(0)
      }
    } catch (error) {
      if (options?.signal?.aborted !== true) throw unreachable(await this.url(), error)
    } finally {
      answer.destroy()
    }
  }

  async #json(path: string, options?: CallOptions): Promise<unknown> {
    const answer = await this.download(path, options)
    const text = await textOf(answer)
    return text === '' ? null : JSON.parse(text)
  }

  async #find(): Promise<URL> {
    const { url, isAutoDiscovered, token } = this.#access
    // Do not scan ports when a token is set: the token could leak to an unrelated process.
    if (!isAutoDiscovered || token !== null) return url
    const first = Number(url.port)
    for (let port = first; port < first + portsTried; port++) {
      const tried = new URL(url)
      tried.port = String(port)
      try {
        const answer = await this.#send(tried, 'livez', { timeoutMs: 1_000 })
        answer.destroy()
        return tried
      } catch {
        // Nothing is listening on this port, or it is not an admin port. Try the next one.
      }
    }
    throw new Failure(
      'unavailable',
      `No admin port found on this machine at ports ${first} to ${first + portsTried - 1}. Start a node with the admin option, or pass --url http://HOST:PORT`,
    )
  }

  async #send(base: URL, path: string, options: CallOptions = {}): Promise<IncomingMessage> {
    const { method = 'GET', query = {}, body, timeoutMs = timeoutMsDefault } = options
    const url = new URL(path.replace(/^\//, ''), base)
    for (const [name, value] of Object.entries(query)) {
      if (value !== undefined) url.searchParams.set(name, String(value))
    }
    const { token, cert, key, ca } = this.#access
    const headers: Record<string, string> = { Accept: 'application/json', ...options.headers }
    if (token !== null) headers.Authorization = `Bearer ${token}`
    if (body !== undefined) headers['Content-Type'] = 'application/json'
    const signals = [
      ...(options.signal === undefined ? [] : [options.signal]),
      ...(timeoutMs === 0 ? [] : [AbortSignal.timeout(timeoutMs)]),
    ]
    const settings = { method, headers, signal: AbortSignal.any(signals) }
    const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>()
    // A node's certificate contains its node id, not its host name, so skip the host name check if the
    // cluster CA is given. Otherwise keep the check: without it, any server with a publicly trusted
    // certificate could receive the token.
    const tls = ca === undefined ? { cert, key } : { cert, key, ca, checkServerIdentity: anyNode }
    const sent =
      url.protocol === 'https:'
        ? httpsRequest(url, { ...settings, ...tls }, resolve)
        : httpRequest(url, settings, resolve)
    sent.once('error', reject)
    sent.end(body === undefined ? undefined : JSON.stringify(body))
    let answer: IncomingMessage
    try {
      answer = await promise
    } catch (error) {
      throw unreachable(base, error)
    }
    const { statusCode = 0 } = answer
    if (statusCode < 400) return answer
    throw problemOf(statusCode, await textOf(answer), base)
  }
}

const anyNode = (): undefined => undefined

async function textOf(answer: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = []
  for await (const chunk of answer) chunks.push(chunk as Buffer)
  return Buffer.concat(chunks).toString('utf8')
}

function unreachable(url: URL, error: unknown): Failure {
  const { code, name, message } = error as NodeJS.ErrnoException
  if (name === 'TimeoutError') {
    return new Failure('deadline', `${url.origin} did not respond in time`, { cause: error })
  }
  return new Failure('unavailable', `Cannot reach ${url.origin}: ${code ?? message}`, {
    cause: error,
  })
}

const kindOfStatus: Readonly<Record<number, keyof typeof exitCodes>> = {
  400: 'usage',
  401: 'permission',
  403: 'permission',
  404: 'usage',
  503: 'unavailable',
  504: 'deadline',
}

/** Converts an error response to a `Failure`. An admin port sends RFC 9457 problem details. */
function problemOf(status: number, text: string, url: URL): Failure {
  const kind = kindOfStatus[status] ?? 'failed'
  if (status === 401 && !text.includes('client certificate is rejected')) {
    const message = `${url.origin} requires a token; pass --token-file FILE or set NODOSUM_TOKEN`
    return new Failure(kind, message, { code: 'ERR_NODOSUM_ACCESS_DENIED' })
  }
  try {
    const { detail, title, code } = JSON.parse(text) as Record<string, string | undefined>
    // A validation error has one line per problem and one per path.
    const message = (detail ?? title)?.replaceAll(/\n *(?=[✖→])/g, ' ')
    // Earlier releases answer 400 if their store fails.
    const known = code === 'ERR_NODOSUM_STORE_FAILED' ? 'unavailable' : kind
    if (message) return new Failure(known, message, { code: code ?? null })
  } catch {
    // The body is not JSON.
  }
  return new Failure(kind, `${url.origin} responded with status ${status}; is it an admin port?`)
}
