/** The header of one attempt of a job. */

import type { ByteWriter } from '@nodosum/kernel'
import type { ByteReader, JobTerms } from '@nodosum/kernel/internal'

const senderBytesMax = 2_048
const slotBit = 0x10
const senderBit = 0x20
const lastBit = 0x40
const featuresBit = 0x80
const idBytesMax = 256
const isolationMask = 0x0f
/** The bits of the optional last byte. */
const keyImpliedBit = 0x01
const crashesApartBit = 0x02
const fragileBit = 0x04
const crashesShift = 3
const crashesMask = 0x07
/** The name of an event follows. */
const eventBit = 0x40

export function writeJobTerms(entry: ByteWriter, terms: JobTerms): void {
  const { hasSlot, isolation, sender, isLast, features } = terms
  const added = (isLast ? lastBit : 0) | (features ? featuresBit : 0)
  entry.u8(isolation | (hasSlot ? slotBit : 0) | (sender === null ? 0 : senderBit) | added)
  entry.varint(terms.sentMs)
  entry.varint(terms.startWithinMs)
  entry.varint(terms.timeoutMs)
  if (sender !== null) {
    entry.text(sender.from)
    entry.text(sender.identity ?? '')
  }
  if (features !== undefined) {
    entry.u8(Number(features.isKept))
    entry.text(features.id)
    entry.varint(features.plannedMs)
  }
  const flags =
    (terms.isKeyImplied ? keyImpliedBit : 0) |
    (terms.isFragile === undefined ? 0 : crashesApartBit) |
    (terms.isFragile ? fragileBit : 0) |
    ((terms.crashes ?? 0) << crashesShift) |
    (terms.event === undefined ? 0 : eventBit)
  if (flags !== 0) entry.u8(flags)
  if (terms.event !== undefined) entry.text(terms.event)
}

export function readJobTerms(entry: ByteReader): JobTerms {
  const bits = entry.u8()
  const terms: { -readonly [Name in keyof JobTerms]: JobTerms[Name] } = {
    hasSlot: (bits & slotBit) !== 0,
    isolation: bits & isolationMask,
    sentMs: entry.varint(),
    startWithinMs: entry.varint(),
    timeoutMs: entry.varint(),
    sender:
      (bits & senderBit) === 0
        ? null
        : { from: entry.text(senderBytesMax), identity: entry.text(senderBytesMax) || null },
    isLast: (bits & lastBit) !== 0 || undefined,
    features:
      (bits & featuresBit) === 0
        ? undefined
        : { isKept: (entry.u8() & 1) === 1, id: entry.text(idBytesMax), plannedMs: entry.varint() },
  }
  const flags = entry.remaining > 0 ? entry.u8() : 0
  terms.isKeyImplied = (flags & keyImpliedBit) !== 0 || undefined
  if ((flags & crashesApartBit) !== 0) terms.isFragile = (flags & fragileBit) !== 0
  terms.crashes = (flags >> crashesShift) & crashesMask || undefined
  if ((flags & eventBit) !== 0) terms.event = entry.text(idBytesMax)
  return terms
}
