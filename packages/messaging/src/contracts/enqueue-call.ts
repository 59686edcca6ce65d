import type { EncodedPayload } from '@nodosum/kernel/codec'
import type { SendOptions } from '../base/call-options.ts'
import type { InputOf, Schema } from '../base/standard-schema.ts'
import type { Target, TargetRule } from '../base/target.ts'
import type { LaneClass } from '../ports.ts'
import type { EventDefinition } from './definitions.ts'
import type { MessageMethod } from './method.ts'
import type { TypedSendOptions } from './typed-calls.ts'

/** Options of `node.enqueue`. They override those of the method. */
export interface EnqueueOptions
  extends Omit<
    TypedSendOptions<string | TargetRule>,
    'guarantee' | 'confirm' | 'timeoutMs' | 'signal'
  > {
  /** Your own id, of up to 200 bytes. While a job of this method with this id is unfinished, no second is added. */
  readonly id?: string | undefined
  /** With `id`: replaces a job that is not running, and runs after one that is. Default: the first job is kept. */
  readonly replace?: boolean | undefined
  /** A name of up to 200 bytes, such as a tenant, by which `node.jobs` filters. Only with `groupConcurrencyMax` or `groupRate` does it affect when jobs run. */
  readonly group?: string | undefined
  /** Maximum number of attempts, 1 to 100. */
  readonly attempts?: number | undefined
  /** Delays the first attempt. A negative delay counts as 0. */
  readonly delayMs?: number | undefined
}

/** Options of `node.enqueueMany`. They apply to every job. */
export interface EnqueueManyOptions<Payload = unknown>
  extends Omit<EnqueueOptions, 'id' | 'idempotencyKey'> {
  /** Returns the options of one job, such as its `id`. They override the shared ones. */
  readonly each?:
    | ((payload: Payload, index: number) => Omit<EnqueueOptions, 'transaction'>)
    | undefined
}

/** Options of `node.emit`. They apply to the job of every subscriber, unless that has `groupBy` or `orderingKeyBy`. */
export interface EmitOptions
  extends Pick<
    EnqueueOptions,
    'transaction' | 'orderingKey' | 'group' | 'headers' | 'correlationId'
  > {
  /** Names this occurrence, in up to 200 bytes. For the event's `keepMs`, a repeat stores nothing, and `jobs.ofEvent` finds its jobs. Requires a shared store. */
  readonly id?: string | undefined
}

/** The result of `node.enqueue`. */
export interface Enqueued {
  /** Your own id, or else `messageId`. Pass it to `node.jobs`, with the method. */
  readonly id: string
  /** Identifies this run of the job in logs, the dashboard and the CLI. */
  readonly messageId: string
  /** `kept` if an unfinished job or an earlier event has the id, so that this call's payload was dropped. */
  readonly status: 'added' | 'kept' | 'replaced'
}

/** The call that stores one job. */
export interface EnqueueCall {
  /**
   * Stores a job, and resolves when it is on disk or written in your transaction.
   *
   * @throws `PAYLOAD_INVALID`, `CONFIG_INVALID`, `ACL_DENIED` and the errors of the store
   */
  enqueue<Payload extends Schema>(
    method: MessageMethod<Payload>,
    payload: InputOf<Payload>,
    options?: EnqueueOptions,
  ): Promise<Enqueued>
}

/** The calls that store jobs. */
export interface EnqueueCalls extends EnqueueCall {
  /**
   * Validates all payloads, then stores one job for each, in batches. Resolves with the results in the same order.
   * Do not change the payloads meanwhile.
   *
   * @throws the errors of `enqueue`. For an invalid job, `details.index` is its place in the array. If
   * some jobs are stored, the class is `ambiguous`, and `details.stored` counts them
   */
  enqueueMany<Payload extends Schema>(
    method: MessageMethod<Payload>,
    payloads: readonly InputOf<Payload>[],
    options?: EnqueueManyOptions<InputOf<Payload>>,
  ): Promise<Enqueued[]>
  /**
   * Stores one job for each subscriber of the event, all or none. Resolves with them, in the order of the option
   * `subscribers`, when they are on disk or written in your transaction. A client appends those that the servers have added.
   *
   * @throws the errors of `enqueue`; `CONFIG_INVALID` if this process lacks the option `subscribers`
   */
  emit<Payload extends Schema>(
    event: EventDefinition<Payload>,
    payload: InputOf<Payload>,
    options?: EmitOptions,
  ): Promise<Enqueued[]>
}

/** A message with a `guarantee`, for one target. */
export interface DurableMessage {
  readonly application: string
  readonly method: string | null
  /** Undefined if the call has no contract. */
  readonly declared: MessageMethod | undefined
  readonly payload: EncodedPayload
  readonly lane: { readonly name: string; readonly class: LaneClass }
  readonly to: Target
  readonly isBroadcast: boolean
  readonly options: SendOptions
}

/** All that messaging knows of how jobs are stored. */
export interface EnqueuePort extends EnqueueCalls {
  /** Resolves with the message's id. */
  storeMessage(message: DurableMessage): Promise<string>
}
