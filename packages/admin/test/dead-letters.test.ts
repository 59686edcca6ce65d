import { silentAudit } from '@nodosum/kernel/internal'
import { afterEach, describe, expect, it } from 'vitest'
import { Access } from '../src/adapters/access.ts'
import { httpApi } from '../src/adapters/http-api.ts'
import { PageFiles } from '../src/adapters/page-files.ts'
import { FakeCluster, FakeLetters } from './fake-cluster.ts'

const tokens = { read: 'r'.repeat(32), operate: 'o'.repeat(32), payloads: 'p'.repeat(32) }

let cluster = new FakeCluster([])
afterEach(() => cluster.close())

type Ask = (
  path: string,
  scope?: keyof typeof tokens,
  body?: object,
) => Promise<{ readonly status: number; readonly answer: Record<string, unknown> }>

/** Returns a client for the dead-letter API of node `b` in the cluster a, b, c, d. */
function asking(): Ask {
  cluster = new FakeCluster(['a', 'b', 'c', 'd'])
  const handler = httpApi({
    service: cluster.node('b').service,
    access: new Access({ tokens, withoutToken: [], wallMs: () => 0 }),
    path: '',
    hosts: [],
    audit: silentAudit,
    page: new PageFiles(),
  })
  return async (path, scope = 'read', body) => {
    const headers = { Authorization: `Bearer ${tokens[scope]}` }
    const sent = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }
    const url = `http://localhost:6970/api/v1/dead-letters${path}`
    const response = await handler(new Request(url, { headers, ...sent }))
    return { status: response.status, answer: (await response.json()) as Record<string, unknown> }
  }
}

describe('the dead letters of a cluster', () => {
  it('are paginated node by node, listing a shared store once', async () => {
    const ask = asking()
    cluster.node('a').deadLetters = new FakeLetters(['a1', 'a2', 'a3'])
    cluster.node('b').deadLetters = new FakeLetters(['s1', 's2'], true)
    cluster.node('c').deadLetters = new FakeLetters(['s1', 's2'], true)
    cluster.node('d').deadLetters = new FakeLetters(['d1'])
    for (const limit of [1, 2, 3, 4, 100]) {
      const seen: string[] = []
      for (let next: unknown = ''; next !== null;) {
        const after = next === '' ? '' : `&after=${next}`
        const { answer } = await ask(`?limit=${limit}${after}`)
        const letters = answer.letters as { node: string; messageId: string }[]
        seen.push(...letters.map(({ node, messageId }) => `${node}:${messageId}`))
        next = answer.next
      }
      expect(seen).toEqual(['a:a1', 'a:a2', 'a:a3', 'b:s1', 'b:s2', 'd:d1'])
    }
    expect((await ask('?after=7')).status).toBe(400)
  })

  it('report missing nodes, and include all failures when filtered by id', async () => {
    const ask = asking()
    cluster.node('d').deadLetters = new FakeLetters(['d1', 'd2'])
    cluster.node('a').isAnswering = false
    cluster.node('c').hasAdmin = false
    const { answer } = await ask('')
    expect(answer.silent).toEqual({
      a: 'not responding',
      c: 'admin is not enabled',
    })
    expect(answer.letters).toMatchObject([{ failures: [{}] }, { failures: [{}] }])
    const one = await ask('?messageId=d2')
    expect(one.answer.letters).toMatchObject([{ messageId: 'd2', failures: [{}, {}] }])
  })

  it('expose payloads only with the payloads scope, on nodes that allow it', async () => {
    const ask = asking()
    cluster.node('d').deadLetters = new FakeLetters(['d1'])
    expect((await ask('/d1/payload', 'operate')).status).toBe(403)
    const refused = await ask('/d1/payload', 'payloads')
    expect([refused.status, refused.answer.detail]).toEqual([
      404,
      expect.stringContaining('Not searched on d: payload access is disabled'),
    ])
    cluster.node('d').service.localDeadLetters.showsPayloads = true
    const opened = { node: 'd', messageId: 'd1', payload: { $bytes: 'AQ==' }, failures: [{}, {}] }
    expect((await ask('/d1/payload', 'payloads')).answer).toMatchObject(opened)
  })

  it('hide error texts unless their node allows payloads', async () => {
    const ask = asking()
    const owner = cluster.node('d')
    const local = owner.service.localDeadLetters
    owner.deadLetters = new FakeLetters(['d1'])
    const shows = async (answer: unknown) =>
      JSON.stringify(await answer).includes('no such product')
    expect(await shows(ask('', 'payloads'))).toBe(false)
    expect(JSON.stringify(await ask('', 'payloads'))).toContain('call enableAdmin(node)')
    local.showsPayloads = true
    expect(await shows(ask('', 'payloads'))).toBe(true)
    expect(await shows(ask('', 'operate'))).toBe(false)
  })

  it('are replayed and purged on all nodes with the operate scope; a dry run only counts', async () => {
    const ask = asking()
    const [first, second] = [new FakeLetters(['a1', 'a2']), new FakeLetters(['c1'])]
    cluster.node('a').deadLetters = first
    cluster.node('c').deadLetters = second
    expect((await ask('/replay', 'read', {})).status).toBe(403)
    const filter = { application: 'shop', beforeMs: 5 }
    const all = { count: 3, nodes: { a: 2, c: 1 }, silent: {} }
    expect((await ask('/replay', 'operate', { ...filter, dryRun: true })).answer).toEqual(all)
    expect(first.operations).toEqual([{ ...filter, dryRun: true }])
    expect((await ask('/replay', 'operate', { ...filter, perSecond: 7 })).answer).toEqual(all)
    expect(first.operations.at(-1)).toEqual({ ...filter, perSecond: 7 })
    expect((await ask('/purge', 'operate')).status).toBe(404)
    expect((await ask('/purge', 'operate', filter)).answer).toEqual(all)
    expect(second.operations.at(-1)).toEqual(filter)
    expect((await ask('')).answer.letters).toEqual([])
  })
})
