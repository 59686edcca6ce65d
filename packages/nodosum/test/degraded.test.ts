import { expect, it } from 'vitest'
import { startDevelopment } from '../../../tests/support/start-nodes.ts'

it('a node without a store or admin port rejects only the calls that need them, and names what is missing', async () => {
  const [node, other] = await startDevelopment('a', 'b')
  other?.application('shop').onMessage(() => {})
  other?.application('shop').onRequest((sku) => sku)
  const shop = node?.application('shop')
  await expect(shop?.send('b', 'tea', { guarantee: 'at-least-once' })).rejects.toMatchObject({
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    message: expect.stringContaining('set dataDirectory'),
  })
  await shop?.send('b', 'tea', { confirm: 'handled' })
  expect(await shop?.request('b', 'tea')).toBe('tea')
  expect(node?.adminUrl).toBeNull()
  const { status, checks } = node?.health() ?? {}
  expect(status).toBe('ok')
  expect(checks?.find(({ name }) => name === 'store')?.detail).toContain(
    'not configured: jobs require dataDirectory',
  )
})
