import { Injectable, type ScopeOptions } from '@nestjs/common'
import {
  type Gap,
  type HandlersOf,
  type Implementation,
  type MessageMethod,
  NodosumError,
  type ScheduleContext,
  type ScheduleOptions,
  type Schema,
  type TopicContext,
  type TopicMethod,
} from 'nodosum'

export type Property = string | symbol

interface AnyContract {
  readonly id: string
  implement(handlers: never, limits?: Implementation['limits']): Implementation
}

interface AnyMethod extends Pick<MessageMethod, 'application' | 'name'> {
  readonly kind: 'request' | 'message' | 'streaming'
}

type Trigger =
  | { kind: 'process'; method: AnyMethod }
  | {
      kind: 'subscribe'
      topic: TopicMethod
      key: Readonly<Partial<Record<string, string>>>
      onGap: string | undefined
    }
  | { kind: 'schedule'; name: string; options: ScheduleOptions }

/** What the decorators of a class and its base classes have declared. */
export interface Declarations {
  readonly processor?: { contract: AnyContract; limits: Implementation['limits'] }
  readonly methods: readonly (Trigger & { owner: object; property: Property })[]
}

/** A decorator that compiles only on a method that is assignable to `Handler`. */
type HandlerDecorator<Handler, Target = object> = <Method extends Handler>(
  target: Target,
  property: Property,
  descriptor: TypedPropertyDescriptor<Method>,
) => void

type ValueOf<T> = T[keyof T]

// The class holds the metadata, because other decorators may replace its methods.
const metadataKey = 'nodosum:declarations'

export function declarationsOf(type: unknown): Declarations | undefined {
  return typeof type === 'function' ? Reflect.getMetadata(metadataKey, type) : undefined
}

export function invalid(message: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
}

/**
 * Makes a class the provider that implements a contract. Each method but the topics needs a `@Process`.
 *
 * @param options the limits of `contract.implement`, and the provider's injection scope
 */
export function Processor(
  contract: AnyContract,
  options: NonNullable<Implementation['limits']> & Pick<ScopeOptions, 'scope'> = {},
): ClassDecorator {
  if (typeof contract?.implement !== 'function')
    throw invalid('@Processor takes the result of contract(), such as @Processor(mail)')
  const { scope, ...limits } = options
  return (type) => {
    // Without a scope, this call would erase that of the class's own `@Injectable`.
    if (scope !== undefined) Injectable({ scope })(type)
    const methods = declarationsOf(type)?.methods ?? []
    Reflect.defineMetadata(metadataKey, { methods, processor: { contract, limits } }, type)
  }
}

/** Handles a job, message, request or stream of the contract in the class's `@Processor`. A job may subscribe to an event. */
export function Process<Method extends AnyMethod>(
  method: Method,
): HandlerDecorator<ValueOf<HandlersOf<{ method: Method }>>> {
  refuseEvent('@Process', method)
  if (typeof method?.application !== 'string')
    throw invalid('@Process takes a method of a contract, such as @Process(mail.welcome)')
  return methodDecorator({ kind: 'process', method })
}

/**
 * Subscribes a method of a provider, gateway or controller to a topic, in every process that has it.
 *
 * @param options.key the key parts to match. Default: all messages
 * @param options.onGap the name of the method to call after messages may have been missed
 */
export function Subscribe<Part extends string, Payload, const OnGap extends string = never>(
  topic: TopicMethod<Part, Schema<unknown, Payload>>,
  options: {
    readonly key?: Readonly<Partial<Record<NoInfer<Part>, string>>>
    readonly onGap?: OnGap
  } = {},
): HandlerDecorator<
  (payload: Payload, context: TopicContext<Part>) => unknown,
  Record<NoInfer<OnGap>, (gap: Gap) => unknown>
> {
  refuseEvent('@Subscribe', topic)
  const { key = {}, onGap, ...others } = options
  const [unknown] = Object.keys(others)
  if (unknown !== undefined)
    throw invalid(`@Subscribe: unknown option "${unknown}"; use key, onGap`)
  return methodDecorator({ kind: 'subscribe', topic, key, onGap })
}

/** Runs a method once per tick for the whole cluster. It takes the name and options of `node.schedule`. */
export function Schedule(
  name: string,
  options: ScheduleOptions,
): HandlerDecorator<(context: ScheduleContext) => unknown> {
  return methodDecorator({ kind: 'schedule', name, options })
}

/** Users of `@OnEvent` expect to pass the event itself, but only a job in a contract is known to the emitters. */
function refuseEvent(decorator: string, given: { kind: string; name: string } | undefined): void {
  if (given?.kind !== 'event') return
  throw invalid(
    `${decorator} does not take the event ${given.name}: add job({ on: event }) to a contract, list that contract in the option subscribers, and give the job to @Process`,
  )
}

function methodDecorator(trigger: Trigger): (target: object, property: Property) => void {
  return (target, property) => {
    if (typeof target === 'function')
      throw invalid(`${target.name}.${String(property)} is static, so it cannot be a handler`)
    const owner = target.constructor
    const known = declarationsOf(owner)
    // The decorators of an overriding method replace the inherited ones.
    const kept = known?.methods.filter((each) => each.owner === owner || each.property !== property)
    const methods = [...(kept ?? []), { ...trigger, owner, property }]
    Reflect.defineMetadata(metadataKey, { ...known, methods }, owner)
  }
}
