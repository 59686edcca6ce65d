import { setTimeout as sleep } from 'node:timers/promises'
import type { Breakpoint } from './ledger.ts'
import { crash, suffer } from './outages.ts'
import type { Stage } from './real-day.ts'
import type { RealProcess } from './real-platform.ts'
import type { DatabaseSite } from './sites.ts'

/** @param outageMs long enough for a lease to expire, and for another process to take over */
type Fault = (stage: Stage<DatabaseSite>, outageMs: number) => Promise<void>

/** Resolves with the first replica to reach the breakpoint. The others go on. */
async function firstAt(at: Breakpoint, { operator, platform }: Stage): Promise<RealProcess> {
  const reached: RealProcess[] = []
  for (const replica of operator.replicas)
    replica.breakAt(at).then(
      () => reached.push(replica),
      // The command fails when a replica exits without having reached the breakpoint.
      () => undefined,
    )
  await platform.until(`a replica reached "${at}"`, () => reached.length > 0)
  const first = reached[0] as RealProcess
  await Promise.all(operator.replicas.filter((one) => one !== first).map((one) => one.proceed()))
  return first
}

function killAt(at: Breakpoint): Fault {
  return async (stage) => await stage.operator.kill([await firstAt(at, stage)])
}

function freezeAt(at: Breakpoint): Fault {
  return async (stage, outageMs) => {
    const replica = await firstAt(at, stage)
    stage.platform.record(replica.name, { type: 'frozen' })
    replica.pause()
    await sleep(outageMs)
    replica.resume()
    await replica.proceed()
  }
}

export type DisklessFault =
  | 'rolling-update'
  | `kill-${'holder' | 'before-effect' | 'after-effect' | 'all'}`
  | `pause-${'before-check' | 'after-check' | 'before-effect'}`
  | `database-${'restart' | 'outage'}`
  | `scale-to-${'one' | 'zero'}`
  | 'another-secret'

/** Each fault leaves at least one process running. */
export const disklessFaults: Readonly<Record<DisklessFault, Fault>> = {
  'rolling-update': ({ operator }) =>
    operator.carryOut({ kind: 'deploy', starts: 'before', backlogs: [], release: null }),
  'kill-holder': killAt('after check'),
  'kill-before-effect': killAt('before effect'),
  'kill-after-effect': killAt('after effect'),
  'pause-before-check': freezeAt('before check'),
  'pause-after-check': freezeAt('after check'),
  'pause-before-effect': freezeAt('before effect'),
  'database-restart': ({ platform, site }) => suffer(platform, crash(site), 0),
  'database-outage': ({ platform, site }, outageMs) => suffer(platform, crash(site), outageMs),
  'scale-to-one': ({ operator }) => operator.carryOut({ kind: 'scale', to: 1, backlog: null }),
  'scale-to-zero': ({ operator }, downMs) =>
    operator.carryOut({ kind: 'full stop', downMs, backlog: null }),
  'kill-all': async ({ operator }) => {
    const { replicas } = operator
    await operator.kill(replicas)
    await operator.start(replicas.length)
  },
  'another-secret': async ({ platform }, outageMs) => {
    const outcome = await platform.startStranger(outageMs)
    if (!outcome.includes('this node has a different secret'))
      throw new Error(`a process with another secret reported: ${outcome}`)
  },
}
