/** The ordinary day with real processes. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { NodeOptions } from 'nodosum'
import type { Finding, Judge } from './judge.ts'
import { createLedger, readLedger } from './ledger.ts'
import { type Day, Operator } from './operator.ts'
import { everyday, type Profile } from './profile.ts'
import { RealPlatform, type RealProcess } from './real-platform.ts'
import type { LedgerRow } from './records.ts'
import { onLoopback, type Site } from './sites.ts'

export interface DayResult extends Pick<Judge, 'counts' | 'recoveries' | 'startDelaysMs'> {
  readonly findings: readonly Finding[]
  /** Has the journal. It is kept only if there are findings. */
  readonly directory: string
}

interface Setup<Where extends Site> {
  readonly profile: Profile
  /** Options for all nodes, beside those of the site. */
  readonly options: Partial<NodeOptions>
  openSite(cleanup: AsyncDisposableStack, directory: string): Promise<Where>
}

/** A day with a site and traffic of its own, and with a script of faults in place of the seeded events. */
export interface Preset<Where extends Site> extends Setup<Where> {
  readonly replicas: number
  injectFaults(stage: Stage<Where>): Promise<void>
}

export interface Stage<Where extends Site = Site> {
  readonly site: Where
  readonly platform: RealPlatform
  readonly operator: Operator<RealProcess>
}

const pollMs = 250

export function runRealDay(day: Day, options: Partial<NodeOptions> = {}): Promise<DayResult> {
  const setup = { profile: everyday, options, openSite: onLoopback }
  return runOnStage(setup, ({ operator }) => operator.run(day))
}

export function runPreset<Where extends Site>(preset: Preset<Where>): Promise<DayResult> {
  return runOnStage(preset, async (stage) => {
    const { site, platform, operator } = stage
    await operator.start(preset.replicas)
    await platform.awaitRecovery('the start')
    await preset.injectFaults(stage)
    await operator.finish()
    // A killed caller may have stored work whose outcome it never recorded.
    if (platform.count('killed') > 0)
      platform.record('operator', { type: 'left', count: await awaitEmptyStore(stage) })
    const rows = await site.database?.pool.query<LedgerRow>(readLedger)
    for (const row of rows?.rows ?? []) platform.record('database', { type: 'row', ...row })
  })
}

/** Resolves with the number of jobs and broadcasts that are left. */
async function awaitEmptyStore(stage: Stage): Promise<number> {
  const endMs = performance.now() + stage.platform.profile.settleMsMax
  for (;;) {
    const count = await countStored(stage)
    if (count === 0 || performance.now() > endMs) return count
    await stage.platform.sleep(pollMs)
  }
}

async function countStored({ site, operator }: Stage): Promise<number> {
  if (site.database !== undefined)
    return (await site.database.pool.query('SELECT FROM nodosum.messages')).rows.length
  const counts = await Promise.all(operator.replicas.map((one) => one.countStored()))
  return counts.reduce((sum, count) => sum + count, 0)
}

async function runOnStage<Where extends Site>(
  setup: Setup<Where>,
  play: (stage: Stage<Where>) => Promise<void>,
): Promise<DayResult> {
  await using cleanup = new AsyncDisposableStack()
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-day-'))
  let findings: readonly Finding[] = []
  // This runs last, when no process writes to the directory any more.
  cleanup.defer(() => {
    if (findings.length === 0) rmSync(directory, { recursive: true })
  })
  const site = await setup.openSite(cleanup, directory)
  await site.database?.pool.query(
    `CREATE TABLE carts (key text PRIMARY KEY, count integer); ${createLedger}`,
  )
  const platform = cleanup.use(new RealPlatform(directory, site, setup.profile, setup.options))
  await play({ site, platform, operator: new Operator(platform) }).catch((error: unknown) =>
    platform.record('operator', { type: 'crashed', text: String(error) }),
  )
  const judge = platform.updatedJudge()
  findings = judge.verdict(Date.now())
  const { counts, recoveries, startDelaysMs } = judge
  return { counts, recoveries, startDelaysMs, findings, directory }
}
