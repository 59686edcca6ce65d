import { contract, request } from 'nodosum'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { z } from 'zod'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { startCluster, type TestCluster } from './cluster.ts'
import { nodosum } from './in-process.ts'

const stock = contract('stock', { count: request({ input: z.string(), output: z.string() }) })
const counted = Promise.withResolvers<string>()

let cluster: TestCluster
let asked: Promise<string>
beforeAll(async () => {
  const applications = [stock.implement({ count: () => counted.promise })]
  const voters = ['shop-1', 'shop-2', 'shop-3']
  cluster = await startCluster(3, { applications, voters })
  const [first] = cluster.nodes
  await settled(cluster.nodes)
  asked = first?.request(stock.count, 'tea', { to: 'shop-2', timeoutMs: 60_000 }) as Promise<string>
})
afterAll(async () => {
  counted.resolve('3')
  await asked
  await cluster[Symbol.asyncDispose]()
})

/** Reruns the command until its output matches, and returns the output. */
async function until(argv: readonly string[], pattern: RegExp): Promise<string> {
  let seen = ''
  const run = async () => {
    seen = (await nodosum([...argv, '--url', cluster.url])).stdout
    return seen
  }
  await expect.poll(run).toMatch(pattern)
  return seen
}

test('lists the connections of all nodes or of one', async () => {
  await until(['connections'], /^shop-2 +shop-1 +(quic|h2) +active /m)
  const one = await until(['connections', '--node', 'shop-2'], /^shop-2 +shop-1 /m)
  expect(one).not.toMatch(/^shop-[13]/m)
})

test('lists lanes by application, without internal ones', async () => {
  const seen = await until(['streams'], /^shop-1 +shop-2 +stock +requests +out +\w+ +1 /m)
  expect(seen).toMatch(/^shop-2 +shop-1 +stock +requests +in /m)
  expect(seen).not.toContain('nodosum.')
})

test('shows the oldest pending request with its target and age', async () => {
  const seen = await until(
    ['pending'],
    /^shop-1 +stock +1 +count on shop-2 for \d+ s, times out in \d+ s$/m,
  )
  expect(seen).toMatch(/^shop-2 +stock +1$/m)
  expect(seen).not.toMatch(/^shop-3/m)
  const { stdout } = await nodosum(['pending', '--json', '--node', 'shop-1', '--url', cluster.url])
  const [oldest] = JSON.parse(stdout)['shop-1'].stock.oldest
  expect(oldest).toMatchObject({ method: 'count', to: 'shop-2', leftMs: expect.any(Number) })
})

test('shows the holder of a lock', async () => {
  const lease = await cluster.nodes[1]?.lock('invoices')
  const row = new RegExp(`^shop-2 +invoices +${lease?.token} +\\d+ m?s$`, 'm')
  expect(await until(['locks'], row)).not.toMatch(/^shop-[13]/m)
})

test('lists and changes the voters', async () => {
  await until(['voters', 'list'], /^shop-1 +voting\nshop-2 +voting\nshop-3 +voting$/m)
  const change = (...voters: string[]) =>
    nodosum(['voters', 'change', ...voters, '--url', cluster.url])
  const { code, stderr } = await change('shop-1', 'shop-2')
  expect(code).not.toBe(0)
  expect(stderr).toContain('ERR_NODOSUM_CONFIG_INVALID')
  expect((await change('shop-2')).stdout).toMatch(
    /^The voters are now shop-2\..*\nWarning: .* from 1 to 0/,
  )
  const recover = (...flags: string[]) =>
    nodosum(['voters', 'recover', 'shop-1', ...flags, '--url', cluster.url])
  expect((await recover()).stderr).toContain('--accept-data-loss')
  expect((await recover('--accept-data-loss')).stderr).toContain('nothing to recover')
  expect(await until(['voters', 'list'], /^shop-2 +voting$/m)).not.toMatch(/^shop-[13]/m)
})

test('an unknown node is a usage error', async () => {
  const argv = ['streams', '--node', 'nobody', '--url', cluster.url]
  const { code, stdout, stderr } = await nodosum(argv)
  expect({ code, stdout }).toEqual({ code: 64, stdout: '' })
  expect(stderr).toContain('unknown member "nobody"')
})
