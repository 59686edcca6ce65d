/** One workload for each feature of jobs. Each keeps its own record of what its handlers have done. */
import { contract, job, type Node, NodosumError } from 'nodosum'
import { expect } from 'vitest'
import { z } from 'zod'
import type { SimulatedProcess } from '../../../src/simulate/cluster/simulated-process.ts'
import type { Workload } from './simulation.ts'

function queue(name: string) {
  const schemas = { payload: z.string(), result: z.string(), progress: z.number() }
  return contract(name, { run: job({ ...schemas, attempts: 20, redeliveryMaxMs: 1_000 }) })
}

/** No job starts before its delay, every awaited result arrives and is right, and progress never goes back. */
export const results: Workload = (simulation) => {
  const jobs = queue('results')
  const startedMs = new Map<string, number>()
  let [reported, received] = [0, 0]
  return {
    implement: (process) =>
      jobs.implement({
        async run(name, { progress }) {
          if (!startedMs.has(name)) startedMs.set(name, simulation.nowMs)
          for (let part = 0; part < 3; part++) {
            await simulation.work(process, 1_000)
            progress(++reported)
          }
          return `result of ${name}`
        },
      }),
    async drive() {
      await simulation.repeat(4, async (name) => {
        const delayMs = simulation.random.integer(0, 1) * 1_000
        const dueMs = simulation.nowMs + delayMs
        const { id } = await simulation.call((node) => node.enqueue(jobs.run, name, { delayMs }))
        const result = await simulation.call((node) => {
          let last = 0
          const onProgress = (value: number): void => {
            expect(value, 'progress').toBeGreaterThan(last)
            last = value
            received++
          }
          return node.jobs.result(jobs.run, id, { onProgress })
        })
        expect(result).toBe(`result of ${name}`)
        expect(startedMs.get(name), 'the start of a delayed job').toBeGreaterThanOrEqual(dueMs)
      })
      expect(received, 'progress reports received').toBeGreaterThan(0)
    },
  }
}

/** A job that keeps failing fails its waiter, and keeps the type and the cause of each error. */
export const failures: Workload = (simulation) => {
  const jobs = queue('failures')
  let stacks = 0
  return {
    implement: (process) =>
      jobs.implement({
        async run(name, { postpone }) {
          await simulation.work(process, 1_000)
          if (simulation.random.float() < 0.3) postpone(500)
          throw new RangeError('planned', { cause: new Error(`cause of ${name}`) })
        },
      }),
    async drive() {
      await simulation.repeat(2, async (name) => {
        const { id } = await simulation.call((node) =>
          node.enqueue(jobs.run, name, { attempts: 3 }),
        )
        const error = await simulation
          .call((node) => node.jobs.result(jobs.run, id))
          .catch((cause) => cause)
        expect(error, String(error)).toMatchObject({ code: 'ERR_NODOSUM_JOB_FAILED' })
        const status = await simulation.call(async (node) => {
          const found = await node.jobs.get(jobs.run, id)
          if (found === null)
            throw new NodosumError('ERR_NODOSUM_JOB_NOT_FOUND', `${id} is unknown`)
          return found
        })
        expect(status).toMatchObject({ state: 'dead', attempts: 3 })
        for (const failure of status.failures) {
          expect(failure.message).not.toContain('postponed')
          if (!failure.message.includes('planned')) continue
          expect(failure).toMatchObject({
            name: 'RangeError',
            stack: expect.stringContaining(`cause of ${name}`),
          })
          stacks++
        }
      })
      expect(stacks, 'stacks checked').toBeGreaterThan(0)
    },
  }
}

/** No two runs of an own id overlap, and the last replacement always runs, after all others. */
export const ownIds: Workload = (simulation) => {
  const jobs = queue('own-ids')
  const running = new Map<string, SimulatedProcess>()
  const [enqueued, finished] = [new Map<string, string>(), new Map<string, string>()]
  const overlaps: string[] = []
  return {
    implement: (process) =>
      jobs.implement({
        async run(version, { jobId }) {
          if (running.get(jobId)?.hasExited === false) overlaps.push(jobId)
          running.set(jobId, process)
          await simulation.work(process, 2_000)
          running.delete(jobId)
          if (simulation.random.float() < 0.2) throw new Error('planned')
          finished.set(jobId, version)
          return version
        },
      }),
    async drive() {
      await simulation.repeat(4, async (id) => {
        for (const version of ['first', 'second', 'third', 'last']) {
          await simulation.sleep(0, 1_500)
          await simulation.call((node) => node.enqueue(jobs.run, version, { id, replace: true }))
          enqueued.set(id, version)
        }
        expect(await simulation.call((node) => node.jobs.result(jobs.run, id))).toBe('last')
      })
      expect(overlaps, 'own ids with two runs at once').toEqual([])
      expect(finished, 'the last run of each own id').toEqual(enqueued)
    },
  }
}

/** A finished step never runs again, and later attempts get its result. */
export const steps: Workload = (simulation) => {
  const jobs = queue('steps')
  const parts = ['a', 'b', 'c', 'd', 'e']
  const finished = new Set<string>()
  const repeated: string[] = []
  return {
    implement: (process) =>
      jobs.implement({
        async run(name, { step, jobId }) {
          let text = name
          for (const part of parts) {
            const key = `${jobId} ${part}`
            text += await step(part, async () => {
              if (finished.has(key)) repeated.push(key)
              await simulation.work(process, 2_000)
              return part
            })
            finished.add(key)
          }
          return text
        },
      }),
    async drive() {
      await simulation.repeat(3, async (name) => {
        const { id } = await simulation.call((node) => node.enqueue(jobs.run, name))
        expect(await simulation.call((node) => node.jobs.result(jobs.run, id))).toBe(
          name + parts.join(''),
        )
      })
      expect(repeated, 'finished steps that ran again').toEqual([])
    },
  }
}

/** Every tick has exactly one job, although the schedule is set again and again. */
export const schedules: Workload = (simulation) => {
  const jobs = queue('schedules')
  const timing = { id: 'tenant', everyMs: 2_000 }
  const plannedMs = new Map<string, number>()
  const set = (name: string) =>
    simulation.call((node) => node.jobs.setSchedule(jobs.run, name, timing))
  const ticks = () => [...plannedMs.values()].sort((a, b) => a - b)
  return {
    implement: (process) =>
      jobs.implement({
        async run(name, { messageId, schedule }) {
          await simulation.work(process, 1_000)
          plannedMs.set(messageId, Number(schedule?.plannedAt))
          return name
        },
      }),
    async drive() {
      const { everyMs } = timing
      const firstMs = (Math.floor(simulation.nowMs / everyMs) + 1) * everyMs
      await simulation.repeat(1, (name) => set(name).then(() => simulation.sleep(0, 5_000)))
      const length = Math.ceil((simulation.nowMs - firstMs) / everyMs)
      const due = Array.from({ length }, (_, index) => firstMs + index * everyMs)
      await simulation.until('every tick has run', () => due.every((ms) => ticks().includes(ms)))
      expect(ticks().slice(0, length), 'the ticks of all jobs').toEqual(due)
    },
  }
}

/** No job that is enqueued during a pause starts before its end, and no cancelled job ever starts. */
export const pauses: Workload = (simulation) => {
  const jobs = queue('pauses')
  const started = new Set<string>()
  return {
    implement: () =>
      jobs.implement({
        run(name) {
          started.add(name)
          return name
        },
      }),
    async drive() {
      await simulation.repeat(1, async (name) => {
        const scope = simulation.random.float() < 0.5 ? jobs : jobs.run
        // A node that the caller does not know yet learns of the pause only from the store.
        const pause = async (node: Node) =>
          simulation.knowsAll(node) && (await node.jobs.pause(scope)).unconfirmed.length === 0
        while (!(await simulation.call(pause))) await simulation.sleep(500)
        await simulation.call((node) => node.enqueue(jobs.run, 'cancelled'))
        await simulation.call((node) => node.jobs.cancelAll(jobs))
        await simulation.call((node) => node.enqueue(jobs.run, name, { delayMs: 3_600_000 }))
        await simulation.sleep(100)
        await simulation.call((node) => node.jobs.retryAll(jobs, { state: 'delayed' }))
        await simulation.sleep(2_000, 15_000)
        expect(started.has(name), 'a job has started during a pause').toBe(false)
        await simulation.call((node) => node.jobs.resume(scope))
        await simulation.until('the resumed job has started', () => started.has(name))
      })
      expect(started).not.toContain('cancelled')
    },
  }
}

/** An endless job moves on at each drain. Once it is stopped, its handler ends and never starts again. */
export const stops: Workload = (simulation) => {
  const jobs = queue('stops')
  const workedMs = new Map<string, number>()
  const stoppedMs = new Map<string, number>()
  return {
    implement: (process) =>
      jobs.implement({
        async run(name, { signal, draining }) {
          for (; ; await simulation.work(process, 500)) {
            signal.throwIfAborted()
            draining.throwIfAborted()
            workedMs.set(name, simulation.nowMs)
          }
        },
      }),
    async drive() {
      await simulation.repeat(2, async (id) => {
        await simulation.call((node) => node.enqueue(jobs.run, id, { id }))
        await simulation.sleep(0, 8_000)
        if (await simulation.call((node) => node.jobs.stop(jobs.run, id)))
          stoppedMs.set(id, simulation.nowMs)
      })
      const late = [...stoppedMs].filter(([id, ms]) => Number(workedMs.get(id)) > ms)
      expect(late, 'jobs that worked after their stop').toEqual([])
      expect(stoppedMs.size, 'stopped jobs').toBeGreaterThan(0)
    },
  }
}

/** No fault renews the budget of `clusterRate`. */
export const rates: Workload = (simulation) => {
  const jobs = queue('rates')
  const clusterRate = { max: 3, perMs: 20_000 }
  /** A job starts a little after it has got its permit. */
  const transitMs = 1_000
  const startsMs: number[] = []
  return {
    implement: () =>
      jobs.implement({ run: () => String(startsMs.push(simulation.nowMs)) }, { clusterRate }),
    async drive() {
      await simulation.repeat(1, async (name) => {
        await simulation.call((node) => node.enqueue(jobs.run, name))
        await simulation.sleep(2_000)
      })
      await simulation.until('the budget is renewed', () => startsMs.length > clusterRate.max)
      const spansMs = startsMs
        .slice(clusterRate.max)
        .map((ms, index) => ms - Number(startsMs[index]))
      expect(Math.min(...spansMs), 'the shortest period of the rate').toBeGreaterThan(
        clusterRate.perMs - transitMs,
      )
    },
  }
}
