import * as fc from 'fast-check'
import { describe, expect, it, vi } from 'vitest'
import {
  callsMax,
  type DiscoveryFunction,
  functionDiscovery,
} from '../../src/adapters/function-discovery.ts'
import type { Discovery, Found } from '../../src/discovery.ts'
import type { DiscoveryOptions } from '../../src/options.ts'
import { errorOf } from '../errors.ts'

const noSignal = new AbortController().signal

function discovery(find: unknown, options: Partial<DiscoveryOptions> = {}): Discovery {
  const lookup = async (): Promise<string[]> => ['10.0.0.7']
  return functionDiscovery({
    find: find as DiscoveryFunction,
    defaultPort: 6_969,
    lookup,
    options,
  })
}

function found(find: unknown, options?: Partial<DiscoveryOptions>): Promise<Found> {
  return discovery(find, options).find(noSignal)
}

describe('a discovery function', () => {
  it('may return seeds and addresses, synchronously or asynchronously', async () => {
    const entries = ['10.0.0.1', 'shop:7000', { host: 'fd00::1', port: 1 }, { host: 'a', port: 2 }]
    const addresses = [
      { host: '10.0.0.1', port: 6_969 },
      { host: '10.0.0.7', port: 7_000 },
      { host: 'fd00::1', port: 1 },
      { host: '10.0.0.7', port: 2 },
    ]
    const detail = '4 addresses from 4 of 4 entries of the discovery function'
    const reason = null
    expect(await found(() => entries)).toEqual({ addresses, reason, detail })
    expect(await found(async () => entries)).toEqual({ addresses, reason, detail })
  })

  it('is called on every lookup', async () => {
    let count = 0
    const growing = discovery(() => [`10.0.0.${++count}`])
    await growing.find(noSignal)
    expect((await growing.find(noSignal)).addresses).toEqual([{ host: '10.0.0.2', port: 6_969 }])
  })

  it.each([
    ['throws', () => Promise.reject(new Error('the registry is down')), 'registry is down'],
    [
      'throws at once',
      () => {
        throw new TypeError('no registry')
      },
      'TypeError: no registry',
    ],
    ['throws nothing', () => Promise.reject(undefined), 'failed: undefined'],
    ['throws an unprintable value', () => Promise.reject(Object.create(null)), 'unprintable value'],
    [
      'throws a very long message',
      () => Promise.reject(new Error('x'.repeat(10_000))),
      'failed: Error: xxx',
    ],
    ['returns nothing', () => undefined, 'did not return an array'],
    ['returns text', () => '10.0.0.1', 'did not return an array'],
    ['returns an object', () => ({ length: 1, 0: '10.0.0.1' }), 'did not return an array'],
  ])('that %s is reported in detail', async (_, find, words) => {
    const { addresses, reason, detail } = await found(find)
    expect(addresses).toEqual([])
    expect(reason).toBe(words.includes('an array') ? 'malformed' : 'failed')
    expect(detail).toMatch(/^no address from the discovery function; (failed|did not)/)
    expect(detail).toContain(words)
    expect(detail.length).toBeLessThan(400)
  })

  it('has its valid entries used despite invalid ones', async () => {
    const { proxy, revoke } = Proxy.revocable({}, {})
    revoke()
    const wrong = [7, null, 'https://x', { address: 'a' }, proxy, { host: '0.0.0.0', port: 1 }]
    const { addresses, detail } = await found(() => [...wrong, '10.0.0.1'])
    expect(addresses).toEqual([{ host: '10.0.0.1', port: 6_969 }])
    expect(detail).toContain(
      '1 address from 1 of 7 entries of the discovery function; entry 0: "number" is not a string',
    )
    expect(detail).toContain('entry 2: "https://x" is a URL')
    expect(detail).toContain('entry 3: "host" is missing')
    expect(detail).toContain('entry 4: TypeError')
    expect(detail).not.toContain('entry 5')
  })

  it('has only its first addressesMax entries used', async () => {
    const entries = Array.from({ length: 50_000 }, (_, at) => `10.0.${at >> 8}.${at & 255}`)
    const { addresses, detail } = await found(() => entries, { addressesMax: 10 })
    expect(addresses.length).toBe(10)
    expect(detail).toContain('skipped 49990 more entries (layers.discovery.addressesMax)')
  })

  it('yields only dialable addresses and a bounded detail, whatever it returns', async () => {
    const entry = fc.oneof(fc.anything(), fc.string(), fc.ipV4(), fc.ipV6(), fc.webUrl())
    const answer = fc.oneof(fc.anything(), fc.array(entry, { maxLength: 12 }))
    const property = fc.property(answer, async (value) => {
      const { addresses, detail } = await found(() => value, { addressesMax: 8 })
      expect(addresses.length).toBeLessThanOrEqual(8)
      for (const { host, port } of addresses) {
        expect(host).toMatch(/^[0-9a-f.:%]+$/i)
        expect(port).toBeGreaterThan(0)
      }
      expect(detail.length).toBeLessThan(5_000)
    })
    await fc.assert(property, { numRuns: 300 })
  })
})

describe('a function that hangs', () => {
  it('times out, and its signal is aborted', async () => {
    let asked: AbortSignal | undefined
    const hanging = (signal: AbortSignal): Promise<never> => {
      asked = signal
      return new Promise(() => {})
    }
    expect(await found(hanging, { lookupTimeoutMs: 100 })).toEqual({
      addresses: [],
      reason: 'timedOut',
      detail: 'no address from the discovery function; timed out after 100 ms',
    })
    expect(asked?.aborted).toBe(true)
  })

  it('is not called again while 4 calls are pending', async () => {
    const endings: ((entries: string[]) => void)[] = []
    const find = vi.fn(() => new Promise<string[]>((resolve) => endings.push(resolve)))
    const hanging = discovery(find, { lookupTimeoutMs: 100 })
    await Promise.all(Array.from({ length: callsMax }, () => hanging.find(noSignal)))
    const { detail } = await hanging.find(noSignal)
    expect(detail).toContain('4 earlier calls are still running')
    expect(find).toHaveBeenCalledTimes(callsMax)
    endings[0]?.([])
    const again = async (): Promise<string> => (await hanging.find(noSignal)).detail
    await expect.poll(again).toContain('timed out')
    expect(find).toHaveBeenCalledTimes(callsMax + 1)
  })

  it('is aborted with the lookup and leaves no timer behind', async () => {
    vi.useFakeTimers()
    try {
      const controller = new AbortController()
      let asked: AbortSignal | undefined
      const looking = errorOf(() =>
        discovery((signal: AbortSignal) => {
          asked = signal
          return new Promise(() => {})
        }).find(controller.signal),
      )
      expect([vi.getTimerCount(), asked?.aborted]).toEqual([1, false])
      controller.abort('enough')
      const error = await looking
      expect([error.code, error.cause]).toEqual(['ERR_NODOSUM_CANCELLED', 'enough'])
      expect([vi.getTimerCount(), asked?.aborted]).toEqual([0, true])
    } finally {
      vi.useRealTimers()
    }
  })

  it('may reject after the lookup has timed out', async () => {
    let fail: (reason: Error) => void = () => {}
    const hanging = discovery(() => new Promise((_, reject) => (fail = reject)), {
      lookupTimeoutMs: 100,
    })
    await hanging.find(noSignal)
    fail(new Error('too late'))
    expect((await hanging.find(AbortSignal.abort()).catch((error) => error)).code).toBe(
      'ERR_NODOSUM_CANCELLED',
    )
  })
})

describe('function discovery options', () => {
  it('are rejected when out of range', async () => {
    const find = (): string[] => []
    for (const run of [
      () => functionDiscovery({ find, defaultPort: 0 }),
      () => functionDiscovery({ find, defaultPort: 1, options: { lookupTimeoutMs: 1 } }),
    ]) {
      expect((await errorOf(run)).code).toBe('ERR_NODOSUM_CONFIG_INVALID')
    }
  })
})
