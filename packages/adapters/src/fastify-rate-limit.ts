/** The store for @fastify/rate-limit: `app.register(rateLimit, { store: createStore(node, { name }) })`. */
import type { FastifyRateLimitStore, FastifyRateLimitStoreCtor } from '@fastify/rate-limit'
import type { Node } from 'nodosum'
import { type Command, type Operation, operations } from './rate-limit/counter.ts'
import { Limiter } from './rate-limit/limiter.ts'
import {
  invalid,
  type RateLimitControls,
  type RateLimitOptions,
  toAmount,
} from './rate-limit/options.ts'
import { keyOf, prefixOf } from './rate-limit/wire.ts'

export type { RateLimitControls, RateLimitOptions }

type Callback = Parameters<FastifyRateLimitStore['incr']>[1]

/** The settings that the plugin passes to a store. Its own types omit them. */
interface Settings {
  readonly max?: unknown
  readonly ban?: unknown
  readonly timeWindow?: unknown
  readonly continueExceeding?: boolean
  readonly exponentialBackoff?: boolean
  readonly routeInfo?: {
    readonly method?: unknown
    readonly url?: string
    readonly constraints?: unknown
  }
}

const childrenMax = 10_000

/**
 * Creates a store class that counts across the cluster. Each route with its own `config.rateLimit` counts
 * separately. So does each `app.rateLimit(options)` and `app.createRateLimit(options)`: those with equal `max`
 * and `timeWindow` are told apart by order, so create them at startup, in the same order in every process.
 *
 * @throws `CONFIG_INVALID` for invalid options or a name that this node already uses; `SHUT_DOWN`
 */
export function createStore(
  node: Node,
  options: RateLimitOptions,
): FastifyRateLimitStoreCtor & RateLimitControls {
  const limiter = new Limiter(node, 'fastify', options)
  let isRegistered = false
  class Store extends FastifyStore {
    constructor(settings: object) {
      if (isRegistered)
        throw invalid(`"${options.name}" is already registered; create one store per registration`)
      super(limiter, limiter.prefix, settings)
      isRegistered = true
    }
  }
  return Object.assign(Store, limiter.controls)
}

class FastifyStore implements FastifyRateLimitStore {
  readonly #limiter: Limiter
  readonly #prefix: string
  readonly #settings: Settings
  readonly #increment: Operation
  readonly #childrenByScope = new Map<string, number>()
  #children = 0

  constructor(limiter: Limiter, prefix: string, settings: Settings) {
    this.#limiter = limiter
    this.#prefix = prefix
    this.#settings = settings
    limiter.addPrefix(prefix)
    if (settings.continueExceeding) this.#increment = operations.restarting
    else this.#increment = settings.exponentialBackoff ? operations.doubling : operations.fixed
  }

  incr(key: string, callback: Callback, third: number, fourth?: number): void {
    const [timeWindow, max] = windowAndMax(this.#settings, third, fourth)
    const windowMs = toAmount('timeWindow', timeWindow)
    this.#count(
      [keyOf(this.#prefix, key), this.#increment, windowMs, toAmount('max', max), 0],
      callback,
    )
  }

  read(key: string, callback: Callback): void {
    this.#count([keyOf(this.#prefix, key), operations.read, 0, 0, 0], callback)
  }

  decr(key: string, callback: Callback): void {
    this.#count([keyOf(this.#prefix, key), operations.decrement, 0, 0, 0], callback)
  }

  child(settings: object): FastifyRateLimitStore {
    if (this.#children >= childrenMax) {
      throw invalid(
        `more than ${childrenMax} limiters; call createRateLimit() at startup, not per request`,
      )
    }
    const scope = scopeOf(settings)
    const ordinal = this.#childrenByScope.get(scope) ?? 0
    this.#childrenByScope.set(scope, ordinal + 1)
    this.#children += 1
    return new FastifyStore(this.#limiter, prefixOf(this.#prefix, scope, String(ordinal)), settings)
  }

  #count(command: Command, callback: Callback): void {
    this.#limiter
      .count(command)
      .then(([current, ttl]) => callback(null, { current, ttl }), callback)
  }
}

/**
 * The plugin calls `incr` with `(timeWindow, max)` since version 10, with `(max, ban)` in 9, and with `(max)`
 * in 8. It does not tell its version, so the arguments are compared with the settings.
 */
function windowAndMax(
  { timeWindow, max, ban }: Settings,
  third: number,
  fourth: number | undefined,
): readonly [timeWindow: unknown, max: unknown] {
  const isVersion9 = fourth === ban && (third !== timeWindow || third === max || ban === -1)
  const startsWithMax = typeof timeWindow === 'number' && (fourth === undefined || isVersion9)
  return startsWithMax ? [timeWindow, third] : [third, fourth]
}

/** Describes a limiter in a way that stays the same when a release adds other routes. */
function scopeOf({ routeInfo: route, max, timeWindow }: Settings): string {
  return JSON.stringify(
    route?.url === undefined ? [max, timeWindow] : [route.method, route.url, route.constraints],
  )
}
