import { anyNode, contract, message, type Node, type Undelivered } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'

const news = contract('news', { told: message({ payload: z.string() }) })

describe('send resolves with', () => {
  it('the id that the handler sees, for a node, a rule and each node of a list', async () => {
    const heard = new Map<string, string>()
    await using cluster = await createTestCluster({
      time: 'virtual',
      nodes: ['a', 'b', 'c'],
      applications: (node) => {
        node.application('news').onMessage((text, { messageId }) => {
          heard.set(`${node.id} ${String(text)}`, messageId)
        })
      },
    })
    const application = cluster.node('a').application('news')
    const send = (text: string, confirm: 'accepted' | 'handled'): Promise<string> =>
      cluster.run(application.send('b', text, { confirm }))
    const ids = [await send('one', 'accepted'), await send('two', 'handled')]
    expect(ids).toEqual([heard.get('b one'), heard.get('b two')])
    const toAny: string = await cluster.run(
      application.send(anyNode(), 'any', { confirm: 'handled' }),
    )
    expect([...heard].filter(([, id]) => id === toAny).map(([key]) => key.slice(2))).toEqual([
      'any',
    ])
    const many = application.send(['c', 'a', 'b'], 'all', { confirm: 'handled' })
    const all: readonly string[] = await cluster.run(many)
    expect(all).toEqual(['c all', 'a all', 'b all'].map((key) => heard.get(key)))
    expect(new Set([...ids, ...all]).size).toBe(5)
  })

  it('the id that the undelivered event reports, also for contract calls', async () => {
    const undelivered: Undelivered[] = []
    const told = news.implement({ told: () => undefined })
    await using cluster = await createTestCluster({
      time: 'virtual',
      nodes: ['a', 'b'],
      options: { applications: [told] },
    })
    const a: Node = cluster.node('a')
    a.on('undelivered', (each) => undelivered.push(each))
    await cluster.run(a.send(news.told, 'kept', { to: 'b', confirm: 'handled' }))
    cluster.partition(['a'], ['b'])
    const id: string = await cluster.run(a.send(news.told, 'lost', { to: 'b' }))
    await cluster.kill('b')
    await cluster.until('a hears that it was lost', () => undelivered.length > 0)
    expect(undelivered.map(({ messageId }) => messageId)).toEqual([id])
  })
})
