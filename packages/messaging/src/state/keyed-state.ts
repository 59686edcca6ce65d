import { types } from 'node:util'
import type { NodosumError } from '@nodosum/kernel'
import { inRootContext } from '@nodosum/kernel/node/internal'
import {
  type CallOptions,
  callFlag,
  checkCallOptions,
  checkFunction,
} from '@nodosum/kernel/options/internal'
import { checkKey } from '../base/call-checks.ts'
import { invalid, keyMovedFailure, ReadyFailure, refusal } from '../base/failure.ts'
import { asKeyMove } from '../base/job-errors.ts'
import { isSchema } from '../base/standard-schema.ts'
import { openState } from '../base/state-brand.ts'
import { HandlerContext, type MessageContext } from '../contracts/handler-context.ts'
import { NodeState } from './node-state.ts'
import type { KeyedState, KeyedStateOptions, StateEntry, StateHost } from './types.ts'
import { asyncLoadWithSchema } from './value-source.ts'

const aFunction = { takes: 'a function', accepts: (value: unknown) => typeof value === 'function' }

const stateOptions: CallOptions = new Map([
  ['load', aFunction],
  ['unload', aFunction],
  ['expiresAt', aFunction],
  [
    'onThrow',
    {
      takes: "'undo', 'keep' or 'reload'",
      accepts: (value: unknown) => value === 'undo' || value === 'keep' || value === 'reload',
    },
  ],
  [
    'ttlMs',
    {
      takes: 'a positive number of milliseconds',
      accepts: (value: unknown) => Number.isFinite(value) && Number(value) > 0,
    },
  ],
  ['onlyCallersOwn', callFlag],
  [
    'handover',
    {
      takes: 'the schema of a value, or false',
      accepts: (value: unknown) => value === false || isSchema(value),
    },
  ],
  [
    'entriesMax',
    {
      takes: 'an integer from 1 to 10,000,000',
      accepts: (value: unknown) =>
        Number.isInteger(value) && Number(value) >= 1 && Number(value) <= 1e7,
    },
  ],
])

const useCall = 'state.use(context, key, callback)'

/** The calls that have run a callback. Rerouting one would repeat its effect. */
const started = new WeakSet<MessageContext>()

/**
 * Defines in-memory state whose entries live at `ownerOf(key)`. Give it to an application with
 * `contract.implement(handlers, { state })` or `node.state(application, state)`.
 *
 * @throws `CONFIG_INVALID`
 */
export function keyedState<T>(options: KeyedStateOptions<T>): KeyedState<T> {
  checkCallOptions('keyedState(options)', options, stateOptions)
  checkFunction('keyedState({ load })', options?.load, 'which returns the value of a key')
  const settings = { ...options }
  const { load, handover, unload, onThrow } = settings
  if (unload !== undefined && onThrow !== 'undo' && onThrow !== 'keep')
    throw invalid(
      "keyedState has unload, so set onThrow: 'undo' or 'keep'; 'reload' would discard the changes that are not saved yet",
    )
  // A plain function that returns a promise shows only when it is called.
  if (onThrow === undefined && handover && types.isAsyncFunction(load))
    throw invalid(asyncLoadWithSchema)
  const byNode = new WeakMap<object, Map<string, NodeState>>()

  function find(context: MessageContext, key: string): NodeState {
    if (!(context instanceof HandlerContext))
      throw invalid(`${useCall} takes the handler's context first`)
    checkKey(useCall, 'the key', key)
    const { application } = context
    const { node, group } = HandlerContext.routeOf(context)
    const state = byNode.get(node)?.get(application)
    if (state === undefined) {
      throw invalid(
        `${useCall}: register the state with ${application}.implement(handlers, { state })`,
      )
    }
    // Checked even if this node owns the key, so that the mistake shows in a cluster of one.
    if (context.key !== key.toWellFormed() || group !== null) {
      throw invalid(
        `${useCall}: send the call to ownerOf(key), with the same key and no tags, cohort or canary`,
      )
    }
    return state
  }

  const definition = {
    async use<R>(
      context: MessageContext,
      key: string,
      run: (entry: StateEntry<T>) => R | Promise<R>,
    ): Promise<R> {
      const state = find(context, key)
      checkFunction(useCall, run, 'which receives the entry')
      const call = context as HandlerContext
      const start = (entry: StateEntry<unknown>): R | Promise<R> => {
        started.add(context)
        return state.aborts.run(call, () => run(entry as StateEntry<T>)) as R | Promise<R>
      }
      return await state.use(key, start, {
        isPatient: () => state.isPlainMessage(call),
        // Nobody repeats a message, so it runs even if its sender has closed meanwhile.
        isAborted: () => call.aborted && !state.isPlainMessage(call),
        hasReservation: () => state.isReserved(call.key as string, call),
        waitedSince: (sinceMs) => call.waitedSince(sinceMs),
        toError: (error) => {
          if (started.has(call)) return error
          if (state.isRequest(call)) return toRejection(error)
          if (state.isPlainMessage(call)) state.dropped(call, error.code)
          return call.isDurable && error.code === 'ERR_NODOSUM_NOT_OWNER'
            ? toKeyMoved(error)
            : error
        },
      })
    },
    [openState](host: StateHost, node: object): NodeState {
      const state = inRootContext(() => new NodeState(definition, settings, host))
      byNode.getOrInsert(node, new Map()).set(host.application, state)
      return state
    },
  }
  return Object.freeze(definition)
}

function toKeyMoved({ code, message }: NodosumError): Error {
  const error = Object.assign(new ReadyFailure(keyMovedFailure(message)), { code })
  return asKeyMove(error)
}

/** Makes the caller see the error as this node's rejection, which it may retry, not as a handler failure. */
function toRejection(error: NodosumError): Error {
  const code = error.code === 'ERR_NODOSUM_SHUT_DOWN' ? 'ERR_NODOSUM_PEER_DRAINING' : error.code
  return Object.assign(new ReadyFailure(refusal(code, error.message)), { code })
}
