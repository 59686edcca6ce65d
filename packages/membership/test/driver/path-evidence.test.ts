import { describe, expect, it } from 'vitest'
import { PathEvidence } from '../../src/driver/path-evidence.ts'

describe('PathEvidence', () => {
  it('reports UDP as blocked after three packets arrived only over a connection, until one arrives over UDP', () => {
    const evidence = new PathEvidence()
    for (const nowMs of [0, 1_000]) evidence.cameByConnection('b', nowMs, false)
    expect(evidence.isBlocked('b', 1_000)).toBe(false)
    evidence.cameByConnection('b', 2_000, false)
    expect([evidence.isBlocked('b', 2_000), evidence.isUnheard('b')]).toEqual([true, true])
    evidence.cameByUdp('b', 3_000)
    expect([evidence.isBlocked('b', 3_000), evidence.needsConnection('b', 3_000)]).toEqual([
      false,
      false,
    ])
  })

  describe('after UDP has worked with many peers', () => {
    const afterHearing = (peers: number) => {
      const evidence = new PathEvidence()
      for (let peer = 0; peer < peers; peer++) evidence.cameByUdp(`peer-${peer}`, 0)
      evidence.sentByUdp('new')
      return evidence
    }

    it('sends a new peer no copy over the connection, unlike in a small cluster', () => {
      const needs = [15, 16].map((peers) => afterHearing(peers).needsConnection('new', 0))
      expect(needs).toEqual([true, false])
    })

    it('still sends one to a suspect, and to a peer that was heard only over its connection', () => {
      const evidence = afterHearing(16)
      evidence.suspected('new')
      evidence.cameByConnection('walled', 0, false)
      expect(['new', 'walled'].map((peer) => evidence.needsConnection(peer, 0))).toEqual([
        true,
        true,
      ])
    })

    it('sends one to every new peer once UDP has been blocked for any', () => {
      const evidence = afterHearing(16)
      for (const nowMs of [0, 1_000, 2_000]) evidence.cameByConnection('walled', nowMs, false)
      expect(evidence.needsConnection('new', 2_000)).toBe(true)
    })
  })

  it('ignores a packet that also arrived over UDP', () => {
    const evidence = new PathEvidence()
    for (let nowMs = 0; nowMs < 60_000; nowMs += 1_000) {
      evidence.cameByUdp('b', nowMs)
      evidence.cameByConnection('b', nowMs + 1, false)
    }
    expect(evidence.isBlocked('b', 60_000)).toBe(false)
  })

  it('trusts a report that the peer receives no UDP for 30 s, or until it is retracted', () => {
    const evidence = new PathEvidence()
    evidence.cameByUdp('b', 0)
    evidence.cameByConnection('b', 0, true)
    expect([evidence.isBlocked('b', 29_000), evidence.isBlocked('b', 30_000)]).toEqual([
      true,
      false,
    ])
    evidence.cameByConnection('b', 1_000, false)
    expect(evidence.isBlocked('b', 1_000)).toBe(false)
  })

  it('uses the connection once more to report that UDP works again', () => {
    const evidence = new PathEvidence()
    evidence.told('b', true)
    evidence.cameByUdp('b', 0)
    expect(evidence.needsConnection('b', 0)).toBe(true)
    evidence.told('b', false)
    expect(evidence.needsConnection('b', 0)).toBe(false)
  })

  it('dials a suspect only after three unanswered packets', () => {
    const evidence = new PathEvidence()
    expect([evidence.needsConnection('b', 0), evidence.isWorthDialing('b', 0)]).toEqual([
      true,
      false,
    ])
    evidence.suspected('b')
    for (let sent = 0; sent < 3; sent++) {
      expect([evidence.isWorthDialing('b', 0), evidence.isUnheard('b')]).toEqual([false, false])
      evidence.sentByUdp('b')
    }
    expect([evidence.isWorthDialing('b', 0), evidence.isUnheard('b')]).toEqual([true, true])
    evidence.cameByUdp('b', 1)
    evidence.suspected('b')
    expect(evidence.isWorthDialing('b', 1)).toBe(false)
  })

  it('dials after three indirect acks, unless a UDP packet arrives between them', () => {
    const evidence = new PathEvidence()
    const dialsAfterAck = () => {
      evidence.ackedIndirectly('b')
      return evidence.isWorthDialing('b', 0)
    }
    expect([dialsAfterAck(), dialsAfterAck()]).toEqual([false, false])
    evidence.cameByUdp('b', 0)
    expect([dialsAfterAck(), dialsAfterAck(), dialsAfterAck()]).toEqual([false, false, true])
  })

  it('counts pings sent before the suspicion, so that the prober dials immediately', () => {
    const evidence = new PathEvidence()
    for (let sent = 0; sent < 4; sent++) evidence.sentByUdp('b')
    expect(evidence.isWorthDialing('b', 0)).toBe(false)
    evidence.suspected('b')
    expect(evidence.isWorthDialing('b', 0)).toBe(true)
  })
})

it('tells the operator of reports that last, and not of those that piled up during a pause', () => {
  const evidence = new PathEvidence()
  evidence.cameByUdp('a', 0)
  for (const _ of [1, 2, 3]) evidence.cameByConnection('a', 1, true)
  expect([evidence.isBlocked('a', 2), evidence.staysBlocked('a', 2)]).toEqual([true, false])
  evidence.cameByConnection('a', 1_500, true)
  expect(evidence.staysBlocked('a', 1_500)).toBe(true)
})
