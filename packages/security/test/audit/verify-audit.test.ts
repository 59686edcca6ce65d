// @module-tag ci
import { writeFile } from 'node:fs/promises'
import { describe, expect, it } from 'vitest'
import { readAuditLog, verifyAuditLog } from '../../src/audit.ts'
import { createFixture, joined } from '../audit-logs.ts'

/** A log of five lines. */
async function written() {
  const at = await createFixture()
  const log = await at.open()
  for (const node of ['shop-2', 'shop-3', 'shop-4']) await log.written(joined(node))
  await log.close()
  const text = await at.text()
  const faultsOf = async (changed: string | Uint8Array): Promise<readonly string[]> => {
    await writeFile(at.file, changed)
    return (await at.verify()).faults.map(({ row, text: words }) => `${row} ${words}`)
  }
  return { ...at, log, lines: text.trimEnd().split('\n'), bytes: Buffer.from(text), faultsOf }
}

const ended = (lines: readonly (string | undefined)[]): string => `${lines.join('\n')}\n`

describe('audit log verification', () => {
  it('reports any changed byte', async () => {
    const { bytes, faultsOf } = await written()
    expect(await faultsOf(bytes)).toEqual([])
    const unnoticed: number[] = []
    for (let at = 0; at < bytes.length; at += 1) {
      const changed = Buffer.from(bytes)
      changed[at] = (changed[at] as number) ^ 1
      if ((await faultsOf(changed)).length === 0) unnoticed.push(at)
    }
    expect(unnoticed).toEqual([])
  })

  it('reports missing and reordered lines', async () => {
    const { lines, faultsOf } = await written()
    const [a, b, c, d, e] = lines
    expect(await faultsOf(ended([a, b, d, e]))).toEqual(['3 line 3 is missing before it'])
    expect((await faultsOf(ended([b, c, d, e])))[0]).toContain('1 line 1 is missing before it')
    expect(await faultsOf(ended([a, c, b, d, e]))).toEqual([
      '2 line 2 is missing before it',
      '3 is out of order: line 2 follows line 3',
      '4 line 3 is missing before it',
    ])
    expect(await faultsOf(ended([a, b, b, c, d, e]))).toEqual([
      '3 is out of order: line 2 follows line 2',
    ])
  })

  it('detects truncation, given a previously recorded head', async () => {
    const { lines, log, verify, faultsOf } = await written()
    const { head } = log.snapshot
    expect(await verify({ head })).toMatchObject({ faults: [], isClosed: true })
    expect(await faultsOf(ended(lines.slice(0, 4)))).toEqual([])
    const cut = await verify({ head })
    expect(cut.isClosed).toBe(false)
    expect(cut.faults[0]?.text).toContain('line 5 with the hash')
  })

  it('detects a rewritten line with a recomputed hash', async () => {
    const first = await written()
    const second = await written()
    const [a, b, , d, e] = first.lines
    const other = second.lines[2]?.replace('shop-3', 'shop-9')
    expect((await first.faultsOf(ended([a, b, other, d, e]))).length).toBeGreaterThan(0)
    const third = await createFixture()
    const log = await third.open()
    for (const node of ['shop-2', 'shop-9', 'shop-4']) await log.written(joined(node))
    await log.close()
    const forged = (await third.text()).split('\n')[2]
    expect(await first.faultsOf(ended([a, b, forged, d, e]))).toEqual([
      '4 does not match the hash of line 3',
    ])
  })

  it('accepts files in any order, and duplicate, empty or unrelated files', async () => {
    const { file, open, files, verify } = await createFixture()
    const log = await open({ maxBytes: 4_096 })
    for (let at = 0; at < 30; at += 1) await log.written(joined(`shop-${at}`))
    await log.close()
    const all = await files()
    await writeFile(`${file}.lock`, '')
    const mixed = [...all.toReversed(), ...all, `${file}.lock`]
    expect(await verifyAuditLog(mixed)).toEqual(await verify())
    const nodes: unknown[] = []
    for await (const { nodeId } of readAuditLog(mixed)) nodes.push(nodeId)
    expect(nodes.slice(1, 4)).toEqual(['shop-0', 'shop-1', 'shop-2'])
    await writeFile(`${file}.lock`, new Uint8Array(200_000))
    expect((await verifyAuditLog([`${file}.lock`])).faults[0]?.text).toContain('is incomplete')
  })
})
