// @module-tag ci
/** Asks a readiness probe that Terminus answers, as a load balancer does during a deploy. */
import { Controller, type DynamicModule, Get, Inject, type Provider } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { HealthCheckService, TerminusModule } from '@nestjs/terminus'
import { describe, expect, it, onTestFinished } from 'vitest'
import { NodosumModule, type NodosumModuleOptions, NodosumNode } from '../src/nestjs.ts'
import { method, realNode } from './nest-apps.ts'

type Import = NonNullable<DynamicModule['imports']>[number]

/** A feature module with a probe at `path`. */
function probe(path: string, terminus: Import): DynamicModule {
  class Probe {
    health!: HealthCheckService
    check() {
      return this.health.check([])
    }
  }
  Inject(HealthCheckService)(Probe.prototype, 'health')
  Get(path)(...method(Probe, 'check'))
  Controller()(Probe)
  return { module: class {}, imports: [terminus], controllers: [Probe] }
}

async function serve(imports: Import[], options: NodosumModuleOptions = {}) {
  const [arrived, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const hooks: string[] = []
  class Web {
    report() {
      arrived.resolve()
      return released.promise
    }
    onModuleDestroy() {
      hooks.push('destroy')
    }
    beforeApplicationShutdown(signal?: string) {
      hooks.push(`before ${signal}`)
    }
  }
  Get('report')(...method(Web, 'report'))
  Controller()(Web)
  const nodosum = NodosumModule.forRoot({ ...realNode(), drain: { noticeMs: 0 }, ...options })
  const root = { module: class {}, imports: [...imports, nodosum], controllers: [Web] }
  const app = await NestFactory.create(root, { logger: false, abortOnError: false })
  await app.listen(0, '127.0.0.1')
  const url = await app.getUrl()
  const status = async (path: string): Promise<number> => {
    const response = await fetch(`${url}/${path}`)
    await response.arrayBuffer()
    return response.status
  }
  let closed: Promise<void> | undefined
  const close = (signal?: string): Promise<void> => {
    // Nest's signal handler passes the signal in the same way.
    closed ??= (app.close as (signal?: string) => Promise<void>).call(app, signal)
    return closed
  }
  const finish = (): Promise<void> => {
    released.resolve()
    return close()
  }
  onTestFinished(finish)
  const node = app.get(NodosumNode)
  /** Begins the shutdown, which an open request keeps from reaching the hooks until `finish`. */
  const begin = async (signal?: string): Promise<void> => {
    void status('report')
    await arrived.promise
    void close(signal)
    await expect.poll(() => node.readiness().status).toBe('draining')
  }
  return { node, hooks, status, begin, finish }
}

function withTimeout(gracefulShutdownTimeoutMs: number): Import {
  return TerminusModule.forRoot({ gracefulShutdownTimeoutMs })
}

function withAsyncTimeout(gracefulShutdownTimeoutMs: number): Import {
  // Terminus 10 lacks this method.
  return 'forRootAsync' in (TerminusModule as object)
    ? TerminusModule.forRootAsync({ useFactory: async () => ({ gracefulShutdownTimeoutMs }) })
    : withTimeout(gracefulShutdownTimeoutMs)
}

describe.each(['SIGTERM', undefined])('a shutdown with the signal %s', (signal) => {
  it('fails the probes of all Terminus imports at once, while routes work and before any hook', async () => {
    const imports = Object.entries({
      plain: TerminusModule,
      again: TerminusModule,
      root: TerminusModule.forRoot(),
      timeout: withTimeout(1),
      async: withAsyncTimeout(2),
    })
    const { hooks, status, begin, finish } = await serve(imports.map((one) => probe(...one)))
    const statuses = () => Promise.all(imports.map(([path]) => status(path)))
    expect(await statuses()).toEqual([200, 200, 200, 200, 200])
    await begin(signal)
    expect(await statuses()).toEqual([503, 503, 503, 503, 503])
    expect([await status('missing'), hooks]).toEqual([404, []])
    await finish()
    expect(hooks).toEqual(['destroy', `before ${signal}`])
  })
})

it('Terminus waits for its timeout once after SIGTERM', async () => {
  const timeoutMs = 3_000
  const { hooks, begin, finish } = await serve([withTimeout(timeoutMs)])
  await begin('SIGTERM')
  const startedMs = performance.now()
  const closed = finish()
  await expect.poll(() => hooks).toContain('destroy')
  expect(performance.now() - startedMs).toBeLessThan(timeoutMs)
  await closed
  expect(performance.now() - startedMs).toBeGreaterThan(timeoutMs)
  expect(performance.now() - startedMs).toBeLessThan(2 * timeoutMs)
})

it('app.close() does not wait for the timeout of Terminus', async () => {
  const { finish } = await serve([withTimeout(3_600_000), withAsyncTimeout(3_600_000)])
  await expect(finish()).resolves.toBeUndefined()
})

it("an operator's drain leaves the probe alone, and the shutdown after it fails the probe", async () => {
  const admin = { host: '127.0.0.1', port: 0 }
  const { node, hooks, status, begin } = await serve([probe('ready', TerminusModule)], { admin })
  const drained = await fetch(`${node.adminUrl}/debug/drain`, { method: 'POST' })
  expect(drained.status).toBe(202)
  await expect.poll(() => node.readiness().status).toBe('draining')
  expect(await status('ready')).toBe(200)
  await begin('SIGTERM')
  await expect.poll(() => status('ready')).toBe(503)
  expect(hooks).toEqual([])
})

describe('if the internals of Terminus differ', () => {
  /** A provider whose class has the name of Terminus's. Its hook runs `early` when it gets no signal. */
  function executor(calls: unknown[], early: () => unknown = () => undefined): Provider {
    return class HealthCheckExecutor {
      beforeApplicationShutdown(signal?: string) {
        calls.push(signal)
        return signal === undefined ? early() : undefined
      }
    }
  }
  const lookalike = (...providers: Provider[]): DynamicModule => ({
    module: class TerminusModule {},
    providers,
  })

  it.each<[string, () => unknown]>([
    ['throws', () => JSON.parse('{')],
    ['rejects', () => Promise.reject(new Error('changed'))],
    ['never settles', () => new Promise(() => undefined)],
  ])('a hook that %s affects neither the shutdown nor other probes', async (_, early) => {
    const calls: unknown[] = []
    const imports = [lookalike(executor(calls, early)), probe('ready', TerminusModule)]
    const { status, begin, finish } = await serve(imports)
    await begin('SIGTERM')
    expect(await status('ready')).toBe(503)
    await finish()
    expect(calls).toEqual([undefined, 'SIGTERM'])
  })

  it('a missing class or hook leaves the shutdown as it is', async () => {
    const empty = { provide: 'options', useValue: null }
    const imports = [lookalike(empty), lookalike(class HealthCheckExecutor {})]
    const { hooks, finish } = await serve(imports)
    await finish()
    expect(hooks).toEqual(['destroy', 'before undefined'])
  })

  it("the application's own class of the same name gets only Nest's call", async () => {
    const calls: unknown[] = []
    const { begin, finish } = await serve([{ module: class {}, providers: [executor(calls)] }])
    await begin('SIGTERM')
    await finish()
    expect(calls).toEqual(['SIGTERM'])
  })
})
