/**
 * Simulates one atomic broadcast among members. Each disk, network or voter operation is a step, and a
 * process can crash at any step.
 */
import { isNodosumError, NodosumError, silentLogger } from '@nodosum/kernel'
import { type SimulatedScheduler, settle, simulatedScheduler } from '@nodosum/testkit'
import { AtomicCoordinator, type Committed } from '../src/atomic/atomic-coordinator.ts'
import { AtomicParticipant, type HeldMessage } from '../src/atomic/atomic-participant.ts'
import { Decisions } from '../src/atomic/decisions.ts'
import type { Change } from '../src/core/attempt.ts'
import { DecisionLog } from '../src/core/decision-log.ts'
import type { Versioned } from '../src/core/voter.ts'

const deadlineMs = 2_000
const restartMs = 700
/** Delay between a process's start and its first poll of the disk. */
const firstPollMs = 300
/** Time until peers detect a dead process. */
const noticeMs = 50
/** Longer than the deadline, so that the others time out before the process resumes. */
const stallMs = 4_000
const slowDiskMs = 20

/** The real fate of a register write whose caller gets an error. */
export type RegisterFault = 'applied' | 'not applied' | 'applied later' | 'refused'

export interface Plan {
  /** The step at which the acting process crashes, counted from 1. */
  readonly crashAt?: number
  /** The step of a second crash. */
  readonly thenAt?: number
  /** The step at which the acting process stalls. */
  readonly stallAt?: number
  /** A member with a slow disk. */
  readonly slowDisk?: string
  /** Dead processes lose their disks, too. */
  readonly losesDisk?: boolean
  /** Index of the first failing register write. Later writes within the deadline fail too. */
  readonly faultAt?: number
  readonly fault?: RegisterFault
  /** A member that votes to abort. */
  readonly refuses?: string
  /** Whether the coordinator is also a recipient. */
  readonly isMember: boolean
}

class Disk {
  readonly held = new Map<string, HeldMessage<string>>()
  readonly marks = new Set<string>()
  readonly released = new Set<string>()
  isLost = false
  /** Whether the disk was lost before its message was handled. */
  isUnhandled = false
}

interface Process {
  readonly name: string
  readonly bootId: string
  readonly disk: Disk
  isAlive: boolean
  stalledUntilMs: number
  participant: AtomicParticipant<string>
}

const never = new Promise<never>(() => undefined)

export class AtomicWorld {
  readonly scheduler: SimulatedScheduler = simulatedScheduler()
  readonly #schedule: Plan
  readonly #registers = new Map<string, Versioned>()
  readonly #processes = new Map<string, Process>()
  readonly #committed = new Set<string>()
  readonly #problems: string[] = []
  steps = 0
  changes = 0
  #boots = 0

  constructor(plan: Plan) {
    this.#schedule = plan
  }

  /** Runs one broadcast until all members have finished. Returns the violations. */
  async run(): Promise<string[]> {
    const names = this.#schedule.isMember ? ['a', 'b', 'c'] : ['b', 'c']
    for (const name of ['a', 'b', 'c']) this.#start(name, new Disk())
    const first = this.#processes.get('a') as Process
    const members = names.map((name) => this.#processes.get(name) as Process)
    const frozen = members.map(({ name, bootId }) => ({ nodeId: name, bootId }))
    const coordinator = this.#coordinator(first)
    const observe: { outcome: Committed | NodosumError | null } = { outcome: null }
    coordinator.broadcast(frozen, 'hello', deadlineMs).then(
      (committed) => {
        if (first.isAlive) observe.outcome = committed
      },
      (error: unknown) => {
        if (!isNodosumError(error)) this.#problems.push(`threw ${error}`)
        else if (first.isAlive) observe.outcome = error
      },
    )
    await settle(this.scheduler, this.#after(20_000))
    await this.#judge(
      observe.outcome,
      names.map((name) => (this.#processes.get(name) as Process).disk),
    )
    return this.#problems
  }

  async #judge(outcome: Committed | NodosumError | null, disks: readonly Disk[]): Promise<void> {
    const kept = disks.filter(({ isLost }) => !isLost)
    const count = kept.filter(({ released }) => released.size > 0).length
    const isAll = count === kept.length
    if (count > 0 && !isAll) this.#problems.push(`${count} of ${kept.length} have the message`)
    if (kept.some(({ held }) => held.size > 0)) this.#problems.push('a message is still held')
    const says = async (isCommitted: boolean, what: string): Promise<void> => {
      if (kept.length > 0 && isCommitted !== (isAll && count > 0)) {
        this.#problems.push(`${what}, and ${count} of ${kept.length} have the message`)
      }
    }
    if (outcome === null) return
    if ('members' in outcome) {
      const { awaited } = outcome
      await says(true, 'the caller was told that it committed')
      const lost = disks.filter(({ isUnhandled }) => isUnhandled)
      if (lost.length > awaited.length)
        this.#problems.push('a member without its disk was counted as a recipient')
    } else if (outcome.code === 'ERR_NODOSUM_TX_ABORTED') {
      await says(false, 'the caller was told that it aborted')
    } else if (outcome.code === 'ERR_NODOSUM_TX_IN_DOUBT') {
      const asked = this.#decisions(this.#processes.get('b') as Process)
      const state = await settle(this.scheduler, asked.stateOf(String(outcome.details.id), true))
      await says(state === 'committed', `outcomeOf says ${state}`)
    } else if (outcome.code !== 'ERR_NODOSUM_TX_PARTICIPANT_LOST') {
      this.#problems.push(`the caller got ${outcome}`)
    } else if (kept.length === disks.length) this.#problems.push('no disk was lost')
  }

  #start(name: string, disk: Disk): void {
    this.#boots += 1
    const bootId = this.#boots.toString(16).padStart(32, '0')
    const process = { name, bootId, disk, isAlive: true, stalledUntilMs: 0 } as Process
    process.participant = new AtomicParticipant<string>({
      decisions: this.#decisions(process),
      hold: async (held) => {
        if (name === this.#schedule.slowDisk) await this.#after(slowDiskMs)
        await this.#step(process, () => disk.held.set(held.id, held))
        await this.#step(process, () => disk.marks.add(held.id))
        void this.#deliver(process, held)
      },
      wasHeld: (id) => this.#step(process, () => disk.marks.has(id)),
      release: ({ id }) =>
        this.#step(process, () => {
          if (!this.#committed.has(id)) this.#problems.push('a handler sees it before the decision')
          disk.released.add(id)
        }),
      limits: { messagesMax: 10, bytesMax: 1_000 },
      scheduler: this.scheduler,
      logger: silentLogger,
    })
    this.#processes.set(name, process)
    const left = [...disk.held.values()]
    void this.#after(firstPollMs).then(() => {
      for (const held of left) void this.#deliver(process, held)
    })
  }

  /** Simulates redelivery by a message store. */
  async #deliver(process: Process, held: HeldMessage<string>): Promise<void> {
    await this.#step(process, () => undefined)
    await process.participant.resume(held)
    await this.#step(process, () => process.disk.held.delete(held.id))
  }

  #coordinator(process: Process): AtomicCoordinator<string> {
    return new AtomicCoordinator<string>({
      decisions: this.#decisions(process),
      process: process.bootId,
      prepare: ({ nodeId, bootId }, { id, leftMs }, message) =>
        this.#ask(process, nodeId, leftMs, async (member) => {
          if (member.bootId !== bootId) throw new Error('another process')
          if (nodeId === this.#schedule.refuses) {
            throw new NodosumError('ERR_NODOSUM_ACL_DENIED', 'no')
          }
          const endMs = this.scheduler.wallMs() + leftMs
          await member.participant.prepare({ id, coordinator: 'a', endMs, message }, 5)
        }),
      conclude: (nodeId, { id, isCommitted, leftMs }) =>
        this.#ask(process, nodeId, leftMs, (member) =>
          member.participant.conclude(id, isCommitted, 'a'),
        ),
      scheduler: this.scheduler,
    })
  }

  async #ask<Reply>(
    from: Process,
    to: string,
    leftMs: number,
    arrive: (member: Process) => Promise<Reply>,
  ): Promise<Reply> {
    await this.#step(from, () => undefined)
    const member = this.#processes.get(to) as Process
    const asked = async (): Promise<Reply> => {
      await this.#step(member, () => undefined)
      const reply = await arrive(member)
      await this.#step(member, () => undefined)
      return reply
    }
    const endMs = this.scheduler.nowMs() + leftMs
    const silence = async (): Promise<never> => {
      while (member.isAlive && this.scheduler.nowMs() < endMs) await this.#after(noticeMs)
      throw new NodosumError('ERR_NODOSUM_REQUEST_TIMEOUT', `${to} does not answer`)
    }
    const reply = await Promise.race([asked(), silence()])
    await this.#step(from, () => undefined)
    return reply
  }

  #decisions(process: Process): Decisions {
    const change = async (key: string, wanted: Change) => {
      await this.#step(process, () => undefined)
      const result = this.#change(key, wanted)
      // The rejection is handled when the response arrives.
      result.catch(() => undefined)
      await this.#step(process, () => undefined)
      return await result
    }
    return new Decisions({ change }, this.scheduler, 4_096, { pendingMax: 16, attemptMs: 400 })
  }

  async #change(
    key: string,
    wanted: Change,
  ): Promise<{ now: Versioned; changedTo: number | null }> {
    const { faultAt = Infinity, fault } = this.#schedule
    this.changes += 1
    const now = this.#registers.get(key) ?? { version: 0, value: null, writers: [] }
    const value = wanted(now)
    const isFaulty = this.changes >= faultAt && this.scheduler.nowMs() < deadlineMs + 200
    const apply = (): void => {
      if (value === undefined || this.#registers.get(key)?.version !== (now.version || undefined)) {
        return
      }
      this.#registers.set(key, { version: now.version + 1, value, writers: [] })
      for (const id of this.#idsIn(value)) this.#committed.add(id)
    }
    if (isFaulty && fault !== undefined) {
      const isFirst = this.changes === faultAt
      if (isFirst && fault === 'applied') apply()
      if (isFirst && fault === 'applied later') void this.#after(500).then(apply)
      const code =
        fault === 'refused' || !isFirst || value === undefined ? 'NO_QUORUM' : 'QUORUM_UNKNOWN'
      throw new NodosumError(`ERR_NODOSUM_${code}`, 'too few voters')
    }
    apply()
    const changedTo = value === undefined ? null : now.version + 1
    return { now: this.#registers.get(key) ?? now, changedTo }
  }

  #idsIn(value: Uint8Array | null): string[] {
    const log = new DecisionLog(value)
    const ids = new Set([...this.#processes.values()].flatMap(({ disk }) => [...disk.held.keys()]))
    return [...ids].filter((id) => log.stateOf(id) === 'committed')
  }

  /** Runs one effect of a process, which may crash before or after it. */
  async #step<Result>(process: Process, effect: () => Result): Promise<Result> {
    await this.#pass(process)
    const result = effect()
    await this.#pass(process)
    return result
  }

  async #pass(process: Process): Promise<void> {
    if (!process.isAlive) return await never
    this.steps += 1
    const { crashAt, thenAt, stallAt } = this.#schedule
    if (this.steps === stallAt) process.stalledUntilMs = this.scheduler.nowMs() + stallMs
    if (this.steps === crashAt || this.steps === thenAt) this.#kill(process)
    await this.#after(Math.max(1, process.stalledUntilMs - this.scheduler.nowMs()))
    if (!process.isAlive) await never
  }

  #kill(process: Process): void {
    process.isAlive = false
    process.participant.close()
    const { name, disk } = process
    const isLost = this.#schedule.losesDisk === true
    const isUnhandled = disk.held.size > disk.released.size
    const left = isLost ? Object.assign(new Disk(), { isLost, isUnhandled }) : disk
    void this.#after(restartMs).then(() => this.#start(name, left))
  }

  #after(ms: number): Promise<void> {
    return new Promise((resolve) => void this.scheduler.after(ms, resolve))
  }
}
