import { formatHostPort, type StoreSource } from '@nodosum/kernel'
import { postgresStore } from '@nodosum/store'
import { PostgresSurvey } from '@nodosum/store/internal'
import pg from 'pg'
import { Failure } from '../failure.ts'
import { printNotice } from '../output.ts'
import { didYouMean } from '../suggestion.ts'
import type { ClusterSettings } from './settings.ts'

const connectTimeoutMs = 10_000
/** A running node renews its row much more often. */
const rowAgeMaxMs = 60_000
const seedNodesMax = 8

/** One cluster's part of the database at `DATABASE_URL`. */
export interface Database {
  readonly cluster: string
  readonly store: StoreSource
  /** Returns the addresses of some running members. */
  seeds(): Promise<string[]>
  schedules(): Promise<string[]>
  hasSealedJobs(): Promise<boolean>
  close(): Promise<void>
}

/** Finds the schema and the cluster. No message quotes the URL, because it contains the password. */
export async function openDatabase(url: string, settings: ClusterSettings): Promise<Database> {
  const pool = createPool(url)
  try {
    const name = await connect(pool)
    const survey = new PostgresSurvey(pool)
    const schema = chooseSchema(await survey.schemas(), settings.schema, name)
    const cluster = chooseCluster(await survey.clusters(schema), settings.cluster, name)
    const store = postgresStore(pool, { schema })
    return {
      cluster,
      store,
      seeds: () => readSeeds(store, cluster),
      schedules: () => survey.schedules(schema, cluster),
      hasSealedJobs: () => survey.hasSealedJobs(schema, cluster),
      close: () => pool.end(),
    }
  } catch (error) {
    await pool.end()
    throw error
  }
}

function createPool(url: string): pg.Pool {
  // After an unescaped / ? or #, the driver would take parts of the password for the host or the database.
  if (
    !/^postgres(ql)?:\/\//i.test(url) ||
    /^\w+:\/\/[^:@/?#]*:[^/?#]*[/?#](?!.*[?&]\w+=[^&]*@).*@/.test(url)
  )
    throw new Failure(
      'unavailable',
      'DATABASE_URL is not a valid PostgreSQL URL. It starts with postgres://, and special characters in its password are percent-encoded',
    )
  const pool = new pg.Pool({
    connectionString: url,
    connectionTimeoutMillis: connectTimeoutMs,
    fallback_application_name: 'nodosum-cli',
    max: 3,
  })
  // The next statement reports a connection that broke while it was idle.
  return pool.on('error', () => undefined)
}

/** Resolves with the database's name. */
async function connect(pool: pg.Pool): Promise<string> {
  try {
    return (await pool.query('SELECT current_database() AS name')).rows[0].name
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException
    const hint = /ssl|certificate|encryption/i.test(message)
      ? '. Check sslmode and sslrootcert in the URL'
      : ''
    const kind = code.startsWith('28') ? 'permission' : 'unavailable'
    throw new Failure(kind, `Cannot connect to DATABASE_URL: ${message || code}${hint}`)
  }
}

function chooseSchema(found: string[], named: string | undefined, database: string): string {
  if (found.length === 0)
    throw new Failure(
      'unavailable',
      `The database ${database} has no current Nodosum tables, and the CLI creates none. Check DATABASE_URL, or start a node first`,
    )
  const schema = named ?? (found.length === 1 ? found[0] : undefined)
  if (schema !== undefined && found.includes(schema)) return schema
  throw new Failure('usage', `Pass --schema with one of these: ${found.join(', ')}`)
}

function chooseCluster(found: string[], named: string | undefined, database: string): string {
  if (found.length === 0) {
    printNotice(`The database ${database} has no nodes, jobs or schedules of any cluster`)
    // Any name gives the same empty results.
    return named ?? 'unknown'
  }
  const cluster = named ?? (found.length === 1 ? found[0] : undefined)
  if (cluster !== undefined && found.includes(cluster)) return cluster
  const problem =
    cluster === undefined
      ? 'several clusters.'
      : `nothing of the cluster ${cluster}.${didYouMean(cluster, found)}`
  throw new Failure(
    'usage',
    `The database ${database} has ${problem} Pass --cluster with one of these: ${found.join(', ')}`,
  )
}

async function readSeeds(store: StoreSource, cluster: string): Promise<string[]> {
  const registry = store.openRegistry?.({ cluster })
  try {
    return ((await registry?.list(seedNodesMax)) ?? [])
      .filter(({ isMember, ageMs }) => isMember && ageMs < rowAgeMaxMs)
      .flatMap(({ hosts, port }) => hosts.map((host) => formatHostPort({ host, port })))
  } finally {
    await registry?.close()
  }
}
