import { type AdminConnection, connectToStore } from 'nodosum/internal'
import { Failure } from '../failure.ts'
import { printNotice } from '../output.ts'
import type { Database } from './database.ts'
import { isStoreRoute } from './settings.ts'

/** What an operator would otherwise assume wrongly after a request has succeeded. */
const notices: readonly (readonly [route: RegExp, text: string])[] = [
  [
    /\/v1\/schedules$/,
    'Read from the database, which cannot tell which nodes still declare a schedule, and lacks the schedules of clusters with voters',
  ],
  [/\/trigger$/, 'The tick waits for a running node that declares the schedule'],
  [/\/queues\/.*\/pause$/, 'No node was asked to confirm. Running nodes obey at their next poll'],
]

export function needsNode(): Failure {
  return new Failure(
    'unavailable',
    'This command needs a connection to a node: the database alone serves only jobs, dead-letters and schedules. Set NODOSUM_SECRET, or pass the --url of an admin port',
  )
}

/** Serves the admin API from the database, and says what that leaves out. */
export async function openStoreConnection(database: Database): Promise<AdminConnection> {
  const { store, cluster } = database
  const [schedules, isSealed] = await Promise.all([database.schedules(), database.hasSealedJobs()])
  if (isSealed)
    printNotice(
      'Some jobs are encrypted with payloadKeys. Their methods, payloads and errors need a running node and NODOSUM_SECRET',
    )
  const connection = await connectToStore(store, { cluster, schedules })
  const fetch = async (request: Request): Promise<Response> => {
    const { pathname } = new URL(request.url)
    if (!isStoreRoute(pathname)) throw needsNode()
    const filter = isSealed ? await sealedFilterOf(request) : undefined
    if (filter !== undefined)
      throw new Failure(
        'unavailable',
        `${filter} cannot match encrypted jobs without a running node`,
      )
    const response = await connection.fetch(request)
    for (const [route, text] of notices) if (response.ok && route.test(pathname)) printNotice(text)
    const text = (await response.text())
      .replaceAll(`"${connection.nodeId}"`, '"database"')
      .replaceAll(/"message":"nodosum-sealed-[^"\\]*"/g, '"message":"(encrypted)"')
    return new Response(response.ok ? text : withoutWorkers(text), response)
  }
  return { ...connection, nodeId: 'database', fetch }
}

/** The API explains an unknown name by the running nodes, of which this process knows nothing. */
function withoutWorkers(problem: string): string {
  return problem
    .replace(
      /jobs\.\w+\([\w, ]*\): no worker has ([\w.-]+); check the name/,
      'The database has no jobs or dead letters of $1. Check the name, or set NODOSUM_SECRET so that the workers can confirm it',
    )
    .replace('No live node declares the schedule', 'The database has no schedule')
}

/** Names a filter of the request that needs the encrypted part of a job. */
async function sealedFilterOf(request: Request): Promise<string | undefined> {
  const { pathname, searchParams } = new URL(request.url)
  if (/\/(pause|resume|job-by-id|stored-schedules|stored-schedules\/run)$/.test(pathname))
    return undefined
  if (/\/(job-events|children)$/.test(pathname)) return 'This command'
  if (/\/job-(groups|holds)$/.test(pathname)) return 'A count by group'
  const body = JSON.parse((await request.clone().text()) || '{}')
  const flags = {
    method: '--method',
    group: '--group',
    scheduleId: '--schedule',
    ...(!pathname.endsWith('/job-search') && { id: '--id' }),
  }
  return Object.entries(flags).find(([name]) => searchParams.has(name) || name in body)?.[1]
}
