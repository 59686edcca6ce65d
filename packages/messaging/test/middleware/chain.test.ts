import { describe, expect, it, vi } from 'vitest'
import { Chain, type Next } from '../../src/middleware/chain.ts'

const run = (middleware: (next: Next) => unknown, last: () => unknown) =>
  new Chain('middleware', [(_, next) => middleware(next)]).run(null, last)
const fail = () => Promise.reject(new Error('broken'))

describe('a middleware', () => {
  it('runs around the later ones, and reaches the handler synchronously', async () => {
    const named = (name: string) => async (_: unknown, next: Next) =>
      `${name}(${String(await next())})`
    const handler = vi.fn(() => 'reply')
    const result = new Chain('middleware', [named('outer'), named('inner')]).run(null, handler)
    expect(handler).toHaveBeenCalledOnce()
    expect(await result).toBe('outer(inner(reply))')
  })

  it('keeps the outcome if it returns undefined, even an error that it has caught', async () => {
    expect(
      await run(
        (next) => void next(),
        () => 'reply',
      ),
    ).toBe('reply')
    await expect(run((next) => next().catch(() => undefined), fail)).rejects.toThrow('broken')
  })

  it('can skip the handler, replace its error, or retry it', async () => {
    expect(await run(() => null, fail)).toBeNull()
    expect(await run((next) => next().catch(() => 'fallback'), fail)).toBe('fallback')
    const flaky = vi.fn(async () => 'reply').mockImplementationOnce(fail)
    expect(await run((next) => next().catch(next), flaky)).toBe('reply')
  })

  it('must call next() or return a value', async () => {
    await expect(run(() => undefined, fail)).rejects.toThrow('middleware[0] neither called next()')
  })

  it('cannot start the handler after it has returned', async () => {
    const late = (await run((next) => next, fail)) as Next
    await expect(late()).rejects.toThrow('called next() after it had returned')
  })
})
