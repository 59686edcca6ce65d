import { describe, expect, it } from 'vitest'
import { readRevocationLists } from '../../src/index.ts'
import { dayMs, extension, issue, issueRevocationList, nowMs, pemOf } from '../certificates.ts'
import { readRevocationList } from './read-one-list.ts'

it('a list signed by the CA is read from DER and from PEM', async () => {
  const ca = await issue({ ca: true })
  const { der, pem } = await issueRevocationList(ca, ['0a1b', '00ff01'])
  const expected = {
    issuer: 'CN=Test CA',
    serialNumbers: new Set(['A1B', 'FF01']),
    thisUpdateMs: nowMs,
    nextUpdateMs: nowMs + dayMs,
  }
  expect(readRevocationList(der, ca.pem)).toEqual(expected)
  const text = new TextEncoder().encode(`# made by hand\n${pem}\n`)
  expect(readRevocationList(text, ca.pem)).toEqual(expected)
  const empty = readRevocationList((await issueRevocationList(ca, [])).der, ca.pem)
  expect(empty.serialNumbers.size).toBe(0)
})

it('a list from another signer is rejected, even with the name of the CA or the key of a node', async () => {
  const [ca, stranger] = [await issue({ ca: true }), await issue({ ca: true })]
  const leaf = await issue({ issuer: ca })
  for (const issuer of [stranger, leaf]) {
    const { der } = await issueRevocationList(issuer, ['01'])
    expect(() => readRevocationList(der, ca.pem + leaf.pem)).toThrow(/not signed by a CA/)
  }
})

it('any changed byte is detected', async () => {
  const ca = await issue({ ca: true })
  const { der } = await issueRevocationList(ca, ['0a1b', '0c2d'])
  for (let at = 0; at < der.length; at++) {
    const changed = Uint8Array.from(der, (byte, index) => (index === at ? byte ^ 1 : byte))
    expect(() => readRevocationList(changed, ca.pem), `byte ${at}`).toThrow(/^it /)
  }
  for (const length of [0, 1, 20, der.length - 1]) {
    expect(() => readRevocationList(der.subarray(0, length), ca.pem)).toThrow(/well-formed/)
  }
})

it('a partitioned list is read; delta and indirect lists are rejected', async () => {
  const ca = await issue({ ca: true })
  const point = '2.5.29.28'
  const read = async (id: string, value: number[]) => {
    const extensions = [extension(id, true, Uint8Array.from(value))]
    return readRevocationList((await issueRevocationList(ca, ['01'], { extensions })).der, ca.pem)
  }
  const onlyUsers = [0x30, 3, 0x81, 1, 0xff]
  expect((await read(point, onlyUsers)).serialNumbers).toEqual(new Set(['1']))
  const indirect = [0x30, 3, 0x84, 1, 0xff]
  await expect(read(point, indirect)).rejects.toThrow('2.5.29.28')
  const delta = [0x02, 1, 7]
  await expect(read('2.5.29.27', delta)).rejects.toThrow('use a complete, direct list')
})

describe('a file with several lists', async () => {
  const root = await issue({ ca: true, subject: 'CN=Root' })
  const issuing = await issue({ ca: true, subject: 'CN=Issuing', issuer: root })
  const caPem = root.pem + issuing.pem
  const listOf = async (...plan: Parameters<typeof issueRevocationList>) =>
    (await issueRevocationList(...plan)).der
  const [firstDer, secondDer] = [await listOf(root, ['0a']), await listOf(issuing, ['0b'])]
  const [first, second] = [pemOf('X509 CRL', firstDer), pemOf('X509 CRL', secondDer)]
  const join = (...parts: readonly (string | Uint8Array)[]) =>
    Buffer.concat(parts.map((part) => Buffer.from(part)))
  const revokedIn = (...given: Parameters<typeof readRevocationLists>) =>
    [...readRevocationLists(...given).values()].map(
      ({ issuer, serialNumbers }) => `${issuer} ${[...serialNumbers]}`,
    )
  const utf16 = (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le')

  it.each(
    Object.entries({
      PEM: join(first, second),
      'PEM without a line break between the blocks': join(first.trim(), second),
      'PEM with CRLF and byte-order marks': join(
        `\uFEFF${first}\uFEFF${second}`.replaceAll('\n', '\r\n'),
      ),
      'UTF-16': utf16(first + second),
      'UTF-16 with the high byte first': utf16(first + second).swap16(),
      'PEM among text and certificates': join('0: root\n', first, issuing.pem, '-----\n', second),
      DER: join(firstDer, secondDer),
      'DER with line breaks': join(firstDer, '\n', secondDer, '\r\n'),
      'DER, then PEM': join(firstDer, second),
    }),
  )('is read completely: %s', (_, bytes) => {
    expect(revokedIn(bytes, caPem)).toEqual(['CN=Root A', 'CN=Issuing B'])
  })

  it.each(
    Object.entries({
      'a damaged BEGIN': join(first, second.slice(2)),
      'a missing BEGIN': join(first, second.replace(/.*\n/, '')),
      'a missing END': join(first.replace(/-----END.*/, ''), second),
      'no markers between two lists': join((first + second).replace(/-----END.*\n.*\n/, '')),
      'a missing line': join(first, second.replace(/\n.*/, '')),
      'an empty block': join(first, pemOf('X509 CRL', new Uint8Array())),
      'PKCS #7': join(first, pemOf('PKCS7', root.der)),
      'UTF-16, then UTF-8': join(utf16(first), second),
      'UTF-8, then UTF-16': join(first, utf16(second).subarray(2)),
      'UTF-16 without a byte order mark': utf16(first).subarray(2),
      'DER after UTF-16': join(utf16(first), secondDer),
      'DER after PEM': join(first, secondDer),
      'a list of an unknown CA': join(
        first,
        pemOf('CRL', await listOf(await issue({ ca: true }), [])),
      ),
      'too many lists': join(first.repeat(257)),
    }),
  )('is rejected for %s', (_, bytes) => {
    expect(() => readRevocationLists(bytes, caPem)).toThrow(
      expect.objectContaining({ code: 'ERR_NODOSUM_CONFIG_INVALID' }),
    )
  })

  it('is rejected if its last list is truncated at any position', () => {
    for (let length = '-----B'.length; length < second.trim().length; length++) {
      expect(() => readRevocationLists(join(first, second.slice(0, length)), caPem)).toThrow(
        'damaged',
      )
    }
    for (let length = 1; length < secondDer.length; length++) {
      const bytes = join(firstDer, secondDer.subarray(0, length))
      expect(() => readRevocationLists(bytes, caPem)).toThrow('damaged')
    }
  })

  it('may have 256 lists', () => {
    expect(revokedIn(join(first.repeat(255), second), caPem)).toEqual(['CN=Root A', 'CN=Issuing B'])
  })

  it('merges the lists of one CA and takes the dates of the newest', async () => {
    const older = await listOf(root, ['0c'], { thisUpdateMs: nowMs - 2 * dayMs })
    for (const bytes of [join(older, firstDer), join(firstDer, older)]) {
      expect(readRevocationList(bytes, caPem)).toMatchObject({
        serialNumbers: new Set(['A', 'C']),
        nextUpdateMs: nowMs + dayMs,
      })
    }
  })

  it('cannot replace a list with an older one, even among the partitions of one CA', async () => {
    const extensions = [extension('2.5.29.28', true, Uint8Array.of(0x30, 3, 0x81, 1, 0xff))]
    const partition = (daysAgo: number) =>
      listOf(root, [], { extensions, thisUpdateMs: nowMs - daysAgo * dayMs })
    const previous = readRevocationLists(join(firstDer, await partition(2)), caPem)
    expect(readRevocationLists(join(await partition(1), firstDer), caPem, previous).size).toBe(2)
    const replayed = join(firstDer, await partition(3))
    expect(() => readRevocationLists(replayed, caPem, previous)).toThrow('older')
  })

  it('retains a list that was removed from it, as long as its CA is trusted', () => {
    const previous = readRevocationLists(join(first, second), caPem)
    expect(revokedIn(join(first), caPem, previous)).toEqual(['CN=Root A', 'CN=Issuing B'])
    expect(revokedIn(join(first), root.pem, previous)).toEqual(['CN=Root A'])
  })
})
