import { Logger, type Type } from '@nestjs/common'
import { type ContextId, ContextIdFactory, ModuleRef, type ModulesContainer } from '@nestjs/core'
import type { Implementation, Node } from 'nodosum'
import { type Declarations, declarationsOf, invalid, type Property } from './decorators.ts'

type Handler = (...args: unknown[]) => unknown

interface Provider extends Declarations {
  readonly name: string
  handler(property: Property): Handler
}

/** Registers the decorated methods of all providers and controllers. */
export async function attachHandlers(
  node: Node,
  modules: ModulesContainer,
  {
    processors = true,
    schedules = true,
  }: Partial<Record<'processors' | 'schedules', boolean | undefined>>,
): Promise<void> {
  const providers = [...decoratedProviders(modules)]
  const implementations = providers.flatMap(implementationsOf)
  // Subscriptions come first, so that they receive what the first jobs publish.
  await Promise.all(
    providers.flatMap(({ methods, handler }) =>
      methods
        .filter((each) => each.kind === 'subscribe')
        .map(({ topic, key, property, onGap }) =>
          node.subscribe(topic, key, handler(property), {
            onGap: onGap === undefined ? undefined : handler(onGap),
          }),
        ),
    ),
  )
  for (const { methods, handler } of schedules ? providers : []) {
    for (const each of methods)
      if (each.kind === 'schedule') node.schedule(each.name, each.options, handler(each.property))
  }
  if (processors && implementations.length > 0) node.implement(...implementations)
}

function implementationsOf({ name, processor, methods, handler }: Provider): Implementation[] {
  const handlers: Record<string, Handler> = {}
  for (const { method, property } of methods.filter((each) => each.kind === 'process')) {
    const where = `${name}.${String(property)} handles ${method.application}.${method.name}`
    if (processor?.contract.id !== method.application)
      throw invalid(`${where}, so its class needs @Processor with that contract`)
    if (method.name in handlers) throw invalid(`${where}, which already has a handler`)
    const call = handler(property)
    handlers[method.name] = method.kind === 'streaming' ? streamingHandler(call) : call
  }
  return processor ? [processor.contract.implement(handlers as never, processor.limits)] : []
}

/** A request-scoped provider is created asynchronously, but a stream's handler must return its iterable at once. */
function streamingHandler(call: Handler): Handler {
  return async function* (...args) {
    yield* (await call(...args)) as AsyncIterable<unknown>
  }
}

/** Returns what `REQUEST` injects. As in Nest's router, a provider that outlives the call gets only the strategy's payload. */
function requestOf(context: object, { payload }: ContextId, isDurable: boolean): unknown {
  if (payload === undefined) return context
  if (isDurable) return payload
  for (const [name, value] of Object.entries(payload ?? {}))
    if (!(name in context)) Reflect.set(context, name, value)
  return context
}

function* decoratedProviders(modules: ModulesContainer): Generator<Provider> {
  const seen = new Set<unknown>()
  for (const module of modules.values()) {
    for (const wrapper of [...module.providers.values(), ...module.controllers.values()]) {
      const { token, instance, metatype, isAlias } = wrapper
      // After `overrideProvider`, only the token is still the decorated class.
      const type = [metatype, instance?.constructor, token].find(declarationsOf)
      const declarations = declarationsOf(type)
      // A class that several modules list, or an instance with several tokens, is attached once.
      const identities = [instance ?? wrapper, token === type ? type : wrapper]
      if (!declarations || isAlias || identities.some((each) => seen.has(each))) continue
      for (const each of identities) seen.add(each)
      const name = String(wrapper.name)
      for (const { property } of declarations.methods) refuseIdleGuard(name, type as Type, property)
      // The method is looked up at each call, so that a test can spy on it after the start.
      const call = (target: unknown, property: Property, args: unknown[]): unknown => {
        const method = (target as Record<Property, Handler | undefined>)[property]
        if (method === undefined) throw invalid(`${name} has no method ${String(property)}`)
        return method.apply(target, args)
      }
      let hasWarned = false
      const contextIdOf = (context: object): ContextId => {
        try {
          return ContextIdFactory.getByRequest(context)
        } catch (error) {
          // A strategy that was written for HTTP requests alone must not fail the handlers.
          if (!hasWarned)
            Logger.warn(
              `the ContextIdStrategy threw for a handler of ${name}, so its calls share no durable providers: ${String(error)}`,
              'Nodosum',
            )
          hasWarned = true
          return ContextIdFactory.create()
        }
      }
      const callScoped = async (property: Property, args: unknown[]): Promise<unknown> => {
        const moduleRef = module.getProviderByKey<ModuleRef>(ModuleRef).instance
        const context = args.at(-1) as object
        const contextId = contextIdOf(context)
        moduleRef.registerRequestByContextId(
          requestOf(context, contextId, wrapper.isDependencyTreeDurable()),
          contextId,
        )
        return call(await moduleRef.resolve(token, contextId), property, args)
      }
      const isSingleton = wrapper.isDependencyTreeStatic() && !wrapper.isTransient
      const handler = (property: Property): Handler =>
        isSingleton
          ? (...args) => call(instance, property, args)
          : (...args) => callScoped(property, args)
      yield { ...declarations, name, handler }
    }
  }
}

/** The metadata that marks a method as a route of HTTP, WebSockets, microservices or GraphQL. */
const routeKeys = [
  'path',
  'websockets:message_mapping',
  'microservices:pattern',
  'graphql:resolver_type',
  'graphql:resolve_property',
  'graphql:resolve_reference',
]

/**
 * Nest runs guards only for routes. A guard that covers a handler but no route is meant for the handler, which it
 * would leave unprotected.
 *
 * @throws `CONFIG_INVALID` for such a guard
 */
function refuseIdleGuard(name: string, type: Type, handler: Property): void {
  const method: unknown = Reflect.get(type.prototype, handler)
  const isIdle =
    (hasGuard(method) && !isRoute(method)) || (hasGuard(type) && !hasRoute(type.prototype))
  if (!isIdle) return
  throw invalid(
    `the guard of ${name}.${String(handler)} would never run, because Nest runs guards only for routes; check the call in the node's middleware instead`,
  )
}

function hasGuard(target: unknown): boolean {
  if (typeof target !== 'function') return false
  const guards = Reflect.getMetadata('__guards__', target) as readonly unknown[] | undefined
  return guards !== undefined && guards.length > 0
}

function isRoute(method: unknown): boolean {
  return typeof method === 'function' && routeKeys.some((key) => Reflect.hasMetadata(key, method))
}

function hasRoute(prototype: object | null): boolean {
  if (prototype === null) return false
  // Descriptors, so that no getter runs. A controller's constructor has a path too.
  const members = Object.entries(Object.getOwnPropertyDescriptors(prototype))
  if (members.some(([key, { value }]) => key !== 'constructor' && isRoute(value))) return true
  return hasRoute(Reflect.getPrototypeOf(prototype))
}
