/** Collects what nodes show to people who may not see application data, and finds the canaries in it. */
import { inspect } from 'node:util'
import { gunzipSync } from 'node:zlib'
import type { Logger } from '@nodosum/kernel'
import { expect } from 'vitest'
import { metricsText, type Node } from '../../../packages/nodosum/src/index.ts'

/** A marked string, which says where it was planted. */
export const canary = (kind: string): string => `CANARY_${kind}_`

export const tokens: Readonly<Record<'read' | 'operate' | 'payloads', string>> = {
  read: canary('token').padEnd(40, '1'),
  operate: canary('token').padEnd(40, '2'),
  payloads: canary('token').padEnd(40, '3'),
}

/** The mark as drivers and `inspect` print bytes: in hexadecimal, in decimal, and in base64 at each offset. */
const encoded = /43 ?41 ?4e ?41 ?52 ?59|67,\s*65,\s*78,\s*65,\s*82|Q0FOQVJZ|NBTkFSW|DQU5BUll/

/** Prints all that an error reporter could reach. */
export function printAll(value: unknown): string {
  const unlimited = { maxArrayLength: null, maxStringLength: null }
  return inspect(value, { depth: 12, showHidden: true, ...unlimited })
}

export class Outputs {
  readonly #texts: [place: string, text: string][] = []

  readonly #log = (fields: Record<string, unknown>, message: string): void => {
    const { err, ...rest } = fields
    this.add(`log ${fields.event}`, [rest, message])
    if (err !== undefined) this.add(`err of ${fields.event}`, err)
  }

  readonly logger: Logger = {
    ...{ debug: this.#log, info: this.#log, warn: this.#log, error: this.#log },
    child: () => this.logger,
  }

  add(place: string, value: unknown): void {
    this.#texts.push([place, typeof value === 'string' ? value : printAll(value)])
  }

  /** The text of one place, or of all. */
  textOf(wanted?: string): string {
    return this.#texts
      .flatMap(([place, text]) => (place === (wanted ?? place) ? text : []))
      .join('\n')
  }

  /** Maps "KIND in PLACE" to an excerpt. */
  found(): Map<string, string> {
    const found = new Map<string, string>()
    const marks = new RegExp(`CANARY_([a-zA-Z]*)|(ncs1_[\\w-]{8})|${encoded.source}`, 'g')
    for (const [place, text] of this.#texts)
      for (const { 1: kind, 2: secret, index } of text.matchAll(marks))
        found.set(
          `${kind ?? (secret ? 'secret' : 'bytes')} in ${place}`,
          text.slice(Math.max(0, index - 100), index + 40),
        )
    return found
  }

  async readNode(node: Node): Promise<void> {
    this.add('health', [node.health(), node.readiness(), node.liveness()])
    this.add('metrics', [node.metrics(), node.streams(), node.members()])
    this.add('Prometheus', await metricsText(node))
  }

  /**
   * Calls every GET route of the OpenAPI document with the read token, and downloads a bundle.
   *
   * @returns the statuses of each route
   */
  async readRoutes(node: Node, messageIds: readonly string[]): Promise<Map<string, number[]>> {
    const get = (path: string, token = tokens.read) =>
      fetch(`${node.adminUrl}${path}`, { headers: { authorization: `Bearer ${token}` } })
    const { paths } = (await (await get('/openapi.json')).json()) as { paths: object }
    const statuses = new Map<string, number[]>()
    const read = async (route: string, path: string): Promise<void> => {
      const response = await get(path.replace('{node}', node.id).replace('{application}', 'shop'))
      statuses.set(route, [...(statuses.get(route) ?? []), response.status])
      const text = await textOf(response)
      // A 404 repeats the id that the reader has sent.
      const asked = new URL(response.url).searchParams.get('id') ?? ''
      this.add(route, response.status === 404 ? text.replace(asked, '') : text)
    }
    for (const [route, operations] of Object.entries(paths)) {
      if (!('get' in operations)) continue
      const each = route.includes('{message}')
        ? messageIds.map((id) => route.replace('{message}', id))
        : (queries[route] ?? ['']).map((query) => route + query)
      for (const path of each) await read(route, path)
    }
    const bundle = await get('/debug/bundle', tokens.operate)
    expect(bundle.status).toBe(200)
    this.add('bundle', gunzipSync(await bundle.arrayBuffer()).toString())
    return statuses
  }
}

const queries: Readonly<Record<string, readonly string[]>> = {
  '/api/v1/canary': ['?id=1&tag=version&value=2'],
  '/api/v1/jobs': [
    ...['', '?state=dead', '?state=completed', '?partial=true', '?previews=true'],
    ...['dead', 'completed', 'cancelled'].map((state) => `?state=${state}&previews=true`),
    `?state=completed&id=${canary('jobId')}good`,
    ...['group', 'scheduleId'].map((name) => `?${name}=${canary(name)}`),
  ],
  '/api/v1/job-events': [`?id=${canary('jobId')}event`],
  '/api/v1/job-counts': ['', `?group=${canary('group')}`],
  '/api/v1/job-holds': ['', `?group=${canary('group')}`],
  '/api/v1/job-overview': ['', '?recentOf=shop'],
  '/api/v1/job-search': [
    `${canary('jobId')}good`,
    `${canary('jobId')}bad`,
    canary('group'),
    canary('scheduleId'),
  ].map((id) => `?id=${id}`),
  '/api/v1/job-by-id': ['good', 'bad'].map(
    (name) => `?application=shop&method=work&id=${canary('jobId')}${name}`,
  ),
}

/** An event stream never ends, so it is read up to its first event. */
async function textOf(response: Response): Promise<string> {
  if (!response.headers.get('content-type')?.includes('event-stream')) return await response.text()
  let text = ''
  for await (const chunk of response.body ?? []) {
    text += Buffer.from(chunk).toString()
    if (/data: .*\n\n/.test(text)) break
  }
  return text
}
