/** A process of the ordinary day, with `NODOSUM_SECRET` and usually `DATABASE_URL`: `day-process.ts <settings as JSON>`. */
import { setTimeout as sleep } from 'node:timers/promises'
import { postgresStore } from '@nodosum/store'
import { closeOnSignals, createNode, type NodeOptions } from 'nodosum'
import pg from 'pg'
import { answerParent } from '../child.ts'
import { dispatch, type OrderOf } from '../orders.ts'
import { SharedJournal } from '../shared-journal.ts'
import { App, type Burst, type Host } from './app.ts'
import { atomicBroadcasts, registers, singleton, views } from './features.ts'
import { type Breakpoint, Ledger } from './ledger.ts'
import type { Profile } from './profile.ts'
import type { Fact } from './records.ts'

export interface DaySettings {
  readonly name: string
  /** A stranger has another secret, so its start must fail. */
  readonly role: 'replica' | 'script' | 'stranger'
  readonly version: number
  readonly journalFile: string
  readonly profile: Profile
  /** The options that depend on the site and the preset. */
  readonly options: Partial<NodeOptions>
}

export type DayOrder = OrderOf<typeof commands>

const settings = JSON.parse(process.argv[2] ?? '{}') as DaySettings
const { name, role, version, profile } = settings
const { DATABASE_URL } = process.env
const journal = new SharedJournal<Fact>(settings.journalFile)
// A pool connects on first use, which a site without a database never makes.
const pool = new pg.Pool({ connectionString: DATABASE_URL })
const host: Host = {
  name,
  version,
  profile,
  random: Math.random,
  sleep: (ms, signal) => sleep(ms, undefined, { signal }),
  record: (fact) =>
    journal.append(
      name,
      role === 'stranger' ? { type: 'crashed', text: 'it worked with another secret' } : fact,
    ),
  load: async (key) =>
    (await pool.query('SELECT count FROM carts WHERE key = $1', [key])).rows[0]?.count ?? 0,
  save: async (key, count) => {
    await pool.query(
      'INSERT INTO carts VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET count = $2',
      [key, count],
    )
  },
}
const ledger = profile.kinds.includes('order') ? new Ledger(host, pool) : null
const app = new App(host, [
  registers(host),
  views(host),
  ...(profile.hasSingleton ? [singleton(host)] : []),
  ...(profile.kinds.includes('atomic broadcast')
    ? [atomicBroadcasts(host, settings.options.nodeId)]
    : []),
  ...(ledger === null ? [] : [ledger]),
])
const startedMs = performance.now()
const node = await createNode(
  {
    cluster: 'shop',
    client: role === 'script',
    ...(DATABASE_URL && { store: postgresStore(pool) }),
    applications: app.applications(),
    ...settings.options,
  },
  { env: process.env },
).catch((error: unknown) => {
  if (role !== 'stranger') throw error
  return new Promise<never>(() => answerParent(async () => undefined, String(error)))
})
host.record({ type: 'joined', tookMs: Math.round(performance.now() - startedMs) })
app.joined(node)

if (role === 'replica') {
  // `closeOnSignals` does not pass on the report of its drain.
  const drain = node.drain.bind(node)
  node.drain = async (options) => {
    const report = await drain(options)
    const { complete, ...rest } = report
    journal.append(name, { type: 'drained', complete, text: JSON.stringify(rest) })
    return report
  }
  closeOnSignals(node)
  await app.serve()
}

const commands = {
  'end-traffic': () => app.endTraffic(),
  burst: ({ burst }: { burst: Burst }) => app.burst(burst),
  'run-script': ({ last }: { last: Burst }) => app.runScript(last).then(() => pool.end()),
  break: ({ at }: { at: Breakpoint }) => ledger?.breakAt(at),
  proceed: () => ledger?.proceed(),
  'count-stored': () => node.metrics().stored?.pending ?? 0,
}
answerParent(dispatch(commands), import.meta.resolve('nodosum'))
