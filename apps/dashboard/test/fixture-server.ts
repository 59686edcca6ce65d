/** A fake admin port that replays recordings chosen by the test. */
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { extname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { LetterCount, LetterQuery } from '@nodosum/admin/internal'
import type { Recording } from './recorded-cluster.ts'

const policy = ["default-src 'none'", "script-src 'self'", "style-src 'self'", "font-src 'self'"]
  .concat("img-src 'self'", "connect-src 'self'")
  .join('; ')
const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.txt': 'text/plain; charset=utf-8',
  '.woff2': 'font/woff2',
}
/** A mount path other than the root, so that an absolute URL in the page causes a 404. */
const mount = '/admin/'

export class FixtureServer {
  /** The mutating requests received, such as `POST members/shop-3/drain`. */
  readonly asked: string[] = []
  /** If null, anonymous callers may read and operate. */
  token: string | null = null
  scopes: readonly string[] = ['read', 'operate']
  /** If false, the server accepts connections and closes them immediately. */
  isAnswering = true
  /** If false, open pages get no updates, so their data becomes stale. */
  isReporting = true
  /** The payload of every dead letter. */
  payload: unknown = { sku: 'tea' }
  readonly #folder: string
  readonly #server: Server
  readonly #live = new Set<ServerResponse>()
  #recording: Recording

  private constructor(folder: string, recording: Recording) {
    this.#folder = folder
    this.#recording = recording
    this.#server = createServer((request, response) => {
      this.#answer(request, response).catch((error: unknown) => {
        response.writeHead(500).end(String(error))
      })
    })
  }

  static async start(folder: string, recording: Recording): Promise<FixtureServer> {
    const fixture = new FixtureServer(folder, recording)
    fixture.#server.listen(0, '127.0.0.1')
    await once(fixture.#server, 'listening')
    return fixture
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}${mount}`
  }

  /** Sets the recording for new connections. */
  play(recording: Recording): void {
    this.#recording = recording
  }

  /** Sends one event to all connected pages. */
  send(event: string, data: unknown): void {
    for (const response of this.#live) sendEvent(response, event, data)
  }

  /** Drops all live report connections. */
  disconnect(): void {
    for (const response of this.#live) response.destroy()
    this.#live.clear()
  }

  async close(): Promise<void> {
    this.#server.close()
    this.#server.closeAllConnections()
    await once(this.#server, 'close')
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = '', url = '' } = request
    if (!this.isAnswering) return void request.socket.destroy()
    const [path = '', search = ''] = url.slice(mount.length).split('?')
    response.setHeader('content-security-policy', policy)
    if (!path.startsWith('api/v1/')) return this.#sendFile(path || 'index.html', response)
    const what = path.slice('api/v1/'.length)
    if (what === 'session' && method === 'POST') return this.#signIn(await text(request), response)
    if (this.token !== null && !(request.headers.cookie ?? '').includes('session=yes')) {
      return sendJson(response, 401, { title: 'A token is needed' })
    }
    if (method === 'POST') {
      const body = await text(request)
      this.asked.push(`${method} ${what}${body === '' ? '' : ` ${body}`}`)
      return sendJson(response, 202, what.startsWith('dead-letters/') ? this.#count(body) : {})
    }
    this.#read(what, new URLSearchParams(search), response)
  }

  #read(what: string, query: URLSearchParams, response: ServerResponse): void {
    const { report, history, events, letters } = this.#recording
    if (what === 'session') return sendJson(response, 200, { scopes: this.scopes })
    if (what === 'job-overview')
      return sendJson(response, 200, { applications: [], stores: [], missing: [] })
    if (what === 'job-methods') return sendJson(response, 200, { methods: [], incomplete: [] })
    // The page polls this route while its stream is silent.
    if (what === 'cluster') return sendJson(response, 503, { title: 'Not reporting' })
    if (what === 'history') return sendJson(response, 200, history)
    if (what === 'events') return sendJson(response, 200, { events, next: null })
    if (what === 'dead-letters/errors') {
      const errors = [
        ...Map.groupBy(letters.toReversed(), ({ reason }) => reason).values(),
      ].flatMap((same) =>
        same.slice(0, 1).map(({ application, method, reason, failures, diedMs }) => ({
          ...{ errorId: reason, application, method, reason, text: failures[0]?.message },
          ...{ count: same.length, isAtLeast: false, latestMs: diedMs },
        })),
      )
      return sendJson(response, 200, {
        errors,
        count: letters.length,
        isAtLeast: false,
        silent: {},
      })
    }
    if (what === 'dead-letters') {
      // The reason selects the same letters.
      for (const name of ['errorId', 'beforeMs']) query.delete(name)
      const isMeant = (letter: Recording['letters'][number]): boolean =>
        [...query].every(([name, value]) => letter[name as 'messageId'] === value)
      const found = letters.filter(isMeant)
      return sendJson(response, 200, { letters: found, next: null, silent: {} })
    }
    const [, messageId] = /^dead-letters\/(.+)\/payload$/.exec(decodeURIComponent(what)) ?? []
    const letter = letters.find((one) => one.messageId === messageId)
    if (letter !== undefined) return sendJson(response, 200, { ...letter, payload: this.payload })
    if (what !== 'live') return sendJson(response, 404, { title: 'Not found' })
    response.writeHead(200, { 'content-type': 'text/event-stream' })
    this.#live.add(response)
    // Report every second, like a node: the page hides its actions once its data is stale.
    const timer = setInterval(() => {
      if (this.isReporting) sendEvent(response, 'changes', {})
    }, 1_000)
    response.on('close', () => {
      clearInterval(timer)
      this.#live.delete(response)
    })
    sendEvent(response, 'report', report)
  }

  #count(body: string): LetterCount {
    const { reason } = JSON.parse(body) as LetterQuery
    const { length } = this.#recording.letters.filter((letter) => letter.reason === reason)
    return { count: length, nodes: { 'shop-1': length }, silent: {} }
  }

  #signIn(body: string, response: ServerResponse): void {
    const { token } = JSON.parse(body) as { token: string }
    if (token !== this.token) {
      return sendJson(response, 403, { title: 'Wrong token', detail: 'No scope has it.' })
    }
    response.setHeader('set-cookie', 'session=yes; HttpOnly; SameSite=Strict; Path=/')
    response.writeHead(204).end()
  }

  async #sendFile(name: string, response: ServerResponse): Promise<void> {
    const type = types[extname(name)]
    const file = await readFile(join(this.#folder, name)).catch(() => null)
    if (type === undefined || file === null) return void response.writeHead(404).end()
    response.writeHead(200, { 'content-type': type }).end(file)
  }
}

function sendEvent(response: ServerResponse, event: string, data: unknown): void {
  response.write(`event: ${event}\ndata: ${JSON.stringify(data)}\n\n`)
}

function sendJson(response: ServerResponse, status: number, body: unknown): void {
  const type = status < 400 ? 'application/json' : 'application/problem+json'
  response.writeHead(status, { 'content-type': type }).end(JSON.stringify(body))
}
