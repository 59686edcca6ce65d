import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { isDialable, parseSeed } from '../../src/adapters/seed-address.ts'
import { errorOf } from '../errors.ts'

const invalid = 'ERR_NODOSUM_CONFIG_INVALID'
const parse = (text: unknown) => parseSeed(text, 6_969, 'seeds[2]')

describe('a seed', () => {
  it.each([
    ['10.0.0.1:7000', '10.0.0.1', 7_000, false],
    ['10.0.0.1', '10.0.0.1', 6_969, false],
    ['db.internal:1', 'db.internal', 1, true],
    ['db.internal', 'db.internal', 6_969, true],
    ['db.internal.', 'db.internal.', 6_969, true],
    ['localhost:65535', 'localhost', 65_535, true],
    ['shop-1_a.example', 'shop-1_a.example', 6_969, true],
    ['1.example', '1.example', 6_969, true],
    ['[fd00::1]:7000', 'fd00::1', 7_000, false],
    ['[fd00::1]', 'fd00::1', 6_969, false],
    ['fd00::1', 'fd00::1', 6_969, false],
    ['::1', '::1', 6_969, false],
    ['[fe80::1%eth0]:7000', 'fe80::1%eth0', 7_000, false],
    ['::ffff:10.0.0.1', '::ffff:10.0.0.1', 6_969, false],
  ])('%s parses to host %s, port %i, isName %s', (text, host, port, isName) => {
    expect(parse(text)).toEqual({ host, port, isName })
  })

  it.each([
    ['', 'has no host'],
    [':7000', 'has no host'],
    ['10.0.0.1:', 'non-numeric port'],
    ['10.0.0.1:x', 'non-numeric port'],
    ['10.0.0.1: 7000', 'non-numeric port'],
    ['10.0.0.1:-1', 'non-numeric port'],
    ['10.0.0.1:1e3', 'non-numeric port'],
    ['10.0.0.1:700000', 'non-numeric port'],
    ['10.0.0.1:0', 'port 0, which is outside'],
    ['10.0.0.1:65536', 'port 65536, which is outside'],
    ['https://shop.example', 'is a URL'],
    ['fd00::1:7000:x', 'several colons'],
    ['a:1:2', 'several colons'],
    ['[fd00::1', 'no IPv6 address in brackets'],
    ['[10.0.0.1]:7000', 'no IPv6 address in brackets'],
    ['[]:7000', 'no IPv6 address in brackets'],
    ['[fd00::1]7000', 'unexpected characters after "]"'],
    ['[fd00::1]:', 'non-numeric port'],
    ['0.0.0.0:7000', 'is a wildcard address'],
    ['[::]:7000', 'is a wildcard address'],
    ['0:0:0:0:0:0:0:0', 'is a wildcard address'],
    ['::0.0.0.0', 'is a wildcard address'],
    ['[::ffff:0.0.0.0]:7000', 'is a wildcard address'],
    ['10.0.0', 'malformed IPv4'],
    ['10.0.0.256:7000', 'malformed IPv4'],
    ['0', 'malformed IPv4'],
    ['a..b', 'invalid host name'],
    ['-a.example', 'invalid host name'],
    ['shop example', 'invalid host name'],
    ['shop/x', 'invalid host name'],
    [`${'a'.repeat(64)}.example`, 'invalid host name'],
    [`${'a.'.repeat(127)}`, 'longer than 253'],
  ])('%j is rejected with the problem, the position and the valid formats', async (text, words) => {
    const error = await errorOf(() => parse(text))
    expect(error.code).toBe(invalid)
    expect(error.message).toContain(`seeds[2]: ${JSON.stringify(text)}`)
    expect(error.message).toContain(words)
    expect(error.message).toContain('"host:port"')
    expect(error.details).toEqual({ where: 'seeds[2]' })
  })

  it.each([[7_000], [null], [undefined], [{}], [['a']]])(
    'is rejected if it is not a string: %j',
    async (value) => {
      const error = await errorOf(() => parse(value))
      expect([error.code, error.message]).toEqual([
        invalid,
        expect.stringContaining('is not a string'),
      ])
    },
  )

  it('is rejected with an invalid default port, unless it has a port', async () => {
    for (const port of [0, -1, 65_536, 1.5, Number.NaN]) {
      expect((await errorOf(() => parseSeed('a.example', port, 'x'))).code).toBe(invalid)
      expect(parseSeed('a.example:1', port, 'x').port).toBe(1)
    }
  })

  it('round-trips its host and port', async () => {
    const host = fc.oneof(fc.ipV4(), fc.ipV6(), fc.domain())
    const port = fc.integer({ min: 1, max: 65_535 })
    const listenOnly = /^(?:[0:]*:ffff:)?[0:.]+$/i
    const property = fc.property(host, port, (name, number) => {
      fc.pre(!listenOnly.test(name))
      const bracketed = name.includes(':') ? `[${name}]` : name
      expect(parse(`${bracketed}:${number}`)).toMatchObject({ host: name, port: number })
      expect(parse(name)).toMatchObject({ host: name, port: 6_969 })
    })
    await fc.assert(property, { numRuns: 300 })
  })

  it('is either valid or rejected with a code and a bounded message, for any string', async () => {
    const part = fc.constantFrom('[', ']', ':', '.', '::', '10.0.0.1', 'a', '-', '%', ' ', '99')
    const text = fc.oneof(
      fc.string({ maxLength: 2_000 }),
      fc.array(part, { maxLength: 8 }).map((parts) => parts.join('')),
    )
    const property = fc.property(text, async (given) => {
      let seed: ReturnType<typeof parse>
      try {
        seed = parse(given)
      } catch {
        const error = await errorOf(() => parse(given))
        expect(error.code).toBe(invalid)
        expect(error.message.length).toBeLessThan(2_200)
        return
      }
      expect(seed.port).toBeGreaterThan(0)
      expect(seed.isName).toBe(!isDialable(seed))
      expect(given).toContain(seed.host)
    })
    await fc.assert(property, { numRuns: 500 })
  })
})

describe('isDialable', () => {
  it.each([
    [{ host: '10.0.0.1', port: 1 }, true],
    [{ host: 'fd00::1', port: 65_535 }, true],
    [{ host: 'a.example', port: 1 }, false],
    [{ host: '0.0.0.0', port: 1 }, false],
    [{ host: '::', port: 1 }, false],
    [{ host: '10.0.0.1', port: 0 }, false],
    [{ host: '10.0.0.1', port: 65_536 }, false],
    [{ host: '10.0.0.1', port: 1.5 }, false],
    [{ host: '10.0.0.1', port: '1' }, false],
    [{ host: 1, port: 1 }, false],
    [{}, false],
    [null, false],
    ['10.0.0.1:1', false],
  ])('%j: %s', (value, dialable) => {
    expect(isDialable(value)).toBe(dialable)
  })
})
