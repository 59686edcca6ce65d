import { describe, expect, it } from 'vitest'
import { Admission, type AdmissionLimits, type Admitted } from '../../src/core/admission.ts'

const generous: AdmissionLimits = {
  connectionsMax: 100,
  connectionsPerSourceMax: 100,
  halfOpenMax: 100,
  halfOpenPerSourceMax: 100,
  acceptsPerSecond: 1_000,
  acceptBurst: 1_000,
}

function admitted(outcome: Admitted | string): Admitted {
  if (typeof outcome === 'string') throw new Error(`refused: ${outcome}`)
  return outcome
}

describe('admission', () => {
  it('counts dialed connections against the total limit', () => {
    const admission = new Admission({ ...generous, connectionsMax: 5 }, 0)
    expect(admission.admit('10.0.0.1', 5, 0)).toBe('connections')
    expect(admission.admit('10.0.0.1', 4, 0)).toMatchObject({ source: '10.0.0.1' })
  })

  it('limits half-open connections, and authentication frees a slot', () => {
    const admission = new Admission({ ...generous, halfOpenMax: 2 }, 0)
    const first = admitted(admission.admit('10.0.0.1', 0, 0))
    admitted(admission.admit('10.0.0.2', 1, 0))
    expect(admission.admit('10.0.0.3', 2, 0)).toBe('half-open')
    admission.opened(first)
    admission.opened(first)
    admitted(admission.admit('10.0.0.3', 2, 0))
    expect(admission.admit('10.0.0.4', 3, 0)).toBe('half-open')
  })

  it('prevents one source from using up the shared limits', () => {
    const limits = { ...generous, connectionsPerSourceMax: 3, halfOpenPerSourceMax: 2 }
    const admission = new Admission(limits, 0)
    const first = admitted(admission.admit('10.0.0.1', 0, 0))
    const second = admitted(admission.admit('10.0.0.1', 1, 0))
    expect(admission.admit('10.0.0.1', 2, 0)).toBe('source')
    admitted(admission.admit('10.0.0.2', 2, 0))
    admission.opened(first)
    admission.opened(second)
    admission.opened(admitted(admission.admit('10.0.0.1', 3, 0)))
    expect(admission.admit('10.0.0.1', 4, 0)).toBe('source')
    admission.left(second)
    admitted(admission.admit('10.0.0.1', 3, 0))
  })

  it('releases all slots when connections close, including half-open ones', () => {
    const limits = { ...generous, connectionsPerSourceMax: 1, halfOpenMax: 1 }
    const admission = new Admission(limits, 0)
    for (let round = 0; round < 10; round += 1) {
      const one = admitted(admission.admit('10.0.0.1', 0, 0))
      expect(admission.admit('10.0.0.1', 1, 0)).not.toHaveProperty('source')
      if (round % 2 === 0) admission.opened(one)
      admission.left(one)
    }
  })

  it('limits the rate, and other rejections consume no tokens', () => {
    const limits = { ...generous, acceptsPerSecond: 1, acceptBurst: 2, halfOpenPerSourceMax: 1 }
    const admission = new Admission(limits, 0)
    admitted(admission.admit('10.0.0.1', 0, 0))
    for (let round = 0; round < 10; round += 1) {
      expect(admission.admit('10.0.0.1', 1, 0)).toBe('source')
    }
    admitted(admission.admit('10.0.0.2', 1, 0))
    expect(admission.admit('10.0.0.3', 2, 0)).toBe('rate')
    expect(admission.admit('10.0.0.3', 2, 999)).toBe('rate')
    admitted(admission.admit('10.0.0.3', 2, 1_000))
  })
})
