import { type NodosumError, parseNodeId } from '@nodosum/kernel'
import { isThenable, quoting } from '@nodosum/kernel/internal'
import {
  type CallOption,
  type CallOptions,
  callChoice,
  callDuration,
  callFlag,
  callSignal,
  checkCallOptions,
  described,
} from '@nodosum/kernel/options/internal'
import {
  correlationBytesMax,
  filterTagsMax,
  headerNameBytesMax,
  headersMax,
  headerValueBytesMax,
  idempotencyKeyBytesMax,
  isHeaderText,
  keyBytesMax,
  tagBytesMax,
  utf8Bytes,
} from '../wire/envelope.ts'
import type { BroadcastOptions, LaneOptions, RequestOptions, SendOptions } from './call-options.ts'
import { copyOf } from './copied-options.ts'
import { invalid } from './failure.ts'
import { checkBackoff, integer, jobOptions, transactionOptions } from './job-options.ts'

const calls = {
  send: 'send(to, payload, options)',
  request: 'request(to, payload, options)',
  broadcast: 'broadcast(payload, options)',
  lane: 'lane(name, options)',
} as const

type Guaranteed = Pick<SendOptions, 'guarantee'>

const callAttempts = integer(1, 100)

const headerName = /^[A-Za-z0-9._-]+$/

const callHeaders: CallOption = {
  takes:
    `an object of at most ${headersMax} strings, with names of 1 to ${headerNameBytesMax} characters ` +
    `from A-Z a-z 0-9 . _ - and values of at most ${headerValueBytesMax} bytes`,
  accepts: (value) => {
    // Reject a `Map` or `Headers` object: its entries are not properties, so they would be dropped.
    if (typeof value !== 'object' || value === null || Symbol.iterator in value) return false
    const entries = Object.entries(copyOf(value))
    return entries.length <= headersMax && entries.every(isHeader)
  },
}

const callHeaderText = (bytesMax: number): CallOption => ({
  takes: `a string of 1 to ${bytesMax} bytes`,
  accepts: (value) => value !== '' && isHeaderText(value, bytesMax),
})
const callKey = callHeaderText(idempotencyKeyBytesMax)

/** Metadata options that every call accepts. */
const metadataOptions: CallOptions = new Map([
  ['headers', callHeaders],
  ['correlationId', callHeaderText(correlationBytesMax)],
])

function isHeader([name, value]: [string, unknown]): boolean {
  if (!headerName.test(name) || name.length > headerNameBytesMax) return false
  return isHeaderText(value, headerValueBytesMax)
}

const jobOnly = [...jobOptions.keys(), 'notBefore', 'orderingKey'] as (keyof SendOptions)[]

const messageKnown: CallOptions = new Map([
  ['confirm', callChoice('accepted', 'received', 'handled')],
  ['timeoutMs', callDuration(1)],
  ['signal', callSignal],
  ...metadataOptions,
  ['guarantee', { takes: "'at-least-once'", accepts: (value) => value === 'at-least-once' }],
  ...jobOptions,
  ...transactionOptions,
  [
    'notBefore',
    {
      takes: 'a Date, such as new Date(Date.now() + 60_000)',
      // Accept a Date from another realm, but not an invalid Date.
      accepts: (value) =>
        Object.prototype.toString.call(value) === '[object Date]' &&
        Number.isFinite((value as Date).getTime()),
    },
  ],
])
const sendKnown: CallOptions = new Map([
  ...messageKnown,
  ['idempotencyKey', callKey],
  ['orderingKey', callKey],
])
const broadcastKnown: CallOptions = new Map([...messageKnown, ['includeSelf', callFlag]])
const laneKnown: CallOptions = new Map([['class', callChoice('interactive', 'bulk', 'scheduled')]])
const requestKnown: CallOptions = new Map([
  ['timeoutMs', callDuration(1)],
  ['signal', callSignal],
  ['idempotent', callFlag],
  ['attemptsMax', callAttempts],
  ['idempotencyKey', callKey],
  ...metadataOptions,
])

/** Accepts any value, because `checkTarget` validates the target later. */
const callTarget: CallOption = { takes: 'a target', accepts: () => true }
const callNodes: CallOption = { takes: 'a list of node ids', accepts: Array.isArray }
const callText: CallOption = { takes: 'a string', accepts: (value) => typeof value === 'string' }

/** @throws `CONFIG_INVALID` for an invalid target or option */
export function checkSend(to: unknown, options: SendOptions | undefined): void {
  if (options !== undefined) {
    checkCallOptions(calls.send, options, sendKnown)
    checkGuarantee(calls.send, options)
    checkKeyTarget(calls.send, to, options)
  }
  checkTarget(calls.send, to)
}

/** @throws `CONFIG_INVALID` for invalid headers or an invalid correlation id */
export function checkMetadata(call: string, metadata: object): void {
  checkCallOptions(call, metadata, metadataOptions)
}

/** Rejects combinations of options that conflict. */
function checkGuarantee(call: string, options: SendOptions, declared?: Guaranteed): void {
  const { guarantee = declared?.guarantee, transaction, confirm, timeoutMs, signal } = options
  if (guarantee === undefined && transaction === undefined) {
    for (const name of jobOnly) {
      if (options[name] === undefined) continue
      throw invalid(`${call}: ${name} requires guarantee: 'at-least-once'`)
    }
    return
  }
  checkBackoff(call, options)
  if (confirm === undefined && timeoutMs === undefined && signal === undefined) return
  throw invalid(
    `${call}: a call with a guarantee resolves once the message is on disk, so it cannot have a confirmation, timeout or signal`,
  )
}

/** Rejects an idempotency key with a list of nodes, because deduplication happens on a single node. */
function checkKeyTarget(
  call: string,
  to: unknown,
  options: Pick<SendOptions, 'idempotencyKey'>,
): void {
  if (options.idempotencyKey === undefined || !Array.isArray(to)) return
  throw invalid(
    `${call}: idempotencyKey cannot be used with a list of nodes; call each node with a separate key, or use anyNode()`,
  )
}

/** @throws `CONFIG_INVALID` for an invalid target or option */
export function checkRequest(to: unknown, options: RequestOptions | undefined): void {
  if (options !== undefined) {
    checkCallOptions(calls.request, options, requestKnown)
    checkKeyTarget(calls.request, to, options)
  }
  checkTarget(calls.request, to)
}

/** @throws `CONFIG_INVALID` for an invalid option */
export function checkBroadcast(options: BroadcastOptions | undefined): void {
  if (options === undefined) return
  checkCallOptions(calls.broadcast, options, broadcastKnown)
  checkBroadcastGuarantee(calls.broadcast, options)
}

/** A durable broadcast may wait for confirmations, unless `transaction` or `notBefore` delays delivery. */
function checkBroadcastGuarantee(
  call: string,
  options: BroadcastOptions,
  declared?: Guaranteed,
): void {
  const { guarantee = declared?.guarantee, transaction, notBefore } = options
  if (guarantee === undefined || transaction !== undefined || notBefore !== undefined) {
    checkGuarantee(call, options, declared)
  } else checkBackoff(call, options)
}

type ContractCallName =
  | 'request'
  | 'send'
  | 'broadcast'
  | 'broadcastAtomic'
  | 'stream'
  | 'publish'
  | 'subscribe'
  | 'subscribers'

interface ContractCall {
  readonly call: string
  readonly kind: 'request' | 'message' | 'streaming' | 'topic'
  readonly known: CallOptions
}

const typedCallKnown: CallOptions = new Map([
  ['timeoutMs', callDuration(1)],
  ['signal', callSignal],
  ['to', callTarget],
])
const typedRequestKnown: CallOptions = new Map([
  ...typedCallKnown,
  ['attemptsMax', callAttempts],
  ['idempotencyKey', callKey],
  ...metadataOptions,
])
export const typedSendOptions: CallOptions = new Map([
  ...sendKnown,
  ['to', callTarget],
  ['lane', callText],
])

const contractCalls: Readonly<Record<ContractCallName, ContractCall>> = {
  request: {
    call: 'node.request(method, input, options)',
    kind: 'request',
    known: typedRequestKnown,
  },
  send: {
    call: 'node.send(method, payload, options)',
    kind: 'message',
    known: typedSendOptions,
  },
  broadcast: {
    call: 'node.broadcast(method, payload, options)',
    kind: 'message',
    known: new Map([...broadcastKnown, ['lane', callText]]),
  },
  broadcastAtomic: {
    call: 'node.broadcastAtomic(method, payload, options)',
    kind: 'message',
    known: new Map([
      ['to', callNodes],
      ['deadlineMs', callDuration(1)],
    ]),
  },
  publish: {
    call: 'node.publish(topic, key, payload, options)',
    kind: 'topic',
    known: new Map([
      ...metadataOptions,
      ['includeSelf', callFlag],
      ['pace', callChoice('slowest', 'fastest')],
    ]),
  },
  subscribers: { call: 'node.subscribers(topic)', kind: 'topic', known: new Map() },
  subscribe: { call: 'node.subscribe(topic, key)', kind: 'topic', known: new Map() },
  stream: {
    call: 'node.stream(method, input, options)',
    kind: 'streaming',
    known: new Map([...typedCallKnown, ...metadataOptions]),
  },
}

/** @throws `CONFIG_INVALID` for an invalid option or target, or if `method` is not of the expected kind */
export function checkContractCall(
  name: ContractCallName,
  method: unknown,
  options: object | undefined,
): void {
  const { call, kind, known } = contractCalls[name]
  checkMethod(call, kind, method)
  if (options === undefined) return
  checkCallOptions(call, options, known)
  if (name === 'send') checkGuarantee(call, options, method as Guaranteed)
  if (name === 'broadcast') checkBroadcastGuarantee(call, options, method as Guaranteed)
  const { to } = options as { to?: unknown }
  if (to === undefined) return
  checkKeyTarget(call, to, options)
  checkTarget(call, to)
}

/** @throws `CONFIG_INVALID` unless `method` is a contract's method of that kind */
export function checkMethod(call: string, kind: ContractCall['kind'], method: unknown): void {
  const { kind: given, application } = (method ?? {}) as { kind?: unknown; application?: unknown }
  if (typeof application !== 'string') {
    if (given === 'event') throw invalid(`${call} expects a contract method; pass an event to emit`)
    const what = given === undefined ? described(method) : `a definition without a contract`
    throw invalid(`${call} expects a contract method, such as shop.reserve, not ${what}`)
  }
  if (given !== kind) {
    const { name: its } = method as { name: string }
    throw invalid(
      `${call} expects a ${kind} method, but ${application}.${its} is a ${given} method`,
    )
  }
}

/** @throws `CONFIG_INVALID` for an invalid option */
export function checkLane(options: LaneOptions | undefined): void {
  if (options === undefined) return
  checkCallOptions(calls.lane, options, laneKnown)
}

/** @throws `CONFIG_INVALID` unless `to` is a single node id */
export function checkNode(call: string, to: unknown): void {
  if (typeof to === 'string') parseNodeId(to, 'to')
  else if (Array.isArray(to) || isRuleLike(to)) {
    throw invalid(
      `${call}: to must be a single node id, not ${described(to)}; use send() for other targets`,
    )
  } else throw notATarget(call, 'to', to)
}

/** @throws `CONFIG_INVALID` */
export function checkTarget(call: string, to: unknown): void {
  // A node id is validated later, the first time it is used.
  if (typeof to === 'string') return
  if (Array.isArray(to)) {
    if (to.length === 0) {
      throw invalid(`${call}: to is an empty list; pass at least one node id`)
    }
    for (const [index, node] of to.entries()) {
      if (typeof node !== 'string') throw notATarget(call, `to[${index}]`, node)
      parseNodeId(node, `to[${index}]`)
    }
    return
  }
  if (!isRuleLike(to)) throw notATarget(call, 'to', to)
  checkRule(call, to)
}

function notATarget(call: string, where: string, value: unknown): NodosumError {
  return invalid(`${call}: ${where} ${describeInvalidTarget(value)}`)
}

const targets = "a node id, a list of node ids, anyNode(), nearest() or ownerOf('key')"

/** Describes an invalid target, with a hint for the common mistakes. */
function describeInvalidTarget(value: unknown): string {
  if (typeof value === 'function') {
    const example = value.name === 'ownerOf' ? "ownerOf('key')" : `${value.name || 'anyNode'}()`
    return `is a function: call it, as in ${example}`
  }
  if (typeof value === 'object' && value !== null) {
    const { nodeId, id } = value as { nodeId?: unknown; id?: unknown }
    if (typeof nodeId === 'string') return 'is a member: pass its nodeId'
    if (typeof id === 'string') return 'is an object with an id: pass the id'
    if (isThenable(value)) return 'is a Promise: await it first'
  }
  return quoting('is ', described(value), `; expected ${targets}`)
}

/** An unvalidated target rule. */
interface RuleLike {
  readonly kind: unknown
  readonly key?: unknown
  readonly tags?: unknown
  readonly canary?: unknown
}

function isRuleLike(to: unknown): to is RuleLike {
  return typeof to === 'object' && to !== null && 'kind' in to
}

/** @throws `CONFIG_INVALID` if the rule is invalid */
function checkRule(call: string, { kind, key, tags, canary }: RuleLike): void {
  if (kind !== 'any' && kind !== 'nearest' && kind !== 'owner') {
    throw invalid(`${call}: to.kind must be 'any', 'nearest' or 'owner'`)
  }
  if (kind === 'owner') checkKey(call, 'the key of ownerOf', key)
  if (tags !== undefined) checkTags(call, 'tags', tags)
  if (canary === undefined) return
  if (typeof canary !== 'object' || canary === null) {
    throw invalid(`${call}: canary must be { tags, share, key }, not ${described(canary)}`)
  }
  const { tags: canaryTags, share, key: canaryKey, ...rest } = canary as Record<string, unknown>
  const [other] = Object.keys(rest)
  if (other !== undefined) {
    throw invalid(`${call}: unknown canary option '${other}'; expected tags, share or key`)
  }
  checkTags(call, 'canary.tags', canaryTags)
  if (Object.keys(canaryTags as object).length === 0) {
    throw invalid(`${call}: canary.tags is empty, which would make every member a canary`)
  }
  if (typeof share !== 'number' || !(share >= 0 && share <= 1)) {
    throw invalid(`${call}: canary.share must be a number from 0 to 1, not ${described(share)}`)
  }
  if (canaryKey !== undefined) checkKey(call, 'canary.key', canaryKey)
}

export function checkKey(call: string, what: string, key: unknown): void {
  // A code unit takes at most three bytes, so most keys need no encoding (benchmark `nodosum-rate-limit`).
  if (typeof key === 'string' && (3 * key.length <= keyBytesMax || utf8Bytes(key) <= keyBytesMax))
    return
  const rule = `${call}: ${what} must be a string of at most ${keyBytesMax} bytes, not `
  throw invalid(
    typeof key === 'string' ? `${rule}${utf8Bytes(key)} bytes` : quoting(rule, described(key)),
  )
}

function checkTags(call: string, where: string, tags: unknown): void {
  if (typeof tags !== 'object' || tags === null || Array.isArray(tags)) {
    const example = "an object such as { zone: 'a' }"
    throw invalid(`${call}: ${where} must be ${example}, not ${described(tags)}`)
  }
  const entries = Object.entries(tags)
  if (entries.length > filterTagsMax) {
    throw invalid(
      `${call}: ${where} has ${entries.length} tags, over the limit of ${filterTagsMax}`,
    )
  }
  for (const [name, value] of entries) {
    if (typeof value !== 'string') {
      throw invalid(`${call}: ${where}.${name} must be a string, not ${described(value)}`)
    }
    if (utf8Bytes(name) > tagBytesMax || utf8Bytes(value) > tagBytesMax) {
      throw invalid(`${call}: ${where} has a tag over the limit of ${tagBytesMax} bytes`)
    }
  }
}
