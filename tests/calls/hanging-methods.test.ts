import { describe, expect, it } from 'vitest'
import { type Run, servers, shop } from './servers.ts'

const ids = ['a', 'b']
const isWrite = ({ context }: Run) => (context as { method?: string }).method === 'write'
const writeHangs = (run: Run) => run.sleep(isWrite(run) ? 3_000_000 : 10)

describe('beside a method that hangs', () => {
  it.each([
    [15, 5_000],
    [400, 5_000],
    [400, 30_000],
  ])(
    'another is answered, at %i calls a second and a timeout of %i ms',
    async (rate, timeoutMs) => {
      const { web, failures, cluster } = await servers(ids, writeHangs)
      for (let n = 0; n < rate * 45; n++) {
        const write = () => void web.request(shop.write, null, { timeoutMs }).catch(() => undefined)
        cluster.scheduler.after((n * 1_000) / rate, write)
      }
      const read = () => web.request(shop.read, null, { attemptsMax: 1 })
      expect(await failures(400, read, 100)).toEqual([])
      expect(cluster.node('a').metrics().applications.shop?.requestsRunning).toBeLessThan(
        256 + 2 * 45,
      )
    },
  )

  it('health names it, on the server and on the caller', async () => {
    const { web, failures, cluster, calls } = await servers(['a'], writeHangs)
    expect(await failures(400, calls.request, 50)).toContain('ERR_NODOSUM_CIRCUIT_OPEN')
    const detail = (id: string, check: string) =>
      cluster
        .node(id)
        .health()
        .checks.find(({ name }) => name === check)?.detail
    expect(detail('a', 'handlers')).toMatch(/\d+ handlers of shop\/write are still running/)
    expect(detail('web', 'messaging')).toContain('shop gets no replies from a to write')

    await cluster.advance(6_000)
    await cluster.run(web.request(shop.read, null))
    expect(detail('web', 'messaging')).not.toContain('gets no replies')
  })

  it.each([40, 256])('a limit of %i that the user has set bounds both', async (max) => {
    const options = { layers: { messaging: { handlerConcurrencyMax: max } } }
    const { web, failures, runs, calls } = await servers(['a'], writeHangs, options)
    await failures(300, calls.request)
    expect(await failures(3, () => web.request(shop.read, null), 6_000)).toHaveLength(3)
    expect(runs).toHaveLength(max)
  })
})

it('a method works again while its old handlers still hang', async () => {
  let isDown = true
  const { failures, calls } = await servers(['a'], ({ sleep }) => sleep(isDown ? 3_000_000 : 500))
  await failures(1_000, calls.request, 10)
  isDown = false
  await failures(150, calls.request, 100)
  expect(await failures(1_000, calls.request, 10)).toEqual([])
})

it('a method of which every third call hangs answers the others, up to a bound', async () => {
  let count = 0
  const { failures, calls, cluster } = await servers(['a'], ({ sleep }) =>
    sleep(count++ % 3 === 0 ? 3_000_000 : 20),
  )
  expect(await failures(3_000, calls.request, 20)).toHaveLength(1_000)
  await failures(12_000, calls.request, 20)
  expect(cluster.node('a').metrics().applications.shop?.requestsRunning).toBe(4_096)
})

it('a busy method stays balanced while another hangs on one node', async () => {
  const { web, failures, calls, runs } = await servers(ids, (run) =>
    run.sleep(isWrite(run) && run.node === 'a' ? 3_000_000 : 200),
  )
  const reads = async () => void (await web.request(shop.read, null))
  await failures(1_000, () => Promise.all([reads(), calls.request().catch(() => null)]), 10)
  const onA = runs.filter((run) => !isWrite(run) && run.node === 'a')
  expect(onA.length).toBeGreaterThan(450)
})

it('handlers that only wait may be more than 256', async () => {
  const { failures, calls } = await servers(['a'], ({ sleep }) => sleep(3_000))
  expect(await failures(3_000, calls.request, 8)).toEqual([])
})

it.each([
  [{}, 1_024],
  [{ streamsMax: 1_100 }, 1_100],
  [{ streamsPerPeerMax: 128 }, 128],
  [{ streamsMax: 1_100, streamsPerPeerMax: 1_024 }, 1_024],
])('with %o, one peer may open %i streams', async (messaging, max) => {
  const { failures, calls } = await servers(['a'], ({ sleep }) => sleep(20_000), {
    layers: { messaging },
  })
  expect(await failures(max + 1, calls.stream, 1)).toEqual(['ERR_NODOSUM_LIMIT_STREAMS'])
})
