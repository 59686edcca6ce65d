import { expect, it } from 'vitest'
import { callIn, envelopeOf, type StoredCall } from '../../src/driver/stored-call.ts'

const call: StoredCall = {
  to: 'shop-1',
  lane: 'default',
  class: 'interactive',
  method: null,
  cbor: false,
  deliveriesMax: 3,
}
const others: Required<StoredCall> = {
  to: 'shop-2',
  lane: 'mail',
  class: 'bulk',
  method: 'placed',
  cbor: true,
  deliveriesMax: 4,
  notBeforeMs: 5,
  headers: { a: 'b' },
  correlationId: 'c',
  idempotencyKey: 'd',
}

it.each(Object.entries(others))(
  'a call is not taken for the one before if %s differs',
  (name, value) => {
    const other = { ...call, [name]: value }
    for (const next of [call, other, other, call]) expect(callIn(envelopeOf(next))).toEqual(next)
  },
)
