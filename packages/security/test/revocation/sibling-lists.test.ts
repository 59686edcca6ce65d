import { expect, it } from 'vitest'
import { readSourceLists, verifyWithIssuers } from '../../src/revocation/sibling-lists.ts'
import { dayMs, type Issued, issue, issueRevocationList, nowMs } from '../certificates.ts'

type Lists = ReturnType<typeof readSourceLists>

const root = await issue({ ca: true, subject: 'CN=Root', notAfterMs: nowMs + 9 * dayMs })
const intermediate = () => issue({ ca: true, subject: 'CN=Daily', issuer: root })
const [own, sibling] = [await intermediate(), await intermediate()]
const revokedIn = (lists: Lists) => [...lists.values()].flatMap((list) => [...list.serialNumbers])

async function read(
  signer: Issued,
  serial: string,
  previous?: Lists,
  { caPem = root.pem + own.pem, atMs = nowMs } = {},
) {
  const { der } = await issueRevocationList(signer, [serial], { thisUpdateMs: atMs })
  return readSourceLists(der, caPem, atMs, previous)
}

it('the list of a sibling applies only once its signer is presented, and its successors at once', async () => {
  const waiting = await read(sibling, '0a')
  expect(revokedIn(verifyWithIssuers(waiting, own.pem))).toEqual([])
  const verified = verifyWithIssuers(waiting, sibling.pem)
  expect(revokedIn(verified)).toEqual(['A'])
  expect(revokedIn(await read(sibling, '0b', verified))).toEqual(['B'])
})

it('a forged or older list does not replace the verified list of a sibling', async () => {
  const verified = verifyWithIssuers(await read(sibling, '0a'), sibling.pem)
  const forged = await read(await issue({ ca: true, subject: 'CN=Daily' }), '0b', verified)
  expect(revokedIn(verifyWithIssuers(forged, sibling.pem))).toEqual(['A'])
  await expect(read(sibling, '0b', forged, { atMs: nowMs - 1_000 })).rejects.toThrow('older')
})

it('the list of a replaced intermediate applies until that expires', async () => {
  const caPem = root.pem + sibling.pem
  const both = await read(sibling, '0b', await read(own, '0a'), { caPem })
  expect(revokedIn(both)).toEqual(['B', 'A'])
  expect(revokedIn(await read(sibling, '0b', both, { caPem, atMs: nowMs + 2 * dayMs }))).toEqual([
    'B',
  ])
})

it('an unknown signer is rejected under the name of a root, or if the node has no intermediate', async () => {
  await expect(read(await issue({ ca: true, subject: 'CN=Root' }), '0a')).rejects.toThrow(
    'not signed',
  )
  await expect(read(sibling, '0a', undefined, { caPem: root.pem })).rejects.toThrow('not signed')
})
