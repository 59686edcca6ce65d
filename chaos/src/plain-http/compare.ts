import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { freePorts } from '../../../tools/test-support/src/free-ports.ts'
import { compileCache, ProcessHarness } from '../process-harness.ts'
import type { AppOrder, AppSettings, Subject } from './app-process.ts'
import { serverCount } from './apps.ts'
import type { RouteResult } from './offer-calls.ts'

export interface Comparison extends Readonly<Record<Subject, RouteResult>> {
  /** The app and its route. */
  readonly name: string
  /** The events that the nodes have logged as warnings. */
  readonly warnings: readonly string[]
}

/** The part of the calls by which two runs of the same subject differ. */
const noise = 0.01

export function failuresOf({ failed }: RouteResult): number {
  return Object.values(failed).reduce((sum, count) => sum + count, 0)
}

export function problemsOf({ name, nodosum, http }: Comparison): string[] {
  const [ours, theirs] = [failuresOf(nodosum), failuresOf(http)]
  const allowed = theirs === 0 ? 0 : theirs + noise * http.calls
  return ours <= allowed ? [] : [`${name}: ${ours} calls failed, and ${theirs} over plain HTTP`]
}

/** Runs an app on Nodosum and as plain HTTP routes, at the same time and with the same calls. */
export async function compare(app: string, seconds: number): Promise<Comparison[]> {
  await using harness = new ProcessHarness<AppOrder>(join(import.meta.dirname, 'app-process.ts'))
  const secret = randomBytes(32).toString('base64')
  const subjects = ['nodosum', 'http'] as const
  const free = await freePorts(subjects.length * (serverCount + 1))
  for (const subject of subjects) {
    const ports = free.splice(0, serverCount + 1)
    for (const index of ports.keys()) {
      const settings: AppSettings = { app, subject, index, ports, secret }
      harness.spawn(`${subject}-${index}`, [settings], { env: compileCache })
    }
  }
  await harness.ready()
  const answers = await harness.askAll({ order: 'run', startMs: Date.now() + 500, seconds })
  const [ours = {}, theirs = {}] = answers.filter(Boolean) as Record<string, RouteResult>[]
  const warnings = [...new Set((await harness.askAll({ order: 'warnings' })).flat() as string[])]
  return Object.entries(ours).map(([route, nodosum]) => ({
    name: `${app}/${route}`,
    nodosum,
    http: theirs[route] as RouteResult,
    warnings,
  }))
}
