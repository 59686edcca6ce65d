import { type DynamicModule, type FactoryProvider, Global, Module } from '@nestjs/common'
import { HttpAdapterHost, ModulesContainer } from '@nestjs/core'
import {
  createNode,
  type DrainOptions,
  type Environment,
  type Node,
  type NodeOptions,
} from 'nodosum'
import type { TestNodeOptions } from 'nodosum/testing'
import { invalid } from './decorators.ts'
import { placeModules } from './hook-order.ts'
import { Lifecycle } from './lifecycle.ts'
import { nestLogger } from './logger.ts'

/** The options of `createNode`, and those of the module. */
export interface NodosumModuleOptions extends Partial<NodeOptions> {
  /** The variables that override options. Default: `process.env`. */
  readonly env?: Environment | undefined
  /** The options of the drain that runs when the application closes. */
  readonly drain?: Omit<DrainOptions, 'server'> | undefined
  /** Whether this process runs the methods with `@Process`. Default: true. */
  readonly processors?: boolean | undefined
  /** Whether this process runs the methods with `@Schedule`. Default: true. */
  readonly schedules?: boolean | undefined
}

/** A factory for the module's options, with the providers that it needs and their modules. */
export interface NodosumModuleAsyncOptions
  extends Pick<DynamicModule, 'imports'>,
    Pick<FactoryProvider<NodosumModuleOptions>, 'inject' | 'useFactory'> {}

/** The application's node. */
export interface NodosumNode extends Node {}
/** Injects the application's node: `constructor(private readonly node: NodosumNode) {}`. */
// biome-ignore lint/suspicious/noUnsafeDeclarationMerging: The class is only an injection token.
export abstract class NodosumNode {}

const rootOptions = { token: Symbol('NodosumModule.forRoot'), optional: true }
const testOptions = { token: Symbol('NodosumModule.forTesting'), optional: true }

/** Provides `NodosumNode` to all modules, attaches the decorated handlers, and drains with the application. */
// biome-ignore lint/complexity/noStaticOnlyClass: Nest requires a module to be a class.
export class NodosumModule {
  /** Starts a node with these options. Import it once. */
  static forRoot(options: NodosumModuleOptions = {}): DynamicModule {
    return NodosumModule.forRootAsync({ useFactory: () => options })
  }

  /** Like `forRoot`, with options that depend on other providers. */
  static forRootAsync(options: NodosumModuleAsyncOptions): DynamicModule {
    if (typeof options?.useFactory !== 'function')
      throw invalid('NodosumModule.forRootAsync needs useFactory')
    return optionsModule(rootOptions.token, options)
  }

  /**
   * Starts an in-memory node, without sockets or a database. It also replaces the node of an imported `forRoot`,
   * of whose options it keeps `applications`, `subscribers`, the middleware and `onError`.
   */
  static forTesting(options: TestNodeOptions = {}): DynamicModule {
    return optionsModule(testOptions.token, { useFactory: () => options })
  }
}

/** Nest creates a static module once, so `forRoot` and `forTesting` share its node. */
class NodosumCoreModule {}
Global()(NodosumCoreModule)
Module({
  providers: [
    { provide: NodosumNode, inject: [rootOptions, testOptions], useFactory: startNode },
    {
      provide: Lifecycle,
      inject: [NodosumNode, ModulesContainer, HttpAdapterHost, rootOptions, testOptions],
      useFactory: createLifecycle,
    },
  ],
  exports: [NodosumNode, Lifecycle],
})(NodosumCoreModule)

/** Comes last in Nest's order of modules, and `NodosumModule` first. */
class NodosumLastModule {}
Module({
  providers: [
    hooksProvider((lifecycle) => ({
      onModuleInit: () => lifecycle.init(),
      onApplicationBootstrap: () => lifecycle.start(),
      onApplicationShutdown: () => lifecycle.close(),
    })),
  ],
})(NodosumLastModule)

/** Both ends of the order can start the drain, or be the last before Nest closes the port. */
function hooksProvider(others?: (lifecycle: Lifecycle) => object): FactoryProvider {
  return {
    provide: 'NodosumHooks',
    inject: [Lifecycle],
    useFactory: (lifecycle: Lifecycle) => ({
      onModuleDestroy: () => lifecycle.drain(),
      beforeApplicationShutdown: () => lifecycle.beforePortCloses(),
      ...others?.(lifecycle),
    }),
  }
}

function optionsModule(token: symbol, options: NodosumModuleAsyncOptions): DynamicModule {
  const { imports = [], inject = [], useFactory } = options
  return {
    module: NodosumModule,
    global: true,
    imports: [NodosumCoreModule, NodosumLastModule, ...imports],
    providers: [{ provide: token, inject, useFactory }, hooksProvider()],
    exports: [token],
  }
}

function createLifecycle(
  node: Node,
  modules: ModulesContainer,
  http: HttpAdapterHost,
  root?: NodosumModuleOptions,
  test?: TestNodeOptions,
): Lifecycle {
  placeModules(modules, NodosumModule, NodosumLastModule)
  const ownModules = [NodosumModule, NodosumLastModule]
  const { drain, processors, schedules } = root ?? {}
  if (test !== undefined)
    return new Lifecycle(node, modules, http, { ownModules, drain: { ...drain, noticeMs: 0 } })
  const options = { ownModules, drain: { ...drain }, processors, schedules }
  const lifecycle = new Lifecycle(node, modules, http, options)
  lifecycle.exitAfterFailure()
  return lifecycle
}

async function startNode(root?: NodosumModuleOptions, test?: TestNodeOptions): Promise<Node> {
  if (test !== undefined) return startTestNode(root ?? {}, test)
  if (root === undefined) throw invalid('the useFactory of NodosumModule returned no options')
  const { env = process.env, drain: _, processors, schedules, ...options } = root
  for (const [name, value] of Object.entries({ processors, schedules }))
    if (value !== undefined && typeof value !== 'boolean')
      throw invalid(`NodosumModule: ${name} takes true or false, not a ${typeof value}`)
  if (options.logger !== undefined) return createNode(options, { env })
  // A node rejects a level beside a logger.
  const { NODOSUM_LOG_LEVEL, ...variables } = env
  const logger = nestLogger(NODOSUM_LOG_LEVEL || options.logLevel)
  return createNode({ ...options, logger, logLevel: undefined }, { env: variables })
}

async function startTestNode(root: NodosumModuleOptions, test: TestNodeOptions): Promise<Node> {
  const { createTestCluster } = await import('nodosum/testing')
  const { applications, subscribers, middleware, outgoingMiddleware, onError } = root
  const kept = { applications, subscribers, middleware, outgoingMiddleware, onError }
  const { logLevel, logger = nestLogger(logLevel), ...options } = test
  const layers = { ...test.layers, messaging: { drainNoticeMs: 0, ...test.layers?.messaging } }
  const cluster = await createTestCluster({
    nodes: ['test'],
    sharedStore: true,
    logger,
    options: { ...kept, ...options, layers },
  })
  const node = cluster.node('test')
  void node.closed.then(() => cluster.close())
  return node
}
