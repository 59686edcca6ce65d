import { expect, it } from 'vitest'
import { simulatedScheduler } from '../../../testkit/src/index.ts'
import type { Definition } from '../../src/schedules/definition.ts'
import type { JobContext, ScheduleDependencies } from '../../src/schedules/ports.ts'
import { initialState, jobIdOf } from '../../src/schedules/state.ts'
import { TickRunner } from '../../src/schedules/tick-runner.ts'
import { memoryRegister } from './memory-register.ts'

const plannedMs = 60_000
const { signal } = new AbortController()

it.each(['wait', 'allow'] as const)(
  'runs a tick once if a lost store returns its job while the replacement runs (overlap: %s)',
  async (overlap) => {
    const register = memoryRegister({ ...initialState, unfinished: [plannedMs] })
    const contended = Promise.withResolvers<void>()
    const lastReleases = new Map<string, Promise<void>>()
    const lock = async (name: string) => {
      const previous = lastReleases.get(name)
      const { promise, resolve } = Promise.withResolvers<void>()
      lastReleases.set(name, promise)
      if (previous !== undefined) contended.resolve()
      await previous
      return { signal, release: async () => resolve() }
    }
    const dependencies = {
      quorum: { lock, register: () => register },
      jobs: { runHandler: (_job: unknown, _payload: unknown, run: () => unknown) => run() },
      scheduler: simulatedScheduler(),
    } as unknown as ScheduleDependencies
    const definition = { name: 'report', overlap, retry: { deliveriesMax: 1 } } as Definition
    const job = { messageId: jobIdOf('report', plannedMs), attempt: 1, signal } as JobContext
    const started = Promise.withResolvers<void>()
    const runs: string[] = []
    const runOn = (node: string): Promise<void> => {
      const handler = (): Promise<void> => {
        runs.push(node)
        started.resolve()
        return contended.promise
      }
      return new TickRunner(definition, handler, dependencies, signal).run({ plannedMs }, job)
    }

    const replacement = runOn('replacement')
    await started.promise
    await Promise.all([replacement, runOn('returned')])
    expect(runs).toEqual(['replacement'])
    expect((await register.get()).value).toMatchObject({
      unfinished: [],
      last: { outcome: 'succeeded' },
    })
  },
)
