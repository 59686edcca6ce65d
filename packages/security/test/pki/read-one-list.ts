import { expect } from 'vitest'
import { type RevocationList, readRevocationLists } from '../../src/pki/revocation-list.ts'

/** Reads a file whose lists all belong to one series. */
export function readRevocationList(bytes: Uint8Array, caPem: string): RevocationList {
  const lists = [...readRevocationLists(bytes, caPem).values()]
  expect(lists).toHaveLength(1)
  return lists[0] as RevocationList
}
