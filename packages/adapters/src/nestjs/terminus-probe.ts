import type { BeforeApplicationShutdown } from '@nestjs/common'

interface NestModule {
  readonly metatype: { readonly name: string }
  readonly providers: ReadonlyMap<unknown, { readonly instance: unknown }>
}

/**
 * Makes the health checks of @nestjs/terminus answer 503 from now on. Terminus does that itself only in
 * `beforeApplicationShutdown`, which runs after the drain's notice, and so too late for a load balancer.
 *
 * It has no public way to do it sooner, so this calls that hook on its internal `HealthCheckExecutor`, of which each
 * import with options has its own. Without a signal, the hook only sets a flag. Nest still calls it later with the
 * signal, and only that call waits for `gracefulShutdownTimeoutMs`.
 */
export function failTerminusProbes(modules: readonly NestModule[]): void {
  for (const { metatype, providers } of modules) {
    if (metatype.name !== 'TerminusModule') continue
    for (const { instance } of providers.values()) void failProbe(instance)
  }
}

async function failProbe(provider: unknown): Promise<void> {
  try {
    if (provider?.constructor.name === 'HealthCheckExecutor')
      await (provider as Partial<BeforeApplicationShutdown>).beforeApplicationShutdown?.()
  } catch {
    // A Terminus that has changed must not break the shutdown. Its probe then fails at Nest's own call.
  }
}
