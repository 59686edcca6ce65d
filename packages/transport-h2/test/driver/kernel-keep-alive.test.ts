import { readFileSync } from 'node:fs'
import type { Connection } from '@nodosum/transport'
import { expect, it } from 'vitest'
import { Cable } from '../cable.ts'
import { closers, listen, pair, start, until } from '../nodes.ts'

/** Lets these ends make their offer, pings from both, and returns what each then believes. */
async function agree(ends: readonly Connection[], offering = ends): Promise<unknown[]> {
  for (const end of ends) {
    if (offering.includes(end)) expect(end.offerKernelKeepAlive?.()).toBe(true)
    await end.ping()
  }
  return ends.map((end) => end.hasKernelKeepAlive)
}

/** The seconds until Linux probes the peer, or null if it will not. */
function probeInS({ local, remote }: Connection): number | null {
  const portOf = (address = ''): number => Number.parseInt(address.slice(-4), 16)
  const [kind, ticks = ''] =
    readFileSync('/proc/net/tcp', 'utf8')
      .split('\n')
      .map((line) => line.trim().split(/\s+/))
      .find(([, from, to]) => portOf(from) === local.port && portOf(to) === remote.port)?.[5]
      ?.split(':') ?? []
  return kind === '02' ? Number.parseInt(ticks, 16) / 100 : null
}

it('leaves the keep-alives to the kernels when both ends offer it', async () => {
  const { dialer, acceptor } = await pair()
  expect(await agree([dialer, acceptor])).toEqual([true, true])
  if (process.platform !== 'linux') return
  await expect.poll(() => probeInS(dialer) ?? Number.NaN).toBeLessThanOrEqual(10)
  await expect.poll(() => probeInS(acceptor) ?? Number.NaN).toBeLessThanOrEqual(15)
})

it.each(['dialer', 'acceptor'] as const)('does not if only the %s offers it', async (role) => {
  const ends = await pair()
  expect(await agree([ends.dialer, ends.acceptor], [ends[role]])).toEqual([false, false])
})

it('does not through a proxy, which would pass no probe on', async () => {
  const { address, accepted } = await listen()
  const proxy = await Cable.lay(() => address)
  closers.push(() => proxy.close())
  const dialer = await start().connect(proxy.address)
  await until('the acceptor has it', () => accepted.length === 1)
  expect(await agree([dialer, ...accepted])).toEqual([false, false])
})
