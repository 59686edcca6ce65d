import { type Clock, type HealthCheck, type HealthProblem, NodosumError } from '@nodosum/kernel'
import {
  formatAge,
  healthCheck,
  newAbortController,
  type ScheduleStatus,
  type Schedules,
  schedulePrefix,
  wallTimeOf,
} from '@nodosum/kernel/internal'
import { checkFunction, described } from '@nodosum/kernel/options/internal'
import { failingHandlerTitle, invalid } from '@nodosum/messaging/internal'
import { failingJobsTitle } from '../problem-titles.ts'
import {
  parseDefinition,
  type ScheduleContext,
  type ScheduleOptions,
  scheduleCall,
} from './definition.ts'
import { Planner } from './planner.ts'
import type { ScheduleDependencies } from './ports.ts'
import { clockSkewMaxMs, jobIdOf, type State, StateRegister, unfinishedMax } from './state.ts'
import { TickRunner } from './tick-runner.ts'
import { ticksOf } from './timing.ts'

/** The schedules of one node. */
export class ScheduleService implements Schedules {
  readonly #dependencies: ScheduleDependencies
  /** Bounded by the job engine's limit on applications. */
  readonly #schedules = new Map<string, DeclaredSchedule>()
  readonly #closing = newAbortController()
  #assumed: readonly string[] = []

  constructor(dependencies: ScheduleDependencies) {
    this.#dependencies = dependencies
  }

  /** Declares a schedule for the lifetime of the node. @throws `CONFIG_INVALID`, `LIMIT_PENDING` */
  add(
    name: string,
    options: ScheduleOptions,
    handler: (context: ScheduleContext) => unknown,
  ): void {
    const { jobs, quorum, scheduler } = this.#dependencies
    const definition = parseDefinition(name, options, jobs, scheduler.wallMs())
    checkFunction(scheduleCall, handler, 'which runs for each tick')
    if (this.#schedules.has(name)) {
      const remedy =
        'to change or remove a schedule at run time, use a stored schedule: node.jobs.setSchedule'
      throw invalid(`${scheduleCall}: this node already has a schedule "${name}"; ${remedy}`)
    }
    const planner = new Planner(definition, this.#dependencies)
    const runner = new TickRunner(definition, handler, this.#dependencies, this.#closing.signal)
    jobs.work(schedulePrefix + name, async (payload, context) => {
      await runner.run(payload, context)
      planner.wake()
    })
    this.#schedules.set(name, { planner, runner })
    quorum.singleton(`nodosum.schedule/${name}`, ({ signal }) => planner.lead(signal))
  }

  /** Makes these schedules manageable in a process that has the database, but knows no members. */
  assumeDeclared(names: readonly string[]): void {
    this.#assumed = names
  }

  async list(): Promise<readonly ScheduleStatus[]> {
    const declared = [...this.#declared()].sort(([one], [other]) => (one < other ? -1 : 1))
    return await Promise.all(
      declared.map(async ([name, nodes]) => {
        const state = await new StateRegister(this.#dependencies.quorum, name).read()
        const { timing, isPaused, cursorMs, last } = state
        return {
          ...{ name, cron: null, timeZone: null, everyMs: null, ...timing, isPaused },
          nextMs: isPaused || timing === null ? null : ticksOf(timing)(cursorMs),
          unfinished: state.unfinished.map((tick) => jobIdOf(name, tick)),
          last,
          nodes: nodes.sort(),
        }
      }),
    )
  }

  async trigger(name: string): Promise<string> {
    const after = await this.#change('trigger', name, (state, nowMs) => {
      if (state.unfinished.length >= unfinishedMax) {
        const message = `schedule ${name} has ${unfinishedMax} unfinished ticks, which is the limit; wait for them to finish`
        throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message)
      }
      const triggeredMs = Math.max(nowMs, state.triggeredMs + 1)
      return { ...state, triggeredMs, unfinished: [...state.unfinished, -triggeredMs] }
    })
    return jobIdOf(name, -after.triggeredMs)
  }

  async pause(name: string): Promise<void> {
    await this.#change('pause', name, (state) => ({ ...state, isPaused: true }))
  }

  async resume(name: string): Promise<void> {
    await this.#change('resume', name, (state, nowMs) => {
      if (!state.isPaused) return state
      // This is the only way back for a cursor that a wrong clock has moved into the future.
      const isFarAhead = state.cursorMs - nowMs > clockSkewMaxMs
      return {
        ...state,
        isPaused: false,
        cursorMs: isFarAhead ? nowMs : Math.max(state.cursorMs, nowMs),
      }
    })
  }

  /** Returns no check on a node without schedules. */
  health(): HealthCheck[] {
    if (this.#schedules.size === 0) return []
    const problems = [...this.#schedules].flatMap(
      ([name, schedule]) => scheduleProblem(name, schedule, this.#dependencies.scheduler) ?? [],
    )
    return [healthCheck('schedules', `${this.#schedules.size} declared`, problems)]
  }

  /** Stops recording results. The planners stop with the quorum's other singletons. */
  close(): void {
    this.#closing.abort()
  }

  async #change(
    verb: 'trigger' | 'pause' | 'resume',
    name: string,
    change: (state: State, nowMs: number) => State,
  ): Promise<State> {
    const { quorum, audit, scheduler } = this.#dependencies
    if (!this.#declared().has(name)) {
      throw invalid(`unknown schedule ${described(name)}: no live node declares it`)
    }
    await quorum.authorize({ action: 'manageSchedules', what: `${verb} ${name}` })
    await audit.written({
      action: `schedule.${verb}`,
      outcome: 'allow',
      what: name,
      uri: null,
      nodeId: null,
      reason: '',
    })
    const { after } = await new StateRegister(quorum, name).update((state) =>
      change(state, Math.floor(scheduler.wallMs())),
    )
    this.#schedules.get(name)?.planner.wake()
    return after
  }

  /** Returns the nodes that declare each schedule. */
  #declared(): Map<string, string[]> {
    const declared = new Map<string, string[]>(this.#assumed.map((name) => [name, []]))
    for (const { nodeId, applications } of this.#dependencies.members()) {
      for (const application of applications.filter((id) => id.startsWith(schedulePrefix))) {
        const name = application.slice(schedulePrefix.length)
        declared.getOrInsert(name, []).push(nodeId)
      }
    }
    return declared
  }
}

/** This node's parts of one schedule. Another node may plan it, or run its ticks. */
interface DeclaredSchedule {
  readonly planner: Planner
  readonly runner: TickRunner
}

function scheduleProblem(
  name: string,
  { planner: { problem }, runner: { stuckSinceMs } }: DeclaredSchedule,
  clock: Clock,
): HealthProblem | null {
  const subject = { kind: 'schedule', name } as const
  const lateTitle = `Schedule ${name} is failing or late`
  if (stuckSinceMs !== null) {
    return {
      title: `Schedule ${name} is stuck`,
      detail: `a run of ${name} has taken ${formatAge(clock.nowMs() - stuckSinceMs)} on this node`,
      remedy:
        'Stop its job in the dashboard, which skips this tick, and set handlerTimeoutMs. If it needs this long, declare expectedDurationMs.',
      sinceMs: wallTimeOf(clock, stuckSinceMs),
      subject,
      explains: [lateTitle],
    }
  }
  if (problem === null) return null
  const remedy = 'Find its last error and its unfinished jobs with "nodosum schedules list".'
  const queue = schedulePrefix + name
  const explains = [failingJobsTitle(queue), failingHandlerTitle(queue, null)]
  return { title: lateTitle, detail: problem, remedy, subject, explains }
}
