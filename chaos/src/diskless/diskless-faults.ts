import { setTimeout as sleep } from 'node:timers/promises'
import type { PostgresServer } from '../../../tools/test-support/src/postgres-server.ts'
import type { Deployment } from './deployment.ts'
import type { Breakpoint } from './diskless-process.ts'

interface Target {
  readonly deployment: Deployment
  readonly server: PostgresServer
  /** Long enough for a lease to expire, and for another process to take over. */
  readonly outageMs: number
}

type Fault = (target: Target) => Promise<void>

function killAt(at: Breakpoint): Fault {
  return async ({ deployment }) => await deployment.kill([await deployment.breakAt(at)])
}

function pauseAt(at: Breakpoint): Fault {
  return async ({ deployment, outageMs }) => {
    const replica = await deployment.breakAt(at)
    replica.signal('SIGSTOP')
    await sleep(outageMs)
    replica.signal('SIGCONT')
    await replica.ask({ order: 'continue' })
  }
}

/** Each fault leaves at least one process running. */
export const faults: Readonly<Record<string, Fault>> = {
  'rolling-update': async ({ deployment }) => {
    const { length } = deployment.replicas
    for (let replaced = 0; replaced < length; replaced++) {
      await deployment.scaleTo(length + 1)
      await deployment.scaleTo(length)
    }
  },
  'kill-holder': killAt('after check'),
  'kill-before-effect': killAt('before effect'),
  'kill-after-effect': killAt('after effect'),
  'pause-before-check': pauseAt('before check'),
  'pause-after-check': pauseAt('after check'),
  'pause-before-effect': pauseAt('before effect'),
  'database-restart': ({ server }) => server.crashAndRestart(0),
  'database-outage': ({ server, outageMs }) => server.crashAndRestart(outageMs),
  'scale-to-one': ({ deployment }) => deployment.scaleTo(1),
  'scale-to-zero': async ({ deployment, outageMs }) => {
    const { length } = deployment.replicas
    await deployment.scaleTo(0)
    await sleep(outageMs)
    await deployment.scaleTo(length)
  },
  'kill-all': async ({ deployment }) => {
    const { length } = deployment.replicas
    await deployment.kill()
    await deployment.scaleTo(length)
  },
  'another-secret': async ({ deployment, outageMs }) => {
    const outcome = await deployment.startForeign(Math.round(outageMs))
    if (!outcome.includes('this node has a different secret')) {
      throw new Error(`a process with another secret reported: ${outcome}`)
    }
  },
}
