import { expect, it } from 'vitest'
import type { Member } from '../../src/index.ts'
import { type ClientGreeting, clientRefusal } from '../../src/internal.ts'

const client = { nodeId: 'migrate', bootId: 'own', tags: {} } as ClientGreeting

it.each([
  ['a live member', 'suspect', undefined, 'ERR_NODOSUM_NODE_ID_CONFLICT'],
  ['another client', undefined, 'other', 'ERR_NODOSUM_NODE_ID_CONFLICT'],
  ['a member that has left', 'left', undefined, undefined],
  ['its own earlier connection', undefined, 'own', undefined],
])('judges a client that has the id of %s', (_, state, connected, code) => {
  const membership = { waitsFor: null, get: () => (state ? ({ state } as Member) : undefined) }
  const host = { membership, admit: () => null, connectedAs: () => connected }
  expect(clientRefusal(client, '10.0.0.9', host)?.code).toBe(code)
})
