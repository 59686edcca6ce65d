import { type ErrorClass, isNodosumError, NodosumError } from '@nodosum/kernel'
import { safeCause, withoutValues } from './client-text.ts'

/** SQLSTATE codes for a full disk and a missing table. */
const diskFull = '53100'
export const tableMissingState = '42P01'

/** A missing table, function or schema. */
const objectMissing = /^(42P01|42883|3F000)$/

/** Creating the tables in another database would only hide the mistake. */
const objectMissingRemedy =
  ": pass only transactions of the store's database; if that one lacks the tables, call createPostgresTables(client) again"

/** Poolers report all their errors as protocol_violation or internal_error, so only the text tells them apart. */
const poolerStates = /^(08P01|XX000)$/

const sequelizePoolTimeout = 'SequelizeConnectionAcquireTimeoutError'

/** Does not match Node's `EPIPE` or Prisma's `P2010`, which also have five characters. */
const sqlState = /^(\d[\dA-Z]|F0|HV|P0|XX)[\dA-Z]{3}$/

/**
 * By SQLSTATE, or else by its class, as named in appendix A of the PostgreSQL manual. A temporary error
 * stored nothing. After an ambiguous one, the statement may have committed. All others are permanent.
 */
const sqlStateClasses: Readonly<Record<string, ErrorClass>> = {
  '08': 'ambiguous', // connection_exception
  '08001': 'temporary', // sqlclient_unable_to_establish_sqlconnection
  '08004': 'temporary', // sqlserver_rejected_establishment_of_sqlconnection
  '25006': 'temporary', // read_only_sql_transaction, as during a failover
  '25P03': 'temporary', // idle_in_transaction_session_timeout
  '25P04': 'ambiguous', // transaction_timeout
  '40': 'temporary', // transaction_rollback
  '40002': 'permanent', // transaction_integrity_constraint_violation
  '40003': 'ambiguous', // statement_completion_unknown
  '53': 'temporary', // insufficient_resources
  '55006': 'temporary', // object_in_use
  '55P03': 'temporary', // lock_not_available
  '57': 'ambiguous', // operator_intervention
  '57014': 'temporary', // query_canceled
  '57P03': 'temporary', // cannot_connect_now
  '57P04': 'permanent', // database_dropped
  '57P05': 'temporary', // idle_session_timeout
  '58': 'ambiguous', // system_error
  '72000': 'temporary', // snapshot_too_old
}

/** Errors without a SQLSTATE, by their code, or else by their name. */
const clientClasses: ReadonlyMap<string | undefined, ErrorClass> = new Map([
  ...all('temporary', [
    // Node. A container's name does not resolve until it runs.
    ...['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN'],
    // postgres.js
    ...['CONNECT_TIMEOUT', 'QUEUE_TIMEOUT'],
    ...[sequelizePoolTimeout, 'SequelizeConnectionTimedOutError'],
    // Prisma: unreachable, connect timeout, pool timeout, expired transaction, conflict, too many connections
    ...['DatabaseNotReachable', 'P1001', 'P1002', 'P2024', 'P2028', 'P2034', 'P2037'],
    'RUNTIME.TRANSACTION_TIMEOUT',
  ]),
  ...all('ambiguous', [
    ...['ECONNRESET', 'ECONNABORTED', 'EPIPE', 'ETIMEDOUT'],
    ...['EHOSTUNREACH', 'EHOSTDOWN', 'ENETUNREACH', 'ENETDOWN'],
    // postgres.js
    ...['CONNECTION_CLOSED', 'CONNECTION_DESTROYED', 'QUERY_TIMEOUT', 'CANCEL_UNANSWERED'],
    // Prisma
    ...['SocketTimeout', 'P1008', 'ConnectionClosed', 'P1017'],
  ]),
])

/** These errors differ only in their text. The first match counts. */
const messageClasses: readonly (readonly [RegExp, ErrorClass])[] = [
  // pg
  [/^timeout (expired|exceeded when trying to connect)$/, 'temporary'],
  [/^Connection terminated due to connection timeout$/, 'temporary'],
  [/^Client has encountered a connection error/, 'temporary'],
  [/^Connection terminated|^Query read timeout$/, 'ambiguous'],
  // Node
  [/^Client network socket disconnected before secure TLS/, 'temporary'],
  [/^Knex: Timeout acquiring a connection/, 'temporary'],
  // Prisma uses P2028 for this misuse too.
  [/^Transaction API error: .* on a committed transaction/, 'permanent'],
  // PgBouncer
  [/^(query_wait_timeout|client_login_timeout|no more connections allowed)/, 'temporary'],
  [/^(server login has been failing|pgbouncer cannot connect|database .* disabled)/, 'temporary'],
  [/^(client_idle_timeout|idle transaction timeout)/, 'temporary'],
  [/^(server conn crashed|server shutting down|query[ _]timeout)/, 'ambiguous'],
  // Supavisor
  [
    /^(\(\w+\) )?(max client|unable to check out|circuit breaker open|auth_query conn)/i,
    'temporary',
  ],
  // Neon
  [/^(Couldn't connect to compute|Control plane request|Failed to acquire permit)/, 'temporary'],
]

/** A pooler's errors that only a change of settings can cure. Any other may be an outage. */
const poolerRefusals: readonly RegExp[] = [
  /authentication failed|(wrong|invalid) password|login rejected|not (allowed|in .*allow_?list)/i,
  /no such (database|user)|not (be )?found|does not exist|not specified|no tenant identifier/i,
  /(SSL|TLS)( connection)?( is)? required|connection is insecure/i,
  /unsupported|prepared statement|has been disabled|exceeded .* quota/i,
]

/** The classes data_exception and PL/pgSQL's RAISE, as in a trigger. */
const aboutData = /^(22|P0)/

/** Known errors have fixed texts, whose words may occur in a payload by chance. */
const matchLengths = { known: 20, other: 8 }

/** Bounds the search through wrappers, because causes can form a cycle. */
const wrappersMax = 8

/** The fields that drivers and their wrappers put on errors. */
interface ClientError {
  readonly name?: string
  readonly message?: unknown
  readonly code?: unknown
  readonly syscall?: string
  /** The function of PostgreSQL that has raised the error. A pooler's own errors have none. */
  readonly routine?: unknown
  readonly cause?: unknown
  /** An `AggregateError` has one error for each address of the host. */
  readonly errors?: unknown
  /** Sequelize */
  readonly parent?: unknown
  /** TypeORM */
  readonly driverError?: unknown
  /** Prisma */
  readonly meta?: { readonly driverAdapterError?: { readonly cause?: unknown } }
  readonly errorCode?: unknown
  readonly kind?: unknown
  readonly originalCode?: unknown
  readonly originalMessage?: unknown
}

/** Converts the error of a SQL client, which is never passed on itself. @param values the statement's parameters */
export function postgresError(error: unknown, values: readonly unknown[] = []): NodosumError {
  if (isNodosumError(error)) return error
  const chain = chainOf(error)
  const known = chain.find((one) => classOf(one) !== undefined)
  const texts = [known ?? {}, ...chain.toReversed()].map(messageOf)
  const state = sqlStateOf(error)
  const code = state ?? codeOf(known ?? chain.at(-1) ?? {})
  const length =
    matchLengths[known === undefined || aboutData.test(state ?? '') ? 'other' : 'known']
  const reason = withoutValues(texts.find(Boolean) ?? code ?? String(error), values, length, code)
  const cause = safeCause(error, reason)
  const remedy = objectMissing.test(state ?? '') ? objectMissingRemedy : ''
  const text = `PostgreSQL: ${reason}${remedy}`
  if (state === diskFull) return new NodosumError('ERR_NODOSUM_STORE_FULL', text, { cause })
  return storeFailed(classOf(known ?? {}) ?? 'permanent', text, cause)
}

/** Creates a `STORE_FAILED` whose class depends on its cause. Programs match on the code, so that is the same. */
export function storeFailed(kind: ErrorClass, message: string, cause?: unknown): NodosumError {
  const error = new NodosumError('ERR_NODOSUM_STORE_FAILED', message, { cause })
  return Object.assign(error, { class: kind, retryable: kind === 'temporary' })
}

/** Rethrows the error of an idempotent operation, which is safe to retry even if it may have run. */
export function rethrowIdempotent(error: unknown): never {
  if (!isNodosumError(error) || error.class !== 'ambiguous') throw error
  throw storeFailed('temporary', error.message, error.cause)
}

/** Returns the SQLSTATE of a client's error or of an error that it wraps, or null. */
export function sqlStateOf(error: unknown): string | null {
  const codes = chainOf(error).map(codeOf)
  return codes.find((code) => sqlState.test(code ?? '')) ?? null
}

/** Returns an error and those that it wraps, outermost first. */
function chainOf(error: unknown): ClientError[] {
  const chain: ClientError[] = []
  for (let next = error; typeof next === 'object' && next && chain.length < wrappersMax;) {
    const one: ClientError = next
    chain.push(one)
    next =
      one.cause ?? one.parent ?? one.driverError ?? one.meta?.driverAdapterError?.cause ?? one.meta
  }
  return chain
}

/** Returns undefined for a wrapper, and for an unknown error. */
function classOf(error: ClientError): ErrorClass | undefined {
  const code = codeOf(error)
  if (poolerStates.test(code ?? '')) return poolerClassOf(error)
  if (code !== undefined && sqlState.test(code))
    return sqlStateClasses[code] ?? sqlStateClasses[code.slice(0, 2)] ?? 'permanent'
  if ([error, ...attemptsOf(error)].some(failedToConnect)) return 'temporary'
  return classOfText(messageOf(error)) ?? clientClasses.get(code ?? error.name)
}

function poolerClassOf(error: ClientError): ErrorClass {
  if (error.routine) return 'permanent'
  const message = messageOf(error)
  const isRefusal = poolerRefusals.some((pattern) => pattern.test(message))
  return classOfText(message) ?? (isRefusal ? 'permanent' : 'ambiguous')
}

function classOfText(message: string): ErrorClass | undefined {
  return messageClasses.find(([pattern]) => pattern.test(message))?.[1]
}

function failedToConnect({ syscall, code }: ClientError): boolean {
  return syscall === 'connect' && code !== 'EACCES'
}

function attemptsOf({ name, errors }: ClientError): readonly ClientError[] {
  return name === 'AggregateError' && Array.isArray(errors) ? errors : []
}

function codeOf(error: ClientError): string | undefined {
  const code = error.originalCode ?? error.code ?? error.errorCode ?? error.kind
  return typeof code === 'string' ? code : undefined
}

function messageOf(error: ClientError): string {
  // Its own message is "Operation timeout".
  if (error.name === sequelizePoolTimeout) return "Sequelize's pool has no free connection"
  const message = error.originalMessage ?? error.message
  if (typeof message !== 'string' || message === '')
    return attemptsOf(error).map(messageOf).join(', ')
  // Knex and Prisma put the statement or the call before the driver's message.
  return message.replace(
    /^\s*(WITH|SELECT|INSERT|UPDATE|DELETE|DO)\s.* - |^\s*Invalid `.*\n\n/s,
    '',
  )
}

function all(kind: ErrorClass, codes: readonly string[]): [string, ErrorClass][] {
  return codes.map((code) => [code, kind])
}

/** The SQLSTATE of a statement that has waited too long for another transaction's lock. */
export const lockTimeoutState = '55P03'
export const readOnlyState = '25006'
