import { commentProblem, expansionProblem } from '@nodosum/kernel/internal'

export const ways = ['port', 'client', 'database'] as const

/** The flags that select a cluster without an admin port. */
export interface ClusterFlags {
  readonly via?: (typeof ways)[number]
  readonly cluster?: string
  readonly schema?: string
  readonly seeds?: string
  readonly member?: string
}

export interface DatabaseSettings {
  /** The variable that names the database. */
  readonly source: 'DATABASE_URL' | 'PGHOST'
  readonly url: string
  /** Applies if the URL has no TLS parameter. */
  readonly sslMode: string | undefined
  /** Shell syntax in one of the variables. They are the app's, so only a command that needs the database fails. */
  readonly problem?: string | undefined
}

export interface ClusterSettings extends Omit<ClusterFlags, 'cluster'> {
  readonly cluster: string | undefined
  readonly postgres: DatabaseSettings | undefined
  readonly hasSecret: boolean
  readonly hasDiscovery: boolean
  /** The variables of the client. A node's others, such as its profile and audit file, must not apply to it. */
  readonly variables: Readonly<Record<string, string | undefined>>
}

export function clusterSettings(
  flags: ClusterFlags,
  environment: NodeJS.ProcessEnv,
): ClusterSettings {
  const matching = (pattern: RegExp) =>
    Object.entries(environment).filter(([name, value]) => pattern.test(name) && value?.trim())
  const secret = matching(/^NODOSUM_SECRET(_FILE)?$/)
  const discovery =
    flags.seeds === undefined
      ? matching(/^NODOSUM_DISCOVERY(_|$)/)
      : [['NODOSUM_DISCOVERY__SEEDS', flags.seeds] as const]
  return {
    ...flags,
    cluster: flags.cluster ?? (environment.NODOSUM_CLUSTER?.trim() || undefined),
    postgres: databaseSettings(environment),
    hasSecret: secret.length > 0,
    hasDiscovery: discovery.length > 0,
    variables: Object.fromEntries([...secret, ...discovery, ...matching(/^NODOSUM_LISTEN__HOST$/)]),
  }
}

function databaseSettings(environment: NodeJS.ProcessEnv): DatabaseSettings | undefined {
  const { DATABASE_URL, PGHOST, PGDATABASE = '', PGSSLMODE } = environment
  // `allow` starts without TLS, as a missing mode does.
  const sslMode = PGSSLMODE === 'allow' ? undefined : PGSSLMODE || undefined
  // `docker run --env-file` keeps quotes.
  const url = DATABASE_URL?.trim().replace(/^(["'])(.*)\1$/s, '$2')
  if (url) {
    const problem = firstProblem({ DATABASE_URL: url, PGSSLMODE })
    return { source: 'DATABASE_URL', url, sslMode, problem }
  }
  if (!PGHOST) return undefined
  const query = new URLSearchParams(sslMode && { sslmode: sslMode })
  const read: NodeJS.ProcessEnv = { PGDATABASE, PGSSLMODE }
  for (const name of 'host port user password sslrootcert sslcert sslkey channel_binding'.split(
    ' ',
  )) {
    const variable = `PG${name.replace('_', '').toUpperCase()}`
    const value = environment[variable]
    read[variable] = value
    if (value) query.set(name, value)
  }
  const built = `postgres:///${encodeURI(PGDATABASE)}?${query}`
  return { source: 'PGHOST', url: built, sslMode, problem: firstProblem(read) }
}

function firstProblem(variables: NodeJS.ProcessEnv): string | undefined {
  for (const [name, text = ''] of Object.entries(variables)) {
    const kind = name === 'PGPASSWORD' ? 'password' : 'plain'
    const problem = commentProblem(text, kind) ?? expansionProblem(text, kind)
    if (problem !== undefined) return `${name}: ${problem}`
  }
  return undefined
}

/** Whether the database alone can serve this route of the admin API. */
export function isStoreRoute(path: string): boolean {
  return /^\/api\/v1\/(job|queues|dead-letters|schedules|stored-schedules)/.test(path)
}
