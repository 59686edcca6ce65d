import { describe, expect, it, vi } from 'vitest'
import { MemoryBudget } from '../../src/overload/memory-budget.ts'

function holding(bytes: number): MemoryBudget {
  const budget = new MemoryBudget(100)
  budget.take(bytes)
  return budget
}

describe('MemoryBudget', () => {
  it.each([
    [74, 'nothing'],
    [75, 'bulk'],
    [99, 'bulk'],
    [100, 'interactive'],
  ])('at %i of 100 bytes sheds %s, and never control traffic', (heldBytes, sheds) => {
    const budget = holding(heldBytes)
    expect(budget.snapshot()).toEqual({ heldBytes, maxBytes: 100, sheds, refused: 0, held: 0 })
    expect(budget.isShortFor('control')).toBe(false)
  })

  it('resumes each waiter once, in order, for as long as memory is free', () => {
    const budget = holding(80)
    const resumed: string[] = []
    for (const name of ['first', 'second'])
      budget.whenBulkResumes(() => {
        resumed.push(name)
        budget.take(10)
      })
    budget.give(5)
    expect(resumed).toEqual([])
    budget.give(1)
    expect(resumed).toEqual(['first'])
    budget.give(50)
    expect(resumed).toEqual(['first', 'second'])
    expect(budget.snapshot().held).toBe(2)
  })

  it('does not resume a waiter inside another one that frees memory', () => {
    const budget = holding(80)
    const ended: string[] = []
    for (const name of ['first', 'second'])
      budget.whenBulkResumes(() => {
        budget.give(1)
        ended.push(name)
      })
    budget.give(10)
    expect(ended).toEqual(['first', 'second'])
  })

  it('does not resume a waiter that has withdrawn', () => {
    const budget = holding(80)
    const resume = vi.fn()
    budget.whenBulkResumes(resume)
    budget.forget(resume)
    budget.give(80)
    expect(resume).not.toHaveBeenCalled()
  })
})
