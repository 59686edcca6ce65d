import { describe, expect, it, vi } from 'vitest'
import type { TypedCalls } from '../../src/contracts/typed-calls.ts'
import {
  OutgoingChain,
  type OutgoingMiddleware,
  untypedCall,
} from '../../src/middleware/outgoing-middleware.ts'
import { shop } from '../contracts/shop.ts'

const subject = untypedCall('shop', 'request', 7)

const label: OutgoingMiddleware = (call, next) => {
  call.headers.label = `${call.kind} ${call.application}.${call.method}`
  call.correlationId ??= 'generated'
  return next()
}

describe('OutgoingChain', () => {
  it("sends changed metadata without touching the caller's options", async () => {
    const options = { headers: { tenant: 'acme' }, timeoutMs: 5 }
    expect(await new OutgoingChain([label]).run(subject, options, (sent) => sent)).toEqual({
      headers: { tenant: 'acme', label: 'request shop.null' },
      correlationId: 'generated',
      timeoutMs: 5,
    })
    expect(options).toEqual({ headers: { tenant: 'acme' }, timeoutMs: 5 })
  })

  it('makes no call if a middleware sets an invalid header', async () => {
    const corrupt: OutgoingMiddleware = (call, next) => {
      call.headers.count = 1 as never
      return next()
    }
    const perform = vi.fn()
    await expect(new OutgoingChain([corrupt]).run(subject, undefined, perform)).rejects.toThrow(
      'outgoingMiddleware',
    )
    expect(perform).not.toHaveBeenCalled()
  })

  it('runs around each kind of typed call', async () => {
    const echo = (
      _method: unknown,
      payload: unknown,
      { headers }: { headers: { label: string } },
    ) => [headers.label, payload]
    const calls = new OutgoingChain([label]).wrap({
      request: echo,
      send: echo,
      broadcast: echo,
      async *stream(...args: Parameters<typeof echo>) {
        yield echo(...args)
      },
    } as unknown as TypedCalls)
    expect(await calls.request(shop.reserve, { sku: 'tea' })).toEqual([
      'request shop.reserve',
      { sku: 'tea' },
    ])
    expect(await calls.send(shop.told, 'hi')).toEqual(['send shop.told', 'hi'])
    expect(await calls.broadcast(shop.told, 'hi')).toEqual(['broadcast shop.told', 'hi'])
    const range = { from: 1, to: 2 }
    expect(await calls.stream(shop.count, range).next()).toEqual({
      done: false,
      value: ['stream shop.count', range],
    })
  })

  it('rejects invalid options before any middleware runs', async () => {
    const middleware = vi.fn()
    const calls = new OutgoingChain([middleware]).wrap({} as TypedCalls)
    await expect(calls.request(shop.reserve, { sku: 'tea' }, { timeoutMs: -1 })).rejects.toThrow(
      'timeoutMs',
    )
    expect(() => calls.stream(shop.count, { from: 1, to: 2 }, { timeoutMs: -1 })).toThrow(
      'timeoutMs',
    )
    expect(middleware).not.toHaveBeenCalled()
  })
})
