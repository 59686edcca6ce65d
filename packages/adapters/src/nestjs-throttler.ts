/** The storage for @nestjs/throttler: `ThrottlerModule.forRoot({ storage: createStorage(node, { name }) })`. */
import type { ThrottlerStorage } from '@nestjs/throttler'
import type { Node } from 'nodosum'
import { amountMax, operations } from './rate-limit/counter.ts'
import { Limiter } from './rate-limit/limiter.ts'
import { type RateLimitControls, type RateLimitOptions, toAmount } from './rate-limit/options.ts'
import { keyOf } from './rate-limit/wire.ts'

export type { RateLimitControls, RateLimitOptions }

/**
 * Creates a storage that counts across the cluster, in a sliding window like the default storage. With a limit
 * above 16, a hit may count for up to 1/16 of `ttl` longer.
 *
 * @throws `CONFIG_INVALID` for invalid options or a name that this node already uses; `SHUT_DOWN`
 */
export function createStorage(
  node: Node,
  options: RateLimitOptions,
): ThrottlerStorage & RateLimitControls {
  const limiter = new Limiter(node, 'nestjs', options)
  return {
    ...limiter.controls,
    async increment(key, ttl, limit, blockDuration, throttlerName) {
      const [totalHits, resetMs, blockedMs] = await limiter.count([
        // A custom `generateKey` may ignore the throttler's name.
        keyOf(limiter.prefix, JSON.stringify([throttlerName, key])),
        operations.sliding,
        toAmount('ttl', ttl),
        // Version 5 passes neither of these, and compares the hits with the limit itself.
        toAmount('limit', limit ?? amountMax),
        toAmount('blockDuration', blockDuration ?? 0),
      ])
      return {
        totalHits,
        timeToExpire: Math.ceil(resetMs / 1_000),
        isBlocked: blockedMs > 0,
        timeToBlockExpire: Math.ceil(blockedMs / 1_000),
      }
    },
  }
}
