export type { RateLimitOptions } from './rate-limit/options.ts'
