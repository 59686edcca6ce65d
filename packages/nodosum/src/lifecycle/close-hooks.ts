import { AsyncLocalStorage } from 'node:async_hooks'
import { errorFields, within } from '@nodosum/kernel/internal'
import type { DrainReport } from '@nodosum/messaging'
import { usesStoreDiscovery } from '../config/node-config.ts'
import type { Layers } from '../wiring/wire-layers.ts'
import { type ClosableApplication, hasCloseHooks } from './close-server.ts'

// Supervisors wait 10 s beyond the drain's deadline. These three limits leave 2 s of that to `close`.
const releaseMs = 2_000
const hooksMinMs = 5_000
const handoffMs = 1_000

export type CloseHookLayers = Pick<
  Layers,
  'config' | 'messaging' | 'schedules' | 'discovery' | 'scheduler' | 'logger'
>

interface Drain {
  readonly node: { isClosing(): boolean }
  /** The time until the deadline. */
  leftMs(): number
  report(): DrainReport
}

/** The drains that await the current hook. There are several if a hook drains another node with its hooks. */
const awaiting = new AsyncLocalStorage<readonly Drain[]>()

/** Returns the report of the node's drain if the caller is one of its hooks, which cannot wait for its end. */
export function reportForCloseHook(node: object): DrainReport | undefined {
  return awaiting
    .getStore()
    ?.find((drain) => drain.node === node)
    ?.report()
}

/** The last phase of a drain: runs an application's close hooks. It cannot be undone, and never rejects. */
export async function runCloseHooks(
  app: ClosableApplication | undefined,
  layers: CloseHookLayers,
  drain: Drain,
): Promise<void> {
  if (app === undefined || !hasCloseHooks(app)) return
  const { messaging, scheduler, logger } = layers
  const run = async (what: string, limitMs: number, work: () => unknown): Promise<void> => {
    const fields = { event: 'task.failed', task: 'server' }
    try {
      const done = Promise.resolve(work()).then(() => true)
      if (await within(scheduler, limitMs, done)) return
      logger.error(fields, `${what} did not finish within ${limitMs} ms; the shutdown continues`)
    } catch (error) {
      logger.error({ ...fields, ...errorFields(error) }, `${what} failed; the shutdown continues`)
    }
  }
  const untilMs = scheduler.nowMs() + Math.max(0, drain.leftMs()) + releaseMs + hooksMinMs
  const leftMs = (): number => Math.ceil(untilMs - scheduler.nowMs())
  if (!drain.node.isClosing()) {
    // A slow database may also use the time that the drain has left.
    const limitMs = leftMs() - hooksMinMs
    await run("the node's work in its store", limitMs, () => release(layers, limitMs, untilMs))
  }
  // This wait outlasts the node, because a hook may close it and then go on.
  await run("the application's close hooks", Math.max(hooksMinMs, leftMs()), () =>
    awaiting.run([...(awaiting.getStore() ?? []), drain], () => app.close()),
  )
  if (!drain.node.isClosing())
    await run('the handoff of the last jobs', handoffMs, () =>
      messaging.guests.leave({ name: 'afterHooks', timeoutMs: handoffMs }),
    )
}

/** Ends what the node does in the database by itself, because the hooks may close it. Their own calls still work. */
async function release(
  layers: CloseHookLayers,
  timeoutMs: number,
  closeByMs: number,
): Promise<void> {
  const { config, messaging, schedules, discovery } = layers
  schedules?.close()
  const results = await Promise.allSettled([
    messaging.guests.leave({ name: 'beforeHooks', waitMs: releaseMs / 2, timeoutMs, closeByMs }),
    usesStoreDiscovery(config) && !config.client ? discovery.withdraw?.() : undefined,
  ])
  for (const result of results) if (result.status === 'rejected') throw result.reason
}
