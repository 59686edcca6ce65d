import { redactLocation, redactSecrets, variableProblem } from '@nodosum/kernel/internal'
import { Failure } from './failure.ts'

/** The flags that select an admin port and its credentials. */
export interface AccessFlags {
  readonly url?: string
  readonly tokenFile?: string
  readonly certFile?: string
  readonly keyFile?: string
  readonly caFile?: string
}

/** The address of an admin port, and the credentials to present to it. */
export interface Access {
  readonly url: URL
  /** True if no address was given. The client then also tries the next few ports. */
  readonly isAutoDiscovered: boolean
  /** True if `--url` or `NODOSUM_URL` gave the address. */
  readonly isNamed?: boolean
  readonly token: string | null
  /** PEM text for mutual TLS, used if the admin port has the `admin.clients` option. */
  readonly cert: string | undefined
  readonly key: string | undefined
  readonly ca: string | undefined
}

const portDefault = 6_970

/**
 * Resolves the address and credentials from flags, then from environment variables. The variables that
 * configure a node are read too, so the CLI needs no flags in a node's environment.
 */
export async function resolveAccess(
  flags: AccessFlags,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<Access> {
  const set = (name: string): string | undefined => {
    const text = environment[name]?.trim() || undefined
    const isToken = name.includes('TOKEN') && !name.endsWith('_FILE')
    const problem = variableProblem(text ?? '', isToken ? 'password' : 'plain')
    if (problem !== undefined) throw new Failure('config', `${name}: ${problem}`)
    return text
  }
  const named = flags.url ?? set('NODOSUM_URL')
  const host = set('NODOSUM_ADMIN__HOST')
  const port = set('NODOSUM_ADMIN__PORT')
  const tokenFile =
    flags.tokenFile ??
    set('NODOSUM_TOKEN_FILE') ??
    set('NODOSUM_ADMIN__TOKENS__OPERATE_FILE') ??
    set('NODOSUM_ADMIN__TOKENS__JOBS_FILE') ??
    set('NODOSUM_ADMIN__TOKENS__READ_FILE')
  const token =
    flags.tokenFile === undefined
      ? (set('NODOSUM_TOKEN') ??
        set('NODOSUM_ADMIN__TOKENS__OPERATE') ??
        set('NODOSUM_ADMIN__TOKENS__JOBS') ??
        set('NODOSUM_ADMIN__TOKENS__READ'))
      : undefined
  const ca = await textOf(flags.caFile)
  // Node.js would trust the public CAs instead.
  if (ca === '') throw new Failure('config', `${flags.caFile}: the CA file is empty`)
  return {
    url: urlOf(named ?? `http://${reachable(host)}:${port ?? portDefault}`),
    isAutoDiscovered: named === undefined && port === undefined,
    isNamed: named !== undefined,
    token: token ?? (tokenFile === undefined ? null : await textOf(tokenFile)),
    cert: await textOf(flags.certFile),
    key: await textOf(flags.keyFile),
    ca,
  }
}

/** Maps a wildcard bind address to loopback. */
function reachable(host = '127.0.0.1'): string {
  if (host === '0.0.0.0') return '127.0.0.1'
  if (host === '::') return '[::1]'
  return host.includes(':') ? `[${host}]` : host
}

function urlOf(text: string): URL {
  // Accept an address without a scheme, as browsers display it.
  const full = /^https?:\/\//i.test(text) ? text : `http://${text}`
  // A secret or a database URL would become a host name, and be sent to the resolver.
  const isSecret = full !== text && /^[\w+/=-]+$|:\/\//.test(text) && redactSecrets(text) !== text
  if (isSecret || !URL.canParse(full)) {
    throw new Failure(
      'usage',
      // Do not quote a URL that may contain a password or token.
      `${/[@?#]/.test(text) ? 'The address' : text} is not a valid URL; expected something like http://127.0.0.1:6970`,
    )
  }
  const url = new URL(full)
  if (!url.pathname.endsWith('/')) url.pathname += '/'
  return url
}

async function textOf(file: string): Promise<string>
async function textOf(file: string | undefined): Promise<string | undefined>
async function textOf(file: string | undefined): Promise<string | undefined> {
  if (file === undefined) return undefined
  // Imported lazily: it is slow to load, and most commands read no file.
  const { decodeText, readSmallFile } = await import('@nodosum/kernel/node/internal')
  let bytes: Buffer
  try {
    bytes = await readSmallFile(file)
  } catch (error) {
    throw new Failure(
      'config',
      redactLocation(`Cannot read ${file}: ${(error as Error).message}`, file),
    )
  }
  const { text, problem } = decodeText(bytes)
  if (problem !== null) throw new Failure('config', `${file}: ${problem}`)
  return text.trim()
}
