import { createRequire } from 'node:module'
import { join } from 'node:path'
import { Failure } from '../failure.ts'
import { type Session, SessionServer } from './session-server.ts'

const library = '@electric-sql/pglite'
const host = '127.0.0.1'

interface Library {
  readonly PGlite: { create(): Promise<Session & { close(): Promise<void> }> }
}

export interface EmbeddedPostgres {
  /** The variables from which PostgreSQL clients take their connection. */
  readonly variables: { readonly DATABASE_URL: string } & Readonly<Record<string, string>>
  close(): Promise<void>
}

/**
 * Starts an empty database in memory.
 *
 * @param folder the program's folder. PGlite is resolved from there, because under npx the CLI is elsewhere
 */
export async function startPostgres(
  folder: string,
  warn: (text: string) => void,
): Promise<EmbeddedPostgres> {
  const database = await load(folder).PGlite.create()
  const server = new SessionServer(database, () =>
    warn(
      'A long transaction is blocking the embedded PostgreSQL, which runs one at a time. Inside a transaction, do not wait for a query on another connection.',
    ),
  )
  const port = await server.listen(host)
  return {
    variables: {
      DATABASE_URL: `postgres://postgres@${host}:${port}/postgres`,
      PGHOST: host,
      PGPORT: String(port),
      PGUSER: 'postgres',
      PGDATABASE: 'postgres',
      PGSSLMODE: 'disable',
    },
    close: async () => {
      await server.close()
      await database.close()
    },
  }
}

function load(folder: string): Library {
  try {
    return createRequire(join(folder, 'package.json'))(library) as Library
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'MODULE_NOT_FOUND') throw cause
    const message = `--postgres requires PGlite in your project: npm install --save-dev ${library}`
    throw new Failure('usage', message, { cause })
  }
}
