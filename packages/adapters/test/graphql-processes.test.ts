// @module-tag ci
import { createInterface } from 'node:readline'
import { Readable } from 'node:stream'
import { createClient } from 'graphql-ws'
import { expect, it, onTestFinished, vi } from 'vitest'
import { WebSocket } from 'ws'
import { type MemberProcess, ProcessCluster } from './process-cluster.ts'

interface Result {
  readonly data?: { readonly said?: string } | null
  readonly errors?: readonly { readonly extensions?: { readonly code?: unknown } }[]
}
type Transport = (url: string, query: string) => AsyncIterable<Result>

const eventually = { timeout: 90_000 }

async function* overWebSocket(url: string, query: string): AsyncIterable<Result> {
  const client = createClient({
    url: url.replace('http', 'ws'),
    webSocketImpl: WebSocket,
    retryAttempts: 0,
  })
  try {
    yield* client.iterate<{ said: string }>({ query })
  } catch (errors) {
    if (!Array.isArray(errors)) throw errors
    yield { errors }
  }
}

async function* overSse(url: string, query: string): AsyncIterable<Result> {
  const { body } = await fetch(`${url}/graphql`, {
    method: 'POST',
    headers: { accept: 'text/event-stream', 'content-type': 'application/json' },
    body: JSON.stringify({ query }),
  })
  for await (const line of createInterface(Readable.from(body ?? []))) {
    if (line.startsWith('data: {')) yield JSON.parse(line.slice('data: '.length))
  }
}

async function say(transport: Transport, { url }: MemberProcess, room: string, ...texts: string[]) {
  const fields = texts.map((text) => `${text}: say(room: "${room}", text: "${text}")`)
  const results = await Readable.from(transport(url, `mutation { ${fields.join(' ')} }`)).toArray()
  expect(results).toEqual([{ data: expect.anything() }])
}

/** Resolves with a live list of texts and error codes. Like a real client, it subscribes again after an error. */
async function watch(
  transport: Transport,
  member: MemberProcess,
  room: string,
): Promise<unknown[]> {
  const seen: unknown[] = []
  let isSubscribed = false
  const read = async (): Promise<never> => {
    for (;;) {
      for await (const { data, errors } of transport(
        member.url,
        `subscription { said(room: "${room}") }`,
      )) {
        if (data?.said?.startsWith('probe')) isSubscribed = true
        else seen.push(data?.said ?? errors?.[0]?.extensions?.code)
      }
    }
  }
  read().catch(() => seen.push('disconnected'))
  // Neither protocol acknowledges a subscription.
  await vi.waitFor(async () => {
    await say(transport, member, room, 'probe')
    expect(isSubscribed).toBe(true)
  }, eventually)
  return seen
}

it('delivers across three processes, catches up after a pause, and reports a kill to clients', async () => {
  // The pause must not become a failure, however slow the machine is. A kill is detected by its closed port.
  const cluster = new ProcessCluster('graphql-server.ts', {
    layers: { membership: { suspicionMinMs: 60_000 } },
  })
  onTestFinished(() => cluster.close())
  const [a, b, c] = await cluster.start('a', 'b', 'c')
  const transports = [overWebSocket, overSse]
  const watchBoth = (member: MemberProcess, room: string) =>
    Promise.all(transports.map((transport) => watch(transport, member, room)))
  const sayBoth = (member: MemberProcess, room: string, ...texts: string[]) =>
    Promise.all(transports.map((transport) => say(transport, member, room, ...texts)))
  const [onA, onB, onC, elsewhere] = await Promise.all([
    watchBoth(a, 'tea'),
    watchBoth(b, 'tea'),
    watchBoth(c, 'tea'),
    watchBoth(b, 'coffee'),
  ])

  const texts = Array.from({ length: 50 }, (_, index) => `m${index}`)
  const expected = texts.map((text) => `${text} in 2030`)
  c.pause()
  await sayBoth(a, 'tea', ...texts)
  await sayBoth(a, 'coffee', 'other')
  await expect.poll(() => [...onA, ...onB], eventually).toEqual(Array(4).fill(expected))
  await expect.poll(() => elsewhere, eventually).toEqual(Array(2).fill(['other in 2030']))
  c.resume()
  await expect.poll(() => onC, eventually).toEqual([expected, expected])

  await a.kill()
  const survivors = [...onB, ...onC]
  await expect
    .poll(() => survivors.map((seen) => seen[texts.length]), eventually)
    .toEqual(Array(4).fill('ERR_NODOSUM_TOPIC_GAP'))
  await vi.waitFor(async () => {
    await sayBoth(b, 'tea', 'again')
    for (const seen of survivors) expect(seen).toContain('again in 2030')
  }, eventually)
}, 240_000)
