/** Exit codes by kind of failure, following sysexits.h. */
export const exitCodes = {
  /** The command ran, but its check or operation failed. */
  failed: 1,
  /** Invalid arguments or flags. */
  usage: 64,
  /** No node is reachable. */
  unavailable: 69,
  /** A bug in the CLI. */
  internal: 70,
  /** The operation timed out. */
  deadline: 75,
  permission: 77,
  /** The configuration is invalid. */
  config: 78,
} as const

/** An expected error. The CLI prints its message and exits with the code for its kind. */
export class Failure extends Error {
  readonly kind: keyof typeof exitCodes
  /** The Nodosum error code, if any, such as `ERR_NODOSUM_PEER_UNKNOWN`. */
  readonly code: string | null

  constructor(
    kind: keyof typeof exitCodes,
    message: string,
    options: { readonly code?: string | null; readonly cause?: unknown } = {},
  ) {
    super(message, { cause: options.cause })
    this.name = 'Failure'
    this.kind = kind
    this.code = options.code ?? null
  }
}

const kindOfCode: Readonly<Record<string, Failure['kind']>> = {
  ERR_NODOSUM_CONFIG_INVALID: 'config',
  ERR_NODOSUM_CLUSTER_MISMATCH: 'config',
  ERR_NODOSUM_PEER_UNKNOWN: 'usage',
  ERR_NODOSUM_REQUEST_TIMEOUT: 'deadline',
}

/** Converts an error of the library. Any other error is a bug, and is thrown again. */
export function failureOf(error: unknown): Failure {
  if (error instanceof Failure) return error
  const { code, message, name, class: errorClass } = Object(error) as Record<string, string>
  if (name === 'TimeoutError' || name === 'AbortError')
    return new Failure('deadline', 'The node did not respond in time', { cause: error })
  if (typeof code !== 'string' || !code.startsWith('ERR_NODOSUM_')) throw error
  const kind = kindOfCode[code] ?? (errorClass === 'security' ? 'permission' : 'unavailable')
  // An error in the options lists its problems on indented lines.
  const text = String(message)
    .replace(/^The options.*\n +- /, '')
    .replaceAll(/\n +- /g, '; ')
  return new Failure(kind, text, { code, cause: error })
}
