import type { InputOf, OutputOf, Schema } from '../base/standard-schema.ts'
import type { ContractError } from './contract-error.ts'
import type {
  Definition,
  ErrorSchemas,
  MessageDefinition,
  RequestDefinition,
  StreamingDefinition,
  TopicDefinition,
} from './definitions.ts'
import type { JobDefinition } from './job-definition.ts'

/**
 * The methods of a contract, by name. Only `kind` is constrained: otherwise TypeScript would infer omitted
 * properties, such as `errors`, from this constraint instead of their defaults.
 */
export type Definitions = Readonly<Record<string, { readonly kind: Definition['kind'] | 'topic' }>>

/** Identifies a method of an application. */
export interface MethodName {
  readonly application: string
  readonly name: string
}

/** Creates and recognises the errors that a method declares. */
export interface DeclaredErrors<Errors extends ErrorSchemas> {
  /**
   * Creates a declared error for the handler to throw.
   *
   * @param message a human-readable message, sent to the caller. Default: the method name and code
   */
  error<Code extends keyof Errors & string>(
    code: Code,
    data: InputOf<Errors[Code]>,
    message?: string,
  ): ContractError<Code, InputOf<Errors[Code]>>
  /** Whether `error` is one of this method's declared errors, optionally with a specific code. */
  isError<Code extends keyof Errors & string = keyof Errors & string>(
    error: unknown,
    code?: Code,
  ): error is { [C in Code]: ContractError<C, OutputOf<Errors[C]>> }[Code]
}

/** A request method of a contract, such as `shop.reserve`. Pass it to `node.request`. */
export interface RequestMethod<
  In extends Schema = Schema,
  Out extends Schema = Schema,
  Errors extends ErrorSchemas = ErrorSchemas,
> extends RequestDefinition<In, Out, Errors>,
    MethodName,
    DeclaredErrors<Errors> {}

/** A message method of a contract. Pass it to `node.send` or `node.broadcast`. */
export interface MessageMethod<Payload extends Schema = Schema>
  extends MessageDefinition<Payload>,
    MethodName {}

/** A job method of a contract. Pass it to `node.enqueue` and `node.jobs`. */
export interface JobMethod<
  Payload extends Schema = Schema,
  Result extends Schema = Schema,
  Progress extends Schema = Schema,
> extends JobDefinition<Payload, Result, Progress>,
    MethodName {}

/** A streaming method of a contract. Pass it to `node.stream`. */
export interface StreamingMethod<
  In extends Schema = Schema,
  Item extends Schema = Schema,
  Errors extends ErrorSchemas = ErrorSchemas,
> extends StreamingDefinition<In, Item, Errors>,
    MethodName,
    DeclaredErrors<Errors> {}

/** A topic of a contract. Pass it to `node.publish` or `node.subscribe`. */
export interface TopicMethod<Part extends string = string, Payload extends Schema = Schema>
  extends TopicDefinition<Part, Payload>,
    MethodName {}

/** The callable method that a definition becomes in a contract. */
export type MethodOf<D> =
  D extends RequestDefinition<infer In, infer Out, infer Errors>
    ? RequestMethod<In, Out, Errors>
    : D extends StreamingDefinition<infer In, infer Item, infer Errors>
      ? StreamingMethod<In, Item, Errors>
      : D extends MessageDefinition<infer Payload>
        ? D extends JobDefinition<Payload, infer Result, infer Progress>
          ? JobMethod<Payload, Result, Progress>
          : MessageMethod<Payload>
        : D extends TopicDefinition<infer Part, infer Payload>
          ? TopicMethod<Part, Payload>
          : never
