import type { StoreSource } from '@nodosum/kernel'
import { formatHostPort } from '@nodosum/kernel/internal'
import { postgresStore } from '@nodosum/store'
import { PostgresSurvey } from '@nodosum/store/internal'
import { Failure } from '../failure.ts'
import { printNotice } from '../output.ts'
import { didYouMean } from '../suggestion.ts'
import { openPool } from './database-pool.ts'
import type { ClusterSettings, DatabaseSettings } from './settings.ts'

/** A running node renews its row much more often. */
const rowAgeMaxMs = 60_000
const seedNodesMax = 8

/** Begins the name of the schema that `nodosum load-test --postgres` has while it runs. */
export const loadTestSchemaPrefix = 'nodosum_load_test_'

/** One cluster's part of the database. */
export interface Database {
  readonly cluster: string
  readonly store: StoreSource
  /** Returns the addresses of some running members. */
  seeds(): Promise<string[]>
  schedules(): Promise<string[]>
  hasSealedJobs(): Promise<boolean>
  close(): Promise<void>
}

/** Finds the schema and the cluster. */
export async function openDatabase(
  database: DatabaseSettings,
  settings: ClusterSettings,
): Promise<Database> {
  const { pool, name } = await openPool(database)
  try {
    const survey = new PostgresSurvey(pool)
    const schema = chooseSchema(await survey.schemas(), settings.schema, name)
    const clusters = await findClusters(survey, schema, settings.cluster)
    const cluster = chooseCluster(clusters, settings.cluster, name)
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

function chooseSchema(found: string[], named: string | undefined, database: string): string {
  if (found.length === 0)
    throw new Failure(
      'unavailable',
      `The database "${database}" has no current Nodosum tables, and the CLI creates none. Check DATABASE_URL or PGDATABASE, or start a node first`,
    )
  // A load test beside the user's cluster must not make the operators' commands ambiguous.
  const lasting = found.filter((name) => !name.startsWith(loadTestSchemaPrefix))
  const schema = named ?? (lasting.length === 1 ? lasting[0] : undefined)
  if (schema !== undefined && found.includes(schema)) return schema
  throw new Failure('usage', `Pass --schema with one of these: ${found.join(', ')}`)
}

/** A cluster without nodes or jobs counts only as a last resort, or each former name would need `--cluster` for ever. */
async function findClusters(
  survey: PostgresSurvey,
  schema: string,
  named: string | undefined,
): Promise<string[]> {
  const active = await survey.clusters(schema)
  if (named === undefined ? active.length > 0 : active.includes(named)) return active
  return [...new Set([...active, ...(await survey.knownClusters(schema))])]
}

function chooseCluster(found: string[], named: string | undefined, database: string): string {
  if (found.length === 0) {
    printNotice(`The database "${database}" has no nodes, jobs or schedules of any cluster`)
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
    `The database "${database}" has ${problem} Pass --cluster with one of these: ${found.join(', ')}`,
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
