import pg from 'pg'
import { Failure } from '../failure.ts'
import { printNotice } from '../output.ts'
import { DatabaseTls, lacksTls } from './database-tls.ts'
import type { DatabaseSettings } from './settings.ts'

const connectTimeoutMs = 10_000
/** Servers and poolers word their demand for TLS differently, and some proxies only hang up. */
const demandsTls = /ssl|tls|encryption|insecure|ECONNRESET|terminated unexpectedly/i

interface Connected {
  readonly pool: pg.Pool
  /** The name of the database. */
  readonly name: string
}

/**
 * No message quotes the URL, because it contains the password.
 *
 * @param max the most connections of the pool
 */
export async function openPool(settings: DatabaseSettings, max = 3): Promise<Connected> {
  if (settings.problem !== undefined) throw new Failure('config', settings.problem)
  checkUrl(settings.url)
  const tls = new DatabaseTls(settings)
  try {
    return await (tls.mode === undefined
      ? negotiate(tls, max)
      : connect(tls.poolConfig(tls.mode), max))
  } catch (error) {
    if (error instanceof Failure) throw error
    const { code = '', message } = error as NodeJS.ErrnoException
    // Node's advice names a flag of its own, which is not one of the CLI.
    const reason = message.replace(/; if the root CA.*/, '') || code
    const remedy = tls.remedy(error as Error)
    throw new Failure(
      code.startsWith('28') ? 'permission' : 'unavailable',
      `Cannot connect to ${settings.source}: ${reason}${remedy === null ? '' : `. ${remedy}`}`,
    )
  }
}

function checkUrl(url: string): void {
  // After an unescaped / ? or #, the driver would take parts of the password for the host or the database.
  if (
    !/^postgres(ql)?:\/\//i.test(url) ||
    /^\w+:\/\/[^:@/?#]*:[^/?#]*[/?#](?!.*[?&]\w+=[^&]*@).*@/.test(url)
  )
    throw new Failure(
      'unavailable',
      'DATABASE_URL is not a valid PostgreSQL URL. It starts with postgres://, and special characters in its password are percent-encoded',
    )
}

/** Starts without TLS, as the driver does for the nodes, so a second attempt is never the weaker one. */
async function negotiate(tls: DatabaseTls, max: number): Promise<Connected> {
  try {
    const connected = await connect(tls.poolConfig('disable'), max)
    if (tls.isPresumed)
      printNotice(
        `The database connection is not encrypted. Set ${tls.spell('sslmode=verify-full')}`,
      )
    return connected
  } catch (refusal) {
    if (!demandsTls.test((refusal as Error).message)) throw refusal
    return await connect(tls.poolConfig('verify-full'), max).catch((error: Error) => {
      throw lacksTls(error.message) ? refusal : error
    })
  }
}

async function connect(config: pg.PoolConfig, max: number): Promise<Connected> {
  const pool = new pg.Pool({
    ...config,
    connectionTimeoutMillis: connectTimeoutMs,
    fallback_application_name: 'nodosum-cli',
    max,
  })
  // The next statement reports a connection that broke while it was idle.
  pool.on('error', () => undefined)
  try {
    return { pool, name: (await pool.query('SELECT current_database() AS name')).rows[0].name }
  } catch (error) {
    await pool.end()
    throw error
  }
}
