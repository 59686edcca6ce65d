import { simulatedScheduler } from '@nodosum/testkit'
import { describe, expect, it } from 'vitest'
import type { Change } from '../src/core/attempt.ts'
import { transactionId } from '../src/core/transaction-id.ts'
import type { Versioned } from '../src/core/voter.ts'
import { decisionsKeptMs } from '../src/driver/atomic-coordinator.ts'
import { Decisions } from '../src/driver/decisions.ts'

const bootId = 'ab'.repeat(16)
const empty: Versioned = { version: 0, value: null, writers: [] }

/** Registers in memory. */
class MemoryRegisters {
  readonly values = new Map<string, Versioned>()
  /** Runs once, between the first attempt of the next change and the retry that finds it decided. */
  interfere: (() => Promise<unknown>) | null = null

  async change(key: string, change: Change) {
    const before = this.values.get(key) ?? empty
    const value = change(before)
    const { interfere } = this
    this.interfere = null
    if (interfere !== null) {
      await interfere()
      // A second attempt, which is preempted too.
      change(this.values.get(key) ?? empty)
    }
    if (value === undefined) return { now: before, changedTo: null }
    const now = { ...before, version: before.version + 1, value }
    this.values.set(key, now)
    return { now, changedTo: now.version }
  }
}

describe('a decision whose first attempt wins after a later one has seen the opposite', () => {
  async function opened() {
    const clock = simulatedScheduler()
    const registers = new MemoryRegisters()
    const decisions = new Decisions(registers, clock, 4_096)
    const id = transactionId(bootId, 1, clock.wallMs() + decisionsKeptMs)
    await decisions.open(id, 1_000)
    return { registers, decisions, id }
  }

  it('is reported to the coordinator as committed', async () => {
    const { registers, decisions, id } = await opened()
    registers.interfere = () => decisions.stateOf(id, true)
    expect(await decisions.commit(id)).toBe(true)
    expect(await decisions.stateOf(id, false)).toBe('committed')
  })

  it('is reported to a member as aborted', async () => {
    const { registers, decisions, id } = await opened()
    registers.interfere = () => decisions.commit(id)
    expect(await decisions.stateOf(id, true)).toBe('aborted')
    expect(await decisions.commit(id)).toBe(false)
  })
})
