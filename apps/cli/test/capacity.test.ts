import { describe, expect, it } from 'vitest'
import { type Capacity, capacityOf, type Load } from '../src/capacity/capacity.ts'
import { atRest, costsOf } from '../src/capacity/constants.ts'
import { nodosum } from './in-process.ts'

const idle: Load = {
  requestsPerS: 0,
  messagesPerS: 0,
  bytes: 128,
  handlerMs: 0,
  transport: 'quic',
}

describe('nodosum capacity', () => {
  it('shows the resources per process and the closest limit', async () => {
    const argv = ['--nodes', '50', '--requests', '2000', '--messages', '10000']
    const { code, stdout } = await nodosum(['capacity', ...argv])
    expect(code).toBe(0)
    expect(stdout).toContain("50 processes over quic, profile: 'medium'")
    expect(stdout).toMatch(/connections +49 +one to every other process/)
    expect(stdout).toMatch(/The load needs \d+ processes, including one spare/)
    expect(stdout).toMatch(/Closest limit: .*, \d+ % used/)
  })

  it('computes the number of processes and prints JSON', async () => {
    // 100 handler seconds per second, at 70 % of a core per process, plus one spare.
    const argv = ['--requests', '100000', '--handler-ms', '1', '--transport', 'h2', '--json']
    const found = JSON.parse((await nodosum(['capacity', ...argv])).stdout) as Capacity
    expect(found.nodes).toBe(found.nodesForLoad)
    expect(found.nodes).toBeGreaterThan(144)
    expect(found.nodes).toBeLessThan(300)
    expect(found.profile).toBe('large')
  })

  it('rejects a non-numeric value', async () => {
    const { code, stderr } = await nodosum(['capacity', '--nodes', 'many'])
    expect(code).toBe(64)
    expect(stderr).toContain('Expected an integer')
  })
})

describe('the capacity formulas', () => {
  it('have a measurement for every constant', () => {
    const numbers = (value: unknown): unknown[] =>
      typeof value === 'object' && value !== null ? Object.values(value).flatMap(numbers) : [value]
    const all = numbers([atRest, costsOf])
    expect(all.length).toBeGreaterThan(15)
    expect(all.filter((value) => !Number.isFinite(value))).toEqual([])
  })

  it('choose the smallest cluster that handles the load with one process down', () => {
    const load = { ...idle, messagesPerS: 1_000, handlerMs: 10 }
    const needed = capacityOf(load).nodes
    const usedWith = (nodes: number): number | undefined =>
      capacityOf(load, nodes).limits.find(({ what }) => what === 'the event loop')?.used
    expect(usedWith(needed - 1)).toBeLessThanOrEqual(1)
    expect(usedWith(needed - 2)).toBeGreaterThan(1)
  })

  it('return null when no number of processes is enough', () => {
    expect(capacityOf({ ...idle, requestsPerS: 1e9 }).nodesForLoad).toBeNull()
  })

  it.each([
    ['a message above the size limit', { bytes: 2_000_000 }, 3, 'messageBytesMax'],
    ['large requests from many processes', { bytes: 1_000_000 }, 1_000, 'memoryBytesMax'],
    ['more processes than the largest profile supports', {}, 3_000, 'sessionsMax'],
    ['CPU-bound handlers', { messagesPerS: 100, handlerMs: 100 }, 3, 'event loop'],
  ])('report the exceeded limit for %s', (_, load, nodes, limit) => {
    const [first] = capacityOf({ ...idle, ...load }, nodes).limits
    expect(first?.what).toContain(limit)
    expect(first?.used).toBeGreaterThan(1)
  })

  it.each([
    [20, 'small'],
    [21, 'medium'],
    [1_000, 'large'],
  ] as const)('%s processes fit the defaults of their profile', (nodes, profile) => {
    const found = capacityOf(idle, nodes)
    expect(found.profile).toBe(profile)
    expect(found.limits.filter(({ used }) => used > 1)).toEqual([])
  })
})
