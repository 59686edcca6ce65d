import { expect, test } from 'vitest'
import { startCluster } from './cluster.ts'
import { startNodosum } from './executable.ts'
import { nodosum } from './in-process.ts'

test('lists past events and follows new ones', async () => {
  await using cluster = await startCluster(1)
  const follower = startNodosum(['events', '--follow', '--json', '--url', cluster.url])
  try {
    const second = await cluster.add('shop-2')
    const lines = follower.jsonLines
    await expect.poll(lines).toContainEqual(expect.objectContaining({ node: 'shop-2' }))
    await second.close()
    await expect.poll(lines).toContainEqual(expect.objectContaining({ event: 'member.left' }))
  } finally {
    follower.kill('SIGINT')
  }
  const { stdout } = await nodosum(['events', '--limit', '1', '--url', cluster.url])
  expect(stdout).toMatch(/^\d\d:\d\d:\d\d {2}member\.left +shop-2 left \(seen by shop-1\)\n$/)
})
