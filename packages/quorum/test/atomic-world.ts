/**
 * Members, one of which broadcasts a message to all or none, on simulated time. Whatever a process does with its disk,
 * the network or the voters is a step, and any step can be its last.
 */
import { isNodosumError, NodosumError, silentLogger } from '@nodosum/kernel'
import { type SimulatedScheduler, settle, simulatedScheduler } from '@nodosum/testkit'
import type { Change } from '../src/core/attempt.ts'
import { DecisionLog } from '../src/core/decision-log.ts'
import type { Versioned } from '../src/core/voter.ts'
import { AtomicCoordinator, type Committed } from '../src/driver/atomic-coordinator.ts'
import { AtomicParticipant, type HeldMessage } from '../src/driver/atomic-participant.ts'
import { Decisions } from '../src/driver/decisions.ts'

const deadlineMs = 2_000
const restartMs = 700
/** How long after its start a process looks at what is on disk. */
const lookMs = 300
/** When others notice that a process is dead. */
const noticeMs = 50
/** Longer than the deadline, so that others have given up when the process goes on. */
const stallMs = 4_000
const slowDiskMs = 20

/** What happens to one change of a register, of which its caller only hears that it is unknown. */
export type RegisterFault = 'applied' | 'not applied' | 'applied later' | 'refused'

export interface Plan {
  /** The process that takes this step dies in it. Steps begin with 1. */
  readonly crashAt?: number
  /** And this one as well. */
  readonly thenAt?: number
  /** The process that takes this step stands still in it. */
  readonly stallAt?: number
  /** A member whose disk is slow to take a message. */
  readonly slowDisk?: string
  /** Dead processes lose their disks, too. */
  readonly losesDisk?: boolean
  /** The number of the change of a register that goes wrong, and of all after it within the deadline. */
  readonly faultAt?: number
  readonly fault?: RegisterFault
  /** A member that votes against it. */
  readonly refuses?: string
  /** Whether the one that broadcasts is a member itself. */
  readonly isMember: boolean
}

class Disk {
  readonly held = new Map<string, HeldMessage<string>>()
  readonly marks = new Set<string>()
  readonly released = new Set<string>()
  isLost = false
  /** Whether its message went with it, before anybody could handle it. */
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
  readonly #plan: Plan
  readonly #registers = new Map<string, Versioned>()
  readonly #processes = new Map<string, Process>()
  readonly #committed = new Set<string>()
  readonly #problems: string[] = []
  steps = 0
  changes = 0
  #boots = 0

  constructor(plan: Plan) {
    this.#plan = plan
  }

  /** Runs one broadcast, and long enough for everybody to end it. Returns what is wrong. */
  async run(): Promise<string[]> {
    const names = this.#plan.isMember ? ['a', 'b', 'c'] : ['b', 'c']
    for (const name of ['a', 'b', 'c']) this.#start(name, new Disk())
    const first = this.#processes.get('a') as Process
    const members = names.map((name) => this.#processes.get(name) as Process)
    const frozen = members.map(({ name, bootId }) => ({ nodeId: name, bootId }))
    const coordinator = this.#coordinator(first)
    const heard: { outcome: Committed | NodosumError | null } = { outcome: null }
    coordinator.broadcast(frozen, 'hello', deadlineMs).then(
      (committed) => {
        if (first.isAlive) heard.outcome = committed
      },
      (error: unknown) => {
        if (!isNodosumError(error)) this.#problems.push(`threw ${error}`)
        else if (first.isAlive) heard.outcome = error
      },
    )
    await settle(this.scheduler, this.#after(20_000))
    await this.#judge(
      heard.outcome,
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
      await says(true, 'the caller heard that it is committed')
      const lost = disks.filter(({ isUnhandled }) => isUnhandled)
      if (lost.length > awaited.length)
        this.#problems.push('a member without its disk counts as one')
    } else if (outcome.code === 'ERR_NODOSUM_TX_ABORTED') {
      await says(false, 'the caller heard that it is aborted')
    } else if (outcome.code === 'ERR_NODOSUM_TX_IN_DOUBT') {
      const asked = this.#decisions(this.#processes.get('b') as Process)
      const state = await settle(this.scheduler, asked.stateOf(String(outcome.details.id), true))
      await says(state === 'committed', `outcomeOf says ${state}`)
    } else if (outcome.code !== 'ERR_NODOSUM_TX_PARTICIPANT_LOST') {
      this.#problems.push(`the caller heard ${outcome}`)
    } else if (kept.length === disks.length) this.#problems.push('no disk was lost')
  }

  #start(name: string, disk: Disk): void {
    this.#boots += 1
    const bootId = this.#boots.toString(16).padStart(32, '0')
    const process = { name, bootId, disk, isAlive: true, stalledUntilMs: 0 } as Process
    process.participant = new AtomicParticipant<string>({
      decisions: this.#decisions(process),
      hold: async (held) => {
        if (name === this.#plan.slowDisk) await this.#after(slowDiskMs)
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
    void this.#after(lookMs).then(() => {
      for (const held of left) void this.#deliver(process, held)
    })
  }

  /** What a store of messages does. */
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
          if (nodeId === this.#plan.refuses) {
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
      // Heard when the answer has arrived.
      result.catch(() => undefined)
      await this.#step(process, () => undefined)
      return await result
    }
    return new Decisions({ change }, this.scheduler, 4_096)
  }

  async #change(
    key: string,
    wanted: Change,
  ): Promise<{ now: Versioned; changedTo: number | null }> {
    const { faultAt = Infinity, fault } = this.#plan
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

  /** One effect of a process, which may die before or after it. */
  async #step<Result>(process: Process, effect: () => Result): Promise<Result> {
    await this.#pass(process)
    const result = effect()
    await this.#pass(process)
    return result
  }

  async #pass(process: Process): Promise<void> {
    if (!process.isAlive) return await never
    this.steps += 1
    const { crashAt, thenAt, stallAt } = this.#plan
    if (this.steps === stallAt) process.stalledUntilMs = this.scheduler.nowMs() + stallMs
    if (this.steps === crashAt || this.steps === thenAt) this.#kill(process)
    await this.#after(Math.max(1, process.stalledUntilMs - this.scheduler.nowMs()))
    if (!process.isAlive) await never
  }

  #kill(process: Process): void {
    process.isAlive = false
    process.participant.close()
    const { name, disk } = process
    const isLost = this.#plan.losesDisk === true
    const isUnhandled = disk.held.size > disk.released.size
    const left = isLost ? Object.assign(new Disk(), { isLost, isUnhandled }) : disk
    void this.#after(restartMs).then(() => this.#start(name, left))
  }

  #after(ms: number): Promise<void> {
    return new Promise((resolve) => void this.scheduler.after(ms, resolve))
  }
}
