import { parseNodeId } from '@nodosum/kernel'
import { simulatedScheduler } from '@nodosum/testkit'
import { expect, it } from 'vitest'
import { SessionDetour, type SessionDetourParts } from '../src/session-detour.ts'

const peer = parseNodeId('b')

/** A detour over one session, as it stands. */
function detourOver(session: { kind: string; isUnanswered: boolean } | null) {
  const sent: string[] = []
  const probed: string[] = []
  const parts: unknown = {
    sessions: {
      get: () =>
        session && {
          attached: { connection: { kind: session.kind } },
          isUnanswered: () => session.isUnanswered,
        },
    },
    messaging: {
      application: () => ({
        onMessage: () => undefined,
        trySend: (to: string) => {
          sent.push(to)
          return 'accepted'
        },
      }),
    },
    treatAsPresent: () => () => undefined,
    probe: (to: string) => void probed.push(to),
    scheduler: simulatedScheduler(),
  }
  return { detour: new SessionDetour(parts as SessionDetourParts), sent, probed }
}

it.each([
  ['carries packets over TCP', { kind: 'h2', isUnanswered: false }, true],
  ['carries packets over QUIC that answers', { kind: 'quic', isUnanswered: false }, true],
  ['carries none that would arrive late', { kind: 'h2', isUnanswered: true }, false],
  ['carries none without a session', null, false],
])('a detour %s', (_what, session, isSent) => {
  const { detour, sent } = detourOver(session)
  expect(detour.send(Uint8Array.of(1), peer)).toBe(isSent)
  expect(sent).toEqual(isSent ? ['b'] : [])
})

it('a detour over QUIC looks whether that still answers, but only when UDP is in doubt', () => {
  for (const [kind, expected] of [
    ['h2', []],
    ['quic', ['b']],
  ] as const) {
    const { detour, probed } = detourOver({ kind, isUnanswered: false })
    detour.send(Uint8Array.of(1), peer)
    expect(probed).toEqual([])
    detour.open(peer)
    detour.open(peer)
    expect(probed).toEqual(expected)
  }
})

it('tells membership where a sender is only if that is known: others may forward its connection', () => {
  let arrived: (payload: Uint8Array, context: { from: string }) => void = () => undefined
  const places = new Map([['b', { host: '10.0.0.2', port: 6_969 }]])
  const connection = { kind: 'h2', remote: { host: '10.0.0.9', port: 1_234 } }
  const parts: unknown = {
    sessions: { get: () => ({ attached: { connection } }) },
    messaging: {
      application: () => ({
        onMessage: (handler: typeof arrived) => {
          arrived = handler
        },
      }),
    },
    placeOf: (from: string) => places.get(from) ?? null,
    scheduler: simulatedScheduler(),
  }
  const detour = new SessionDetour(parts as SessionDetourParts)
  const told: unknown[] = []
  detour.onPacket = (_, from) => told.push(from)
  for (const from of ['b', 'c']) arrived(Uint8Array.of(1), { from })
  expect(told).toEqual([{ nodeId: 'b', address: { host: '10.0.0.2', port: 6_969 } }])
})

it('probes a connection that owes an answer, however recent the last probe is', () => {
  const session = { kind: 'quic', isUnanswered: false }
  const { detour, probed } = detourOver(session)
  detour.open(peer)
  detour.open(peer)
  expect(probed).toHaveLength(1)
  session.isUnanswered = true
  detour.open(peer)
  expect(probed).toHaveLength(2)
})
