import { NodosumError } from './nodosum-error.ts'

declare const brand: unique symbol

/** Identifies a node across process restarts. */
export type NodeId = string & { readonly [brand]: 'NodeId' }
/** Identifies a cluster. Nodes of different clusters never connect. */
export type ClusterName = string & { readonly [brand]: 'ClusterName' }
/** Identifies an application: a module's endpoint on the nodes that run it. */
export type ApplicationId = string & { readonly [brand]: 'ApplicationId' }
/** Identifies a lane of an application. */
export type StreamName = string & { readonly [brand]: 'StreamName' }

const lengthMax = 64
const namePattern = /^[A-Za-z0-9._-]{1,64}$/

/** Checks for a valid node id: 1 to 64 characters of `A-Z a-z 0-9 . _ -`, except `.` and `..`. */
export function isNodeId(value: unknown): value is NodeId {
  return isName(value)
}

/** The rule of {@link isNewNodeId}, for error messages. */
export const newNodeIdRule = '1 to 64 characters of A-Z a-z 0-9 . _ -, not beginning with a dash'

/**
 * Checks an id that a user gives to a node. A command line would take a leading dash for a flag. Ids that are
 * stored, or that peers send, may have one.
 */
export function isNewNodeId(value: unknown): value is NodeId {
  return isName(value) && !value.startsWith('-')
}

/**
 * Validates a node id.
 *
 * @param where the option or argument name to use in the error
 * @throws `ERR_NODOSUM_CONFIG_INVALID` with the reason
 */
export function parseNodeId(value: unknown, where?: string): NodeId {
  return parseName(value, 'node id', where) as NodeId
}

/** Checks for a valid cluster name, by the rule of {@link isNodeId}. */
export function isClusterName(value: unknown): value is ClusterName {
  return isName(value)
}

/** Validates a cluster name. @throws `ERR_NODOSUM_CONFIG_INVALID` like {@link parseNodeId} */
export function parseClusterName(value: unknown, where?: string): ClusterName {
  return parseName(value, 'cluster name', where) as ClusterName
}

/** Checks for a valid application id, by the rule of {@link isNodeId}. */
export function isApplicationId(value: unknown): value is ApplicationId {
  return isName(value)
}

/** Validates an application id. @throws `ERR_NODOSUM_CONFIG_INVALID` like {@link parseNodeId} */
export function parseApplicationId(value: unknown, where?: string): ApplicationId {
  return parseName(value, 'application id', where) as ApplicationId
}

/** Validates a lane name. @throws `ERR_NODOSUM_CONFIG_INVALID` like {@link parseNodeId} */
export function parseStreamName(value: unknown, where?: string): StreamName {
  return parseName(value, 'lane name', where) as StreamName
}

/** Validates the name of an event. @throws `ERR_NODOSUM_CONFIG_INVALID` like {@link parseNodeId} */
export function parseEventName(value: unknown, where: string): string {
  return parseName(value, 'event name', where)
}

function isName(value: unknown): value is string {
  // Names are used as path segments, so '.' and '..' would allow traversal. SPIFFE forbids them too.
  return typeof value === 'string' && namePattern.test(value) && value !== '.' && value !== '..'
}

function parseName(value: unknown, what: string, where: string | undefined): string {
  if (isName(value)) return value
  const rule = `1 to ${lengthMax} characters of A-Z a-z 0-9 . _ -`
  throw new NodosumError(
    'ERR_NODOSUM_CONFIG_INVALID',
    `${where ?? what}: ${complaint(value)}; ${article(what)} ${what} must have ${rule}`,
    { details: { where: where ?? what } },
  )
}

function article(what: string): string {
  return /^[aeiou]/.test(what) ? 'an' : 'a'
}

function complaint(value: unknown): string {
  if (value === undefined) return 'nothing was given'
  if (value === null) return 'got null'
  if (typeof value === 'object') return 'got an object'
  if (typeof value !== 'string') return `got a ${typeof value}`
  if (value === '') return 'got an empty string'
  if (value === '.' || value === '..') return `'${value}' is a path`
  if (value.length > lengthMax) return `got ${value.length} characters`
  const foreign = /[^A-Za-z0-9._-]/u.exec(value)
  const position = (foreign?.index ?? 0) + 1
  return `${JSON.stringify(value)} has ${JSON.stringify(foreign?.[0])} at position ${position}`
}
